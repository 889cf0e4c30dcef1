package io.rankmesh.internal.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.util.Optional;

/** Selects which output of procs (stdout and stderr) a client reads from hosts. */
@JsonTypeName("output-selection")
public sealed interface OutputSelection {
  /**
   * Selects the output of all worlds whose {@code output-reader} label has this name. Hosts keep
   * that output until the client has acknowledged it.
   */
  @JsonTypeName("output-selection.of-reader")
  record OfReader(String name) implements OutputSelection {
    /** The key of the world label that names the reader of the world's output. */
    private static final String LABEL = "output-reader";

    /** Returns the name of the reader of a world with these labels. */
    public static Optional<String> nameIn(Labels labels) {
      return Optional.ofNullable(labels.entries().get(LABEL));
    }

    /** Returns the label that the worlds of this reader have. */
    public Labels label() {
      return Labels.of(LABEL, name);
    }
  }

  /**
   * The output of some ranks that the hosts still keep. Reading it has no effect on the ranks.
   *
   * @param uid empty if the client knows only the name of the world
   * @param lastLines number of earlier lines to read for each rank; 0 for all
   * @param follow whether to include output that is written after the first request
   */
  @JsonTypeName("output-selection.of-ranks")
  record OfRanks(
      WorldId world, Optional<WorldUid> uid, RankSet ranks, int lastLines, boolean follow)
      implements OutputSelection {}
}
