package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;

/**
 * A replica stops only for a shard that has at least two fewer, so that the stop evens them out.
 * The last replica that serves never does.
 */
final class PriorityRule implements Rule {
  private static final Ruling NO_SURPLUS = new Ruling.Declined("its shard has none to spare");
  private static final Ruling LAST = new Ruling.Declined("no other replica of its shard serves");

  @Override
  public Ruling mayLeave(ServiceRank rank, Purpose purpose) {
    return !rank.isServing() || rank.otherReplicas().stream().anyMatch(ServiceRank::servesAtRest)
        ? Ruling.YES
        : LAST;
  }

  @Override
  public Ruling mayDisplace(ServiceRank rank, ServiceRank other, Purpose purpose) {
    return !other.shard().equals(rank.shard()) && other.placedReplicas() > rank.placedReplicas()
        ? Ruling.YES
        : NO_SURPLUS;
  }
}
