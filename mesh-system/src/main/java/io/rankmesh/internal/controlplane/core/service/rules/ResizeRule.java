package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;

/**
 * A change of replicas moves no other shard for the sake of balance. Whoever gives one shard a
 * replica expects one load, and the next change of the nodes evens out the rest.
 */
final class ResizeRule implements Rule {
  private static final Ruling UNCHANGED = new Ruling.Declined("only other shards have changed");

  @Override
  public Ruling mayLeave(ServiceRank rank, Purpose purpose) {
    return rank.service().cluster().hasResizedShards() && !rank.shard().isResized()
        ? UNCHANGED
        : Ruling.YES;
  }
}
