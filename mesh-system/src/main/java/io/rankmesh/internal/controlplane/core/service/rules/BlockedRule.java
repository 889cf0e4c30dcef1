package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.service.WaitReason;

/**
 * A host loads a shard only after the close or deletion that precedes the load. If that call is
 * stuck, it may never return, so the shard goes elsewhere.
 */
final class BlockedRule implements Rule {
  private static final Ruling BLOCKED = new Ruling.No(WaitReason.CALL_STUCK);

  @Override
  public Ruling mayTake(ServiceRank rank, Host host, Purpose purpose) {
    return host.isBlockedFor(rank.shard()) ? BLOCKED : Ruling.YES;
  }
}
