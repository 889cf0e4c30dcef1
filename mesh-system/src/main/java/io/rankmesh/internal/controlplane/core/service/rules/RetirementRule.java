package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;

/**
 * While a shard gives up a replica, its others stay where they are. One that began to move would be
 * worth less, and be given up in its place, for ever in turns.
 */
final class RetirementRule implements Rule {
  private static final Ruling SHRINKING = new Ruling.Declined("its shard is giving up a replica");

  @Override
  public Ruling mayLeave(ServiceRank rank, Purpose purpose) {
    for (ServiceRank other : rank.otherReplicas()) {
      if (other.isRetired() && other.hasMember()) {
        return SHRINKING;
      }
    }
    return Ruling.YES;
  }
}
