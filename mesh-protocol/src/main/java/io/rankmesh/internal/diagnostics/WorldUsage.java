package io.rankmesh.internal.diagnostics;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * The latest resource usage of a world's ranks, and the outliers among them.
 *
 * @param at time of the latest sample
 * @param ranks the samples, by lowest rank. A rank has each measure in at most one of them. A rank
 *     that has failed keeps its last memory and heap until it starts again; other ranks without a
 *     current sample are missing. Once the world has finished, each rank has its last sample.
 * @param outliers the most important first. A failed rank remains a memory growth outlier until it
 *     restarts. A finished world keeps its last outliers, and its longest straggler if that lasted
 *     at least a tenth of the run.
 */
@JsonTypeName("world-usage")
public record WorldUsage(
    WorldId world, Instant at, List<Usage> ranks, List<UsageOutlier> outliers) {

  public WorldUsage {
    ranks = List.copyOf(ranks);
    outliers = List.copyOf(outliers);
  }

  /** A quantity that is sampled for each rank. Rates are averages since the previous sample. */
  @JsonTypeName("usage.measure")
  public enum Measure {
    /** CPU time per second of the process and its descendants: 1.0 is one busy core. */
    CPU,
    /** Resident set size of the process and its descendants, in bytes. */
    MEMORY,
    /** Heap in use after the latest garbage collection, in bytes. JVMs only. */
    HEAP,
    /** Fraction of the time spent in garbage collection pauses, from 0 to 1. JVMs only. */
    GC,
    /** Bytes per second sent through the mesh to other nodes. JVMs only. */
    TRAFFIC,
    /**
     * Fraction of the time spent waiting for peers in collectives, from 0 to 1. Only ranks that
     * take part in collectives have it.
     */
    WAIT
  }

  /**
   * One sample of the resources that ranks use.
   *
   * @param ranks the procs of one JVM if {@code isShared}; else ranks that each have these values
   * @param isShared whether the values are those of a JVM that the ranks share. Local procs also
   *     share it with their host.
   * @param values the measures that are known, in the units of {@link Measure}
   */
  @JsonTypeName("usage.ranks")
  public record Usage(RankSet ranks, boolean isShared, Map<Measure, Double> values) {

    public Usage {
      values = Map.copyOf(values);
    }
  }

  /**
   * Ranks whose resource usage explains why a world is slow, or why it may fail.
   *
   * @param measure the measure in which the ranks stand out
   * @param text completes a sentence that begins with the ranks, and compares them with the others
   */
  @JsonTypeName("usage.outlier")
  public record UsageOutlier(RankSet ranks, Kind kind, Measure measure, String text) {

    /** The kinds of outliers, the most important first. */
    @JsonTypeName("usage.outlier.kind")
    public enum Kind {
      /** The other ranks wait for this rank in collectives. */
      STRAGGLER,
      /** The heap of the rank keeps growing or, for a program, its resident memory. */
      MEMORY_GROWTH
    }
  }
}
