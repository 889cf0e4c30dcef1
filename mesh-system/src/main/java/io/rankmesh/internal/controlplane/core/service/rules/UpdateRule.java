package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.RolloutState;
import io.rankmesh.internal.controlplane.core.service.model.Room;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.service.WaitReason;

/**
 * A service that an update adds must not fill the first new nodes. They need room for their shares
 * of the running services, whose old nodes are about to stop. Further replicas can also wait for
 * the later nodes, so a node takes these only up to its share, and only in a zone of their own.
 *
 * <p>The answer is no, because a rollout may never go on, and callers must not wait for it.
 */
final class UpdateRule implements Rule {
  private static final Ruling UPDATE_IN_PROGRESS = new Ruling.No(WaitReason.UPDATE_IN_PROGRESS);

  @Override
  public Ruling mayTake(ServiceRank rank, Host host, Purpose purpose) {
    if (!rank.isNew() || host.service().cluster().state() != RolloutState.UPDATING) {
      return Ruling.YES;
    }
    boolean wouldMoveAgain =
        rank.placedReplicas() > 0 && (missingLoad(host) == 0 || mayGetOwnZone(rank, host));
    return wouldMoveAgain || takesRoomOfOthers(rank, host) ? UPDATE_IN_PROGRESS : Ruling.YES;
  }

  private static boolean mayGetOwnZone(ServiceRank rank, Host host) {
    return rank.replicasInZoneOf(host) > 0
        && rank.placedReplicas() < host.service().cluster().zones();
  }

  private static boolean takesRoomOfOthers(ServiceRank rank, Host host) {
    Room room = host.room();
    long owed = 0;
    for (Host other : room.hosts()) {
      if (!other.equals(host) && other.service().hasBeenUp() && other.report().rankBytes() > 0) {
        owed += missingLoad(other);
      }
    }
    return host.bytesOf(rank) > 0 && owed + host.bytesOf(rank) > room.freeBytes();
  }

  /**
   * Returns what a host lacks of its share, in whole ranks, if all nodes come to declare its
   * service.
   */
  private static long missingLoad(Host host) {
    long unit = host.service().smallestWeight();
    double missing = host.fairLoadAmong(host.service().cluster().usableNodes()) - host.load();
    return Math.max(0, (long) Math.ceil(missing / unit) * unit);
  }
}
