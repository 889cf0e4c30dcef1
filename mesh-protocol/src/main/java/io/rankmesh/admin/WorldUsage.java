package io.rankmesh.admin;

import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.List;

/**
 * The latest resource usage of a world's ranks, and what stands out in its history.
 *
 * @param at time of the latest sample
 * @param ranks the samples, by lowest rank. A rank has each measure in at most one of them. A rank
 *     that has failed keeps its last memory and heap until it starts again; other ranks without a
 *     current sample are missing. Once the world has finished, each rank has its last sample.
 * @param outliers the most important first. A failed rank remains an outlier until it starts again.
 *     A finished world has those of its ranks' last samples, and the straggler of the longest
 *     period if that was a tenth of its life or more.
 */
public record WorldUsage(
    WorldId world, Instant at, List<Usage> ranks, List<UsageOutlier> outliers) {

  public WorldUsage {
    ranks = List.copyOf(ranks);
    outliers = List.copyOf(outliers);
  }
}
