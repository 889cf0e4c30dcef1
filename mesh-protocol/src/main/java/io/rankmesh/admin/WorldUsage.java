package io.rankmesh.admin;

import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.List;

/**
 * The latest resource usage of a world's ranks, and what stands out in its history.
 *
 * @param at time of the latest sample
 * @param ranks the samples, by lowest rank. A rank has each measure in at most one of them. Ranks
 *     that are not running, or whose host does not reply, are missing.
 * @param outliers the most important first
 */
public record WorldUsage(
    WorldId world, Instant at, List<Usage> ranks, List<UsageOutlier> outliers) {

  public WorldUsage {
    ranks = List.copyOf(ranks);
    outliers = List.copyOf(outliers);
  }
}
