package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.service.WaitReason;

/**
 * The only serving replica of a shard is not moved for balance while another one is failing. Its
 * switch would wait for that replica, which may in turn need the new host in order to recover.
 */
final class LastReplicaRule implements Rule {
  private static final Ruling LAST_REPLICA = new Ruling.Wait(WaitReason.LAST_REPLICA);

  @Override
  public Ruling mayTake(ServiceRank rank, Host host, Purpose purpose) {
    return !rank.isUrgent() && rank.isHeldByReplica() ? LAST_REPLICA : Ruling.YES;
  }
}
