package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;

/**
 * A rank that has failed on several hosts tries the next one only after a pause. Its rescue ends if
 * a failed load succeeds after all. That of a failed member goes on, because a member that serves
 * again may soon fail again.
 */
final class RescueRule implements Rule {
  private static final Ruling PAUSING = new Ruling.Declined("its attempts are backing off");
  private static final Ruling RECOVERED = new Ruling.Declined("it has recovered");

  @Override
  public Ruling mayLeave(ServiceRank rank, Purpose purpose) {
    return purpose == Purpose.RESCUE && rank.rescues().isPausing() ? PAUSING : Ruling.YES;
  }

  @Override
  public Ruling mayTake(ServiceRank rank, Host host, Purpose purpose) {
    boolean isNeedless =
        purpose == Purpose.CONTINUE
            && host.isUsable()
            && rank.rescues().isForLoad()
            && !rank.isUrgent()
            && rank.rescues().hosts().contains(host.id());
    return isNeedless ? RECOVERED : Ruling.YES;
  }
}
