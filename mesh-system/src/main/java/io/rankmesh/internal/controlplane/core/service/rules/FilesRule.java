package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;

/**
 * A rank that does not serve yet keeps its head start. If it has begun to load, or its host has its
 * files, it moves only to a host that has them. If both are true, it will soon serve, and stays.
 */
final class FilesRule implements Rule {
  private static final Ruling HEAD_START = new Ruling.Declined("it would lose its head start");

  @Override
  public Ruling mayLeave(ServiceRank rank, Purpose purpose) {
    boolean stays =
        isLoading(rank)
            ? hasFiles(rank) || !rank.shard().isStored()
            : hasFiles(rank) && purpose == Purpose.SWAP; // which looks only at zones
    return stays ? HEAD_START : Ruling.YES;
  }

  @Override
  public Ruling mayTake(ServiceRank rank, Host host, Purpose purpose) {
    boolean hasHeadStart = isLoading(rank) || (!rank.isServing() && hasFiles(rank));
    return hasHeadStart && !host.hasFilesOf(rank.shard()) ? HEAD_START : Ruling.YES;
  }

  private static boolean isLoading(ServiceRank rank) {
    return rank.state() == ServiceRank.State.LOADING && rank.isPlannedOn(rank.host());
  }

  private static boolean hasFiles(ServiceRank rank) {
    return rank.isPlaced() && rank.plannedHost().hasFilesOf(rank.shard());
  }
}
