package io.rankmesh.admin;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.topology.ProcId;
import java.util.List;

/** Reply to ReadLog: the part of a proc's output that the host has kept. */
public sealed interface ProcLog extends MeshSerializable {
  ProcId proc();

  /**
   * Output lines in the order in which the host read them. Standard output and standard error are
   * interleaved.
   *
   * @param first number of the first line in {@code lines}, counted from 0 at the start of the proc
   * @param hasMore true when more lines are already available
   * @param exited true when the proc has exited. If {@code hasMore} is false too, the output is
   *     complete.
   */
  record Lines(ProcId proc, long first, List<String> lines, boolean hasMore, boolean exited)
      implements ProcLog {
    /** Returns the line number at which to continue reading. */
    public long next() {
      return first + lines.size();
    }
  }

  /** The host has no output for the proc, for the given reason. */
  record None(ProcId proc, String why) implements ProcLog {}
}
