package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.service.WaitReason;

/** A host takes ranks only if it responds, and is going to stay. */
final class UsableRule implements Rule {
  static final Ruling NO_HOST = new Ruling.No(WaitReason.NO_HOST);
  private static final Ruling UNREACHABLE = new Ruling.Wait(WaitReason.HOST_UNREACHABLE);

  @Override
  public Ruling mayTake(ServiceRank rank, Host host, Purpose purpose) {
    return switch (host.availability()) {
      case USABLE -> Ruling.YES;
      case UNREACHABLE -> UNREACHABLE;
      case LEAVING, DEDICATED -> NO_HOST;
    };
  }
}
