package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.service.WaitReason;

/**
 * A host takes ranks only if it responds, and is going to stay.
 *
 * <p>The code of a host that declares no replicas may count on being alone with its shard. Such
 * hosts get only replica 0, so that no two of them run a shard.
 */
final class UsableRule implements Rule {
  static final Ruling NO_HOST = new Ruling.No(WaitReason.NO_HOST);
  private static final Ruling UNREACHABLE = new Ruling.Wait(WaitReason.HOST_UNREACHABLE);

  @Override
  public Ruling mayTake(ServiceRank rank, Host host, Purpose purpose) {
    if (!rank.isFirstReplica() && host.report().replicas().isEmpty()) {
      return NO_HOST;
    }
    return switch (host.availability()) {
      case USABLE -> Ruling.YES;
      case UNREACHABLE -> UNREACHABLE;
      case LEAVING, DEDICATED -> NO_HOST;
    };
  }
}
