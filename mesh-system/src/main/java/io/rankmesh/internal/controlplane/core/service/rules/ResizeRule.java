package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;

/**
 * A change of replicas moves no other shard for the sake of balance. Adding one replica thus costs
 * just one load, and the next change of the nodes restores the balance. Zones are a matter of
 * safety, so a replica may still use room that has become free to get a zone of its own. And a host
 * is still tested with the shards that have failed there.
 */
final class ResizeRule implements Rule {
  private static final Ruling UNCHANGED = new Ruling.Declined("only other shards have changed");

  @Override
  public Ruling mayLeave(ServiceRank rank, Purpose purpose) {
    return purpose == Purpose.BALANCE
            && isRestrained(rank)
            && rank.replicasInZoneOf(rank.host()) == 0
        ? UNCHANGED
        : Ruling.YES;
  }

  @Override
  public Ruling mayTake(ServiceRank rank, Host host, Purpose purpose) {
    return isRestrained(rank) && !rank.gainsZoneOn(host) && !host.hasFaultWith(rank.shard())
        ? UNCHANGED
        : Ruling.YES;
  }

  private static boolean isRestrained(ServiceRank rank) {
    return rank.service().cluster().hasResizedShards()
        && rank.isServing()
        && !rank.shard().isResized();
  }
}
