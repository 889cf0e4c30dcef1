package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.service.WaitReason;

/**
 * A host has at most one replica of each shard, because a second one would take memory and survive
 * no further crash. A moving replica counts on both of its hosts.
 */
final class ReplicaRule implements Rule {
  private static final Ruling REPLICA_ON_HOST = new Ruling.No(WaitReason.REPLICA_ON_HOST);

  @Override
  public Ruling mayTake(ServiceRank rank, Host host, Purpose purpose) {
    Ruling ruling = Ruling.YES;
    for (ServiceRank other : rank.otherReplicas()) {
      if (other.isPlannedOn(host) || (other.runsOn(host) && other.hasMember())) {
        return REPLICA_ON_HOST;
      } else if (other.runsOn(host)) {
        ruling = Rules.FREEING_ROOM; // it is stopping
      }
    }
    return ruling;
  }
}
