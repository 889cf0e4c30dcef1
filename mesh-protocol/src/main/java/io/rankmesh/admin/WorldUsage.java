package io.rankmesh.admin;

import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.List;

/**
 * The latest resource usage of a world's ranks, and the outliers among them.
 *
 * @param at time of the latest sample
 * @param ranks the samples, by lowest rank. A rank has each measure in at most one of them. A rank
 *     that has failed keeps its last memory and heap until it starts again; other ranks without a
 *     current sample are missing. Once the world has finished, each rank has its last sample.
 * @param outliers the most important first. A failed rank keeps its leak until it starts again. A
 *     finished world keeps its last outliers, and its longest straggler if that lasted at least a
 *     tenth of the run.
 */
public record WorldUsage(
    WorldId world, Instant at, List<Usage> ranks, List<UsageOutlier> outliers) {

  public WorldUsage {
    ranks = List.copyOf(ranks);
    outliers = List.copyOf(outliers);
  }
}
