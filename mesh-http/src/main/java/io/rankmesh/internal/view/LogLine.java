package io.rankmesh.internal.view;

import io.rankmesh.admin.RankOutput;
import io.rankmesh.topology.ProcId;
import java.util.Locale;

/** A line of the output of a proc. */
public record LogLine(ProcId proc, String stream, String text) {
  public static LogLine of(ProcId proc, RankOutput.Stream stream, String text) {
    return new LogLine(proc, stream.name().toLowerCase(Locale.ROOT), text);
  }
}
