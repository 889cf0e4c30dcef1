package io.rankmesh.admin;

import io.rankmesh.topology.RankSet;

/**
 * Ranks whose resource usage explains why a world is slow, or why it may fail.
 *
 * @param measure the measure whose chart shows it
 * @param text completes a sentence that begins with the ranks, and compares them with the others
 */
public record UsageOutlier(RankSet ranks, Kind kind, Measure measure, String text) {

  /** The kinds of outliers, the most important first. */
  public enum Kind {
    /** The other ranks wait for it in collectives. */
    STRAGGLER,
    /** Its heap keeps growing, or its memory if it is a program. */
    MEMORY_GROWTH
  }
}
