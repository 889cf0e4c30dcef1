package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.RolloutState;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.service.WaitReason;
import java.util.Optional;

/**
 * A move for balance waits while nodes come and go, because the next change would often undo it, at
 * the cost of another load. While an update pauses, it must mend more than a slight imbalance.
 */
final class CalmRule implements Rule {
  private static final Ruling AWAITED =
      new Ruling.Declined("a node or a requested move is awaited");
  private static final Ruling SLIGHT = new Ruling.Declined("the update's next node may undo it");

  @Override
  public Ruling mayLeave(ServiceRank rank, Purpose purpose) {
    if (rank.service().awaitsChange()) {
      return AWAITED;
    }
    Optional<WaitReason> change = rank.service().cluster().state().expectedChange();
    return change.isPresent() ? new Ruling.Wait(change.get()) : Ruling.YES;
  }

  @Override
  public Ruling mayTake(ServiceRank rank, Host host, Purpose purpose) {
    boolean isSlight =
        rank.service().cluster().state() == RolloutState.PAUSED
            && rank.isServing()
            && host.rankCount() > 0
            && rank.plannedHost().load() - 2 * rank.shard().weight() < rank.plannedHost().fairLoad()
            && !rank.gainsZoneOn(host);
    return isSlight ? SLIGHT : Ruling.YES;
  }
}
