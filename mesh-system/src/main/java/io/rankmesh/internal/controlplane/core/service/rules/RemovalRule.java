package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.RolloutState;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.Service;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.service.WaitReason;

/**
 * A service that an update removes ends with its last old node, so little is spent on it. It takes
 * no room from the services that stay. While the update is under way, it builds a shard from
 * scratch only to keep one replica.
 */
final class RemovalRule implements Rule {
  private static final Ruling UPDATE_IN_PROGRESS = new Ruling.No(WaitReason.UPDATE_IN_PROGRESS);
  private static final Ruling STAYS = new Ruling.Declined("its service outlives the other rank's");

  @Override
  public Ruling mayTake(ServiceRank rank, Host host, Purpose purpose) {
    Service service = rank.service();
    boolean isInVain =
        service.isBeingRemoved()
            && service.cluster().state() == RolloutState.UPDATING
            && rank.placedReplicas() > 0
            && !host.hasFilesOf(rank.shard())
            && !host.holds(rank);
    return isInVain ? UPDATE_IN_PROGRESS : Ruling.YES;
  }

  @Override
  public Ruling mayDisplace(ServiceRank rank, ServiceRank other, Purpose purpose) {
    return rank.service().isBeingRemoved() && !other.service().isBeingRemoved()
        ? STAYS
        : Ruling.YES;
  }
}
