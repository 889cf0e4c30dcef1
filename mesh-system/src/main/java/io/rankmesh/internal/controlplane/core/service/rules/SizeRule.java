package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.service.WaitReason;

/** A host takes no rank that exceeds its whole capacity. Moving other ranks would not help. */
final class SizeRule implements Rule {
  private static final Ruling TOO_LARGE = new Ruling.No(WaitReason.TOO_LARGE);

  @Override
  public Ruling mayTake(ServiceRank rank, Host host, Purpose purpose) {
    return host.isTooSmallFor(rank) ? TOO_LARGE : Ruling.YES;
  }
}
