package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.internal.protocol.service.ServiceReport;

/**
 * Overtaking the load of a move ends that load, so a shard that is slow everywhere could be passed
 * around for ever. Such a load therefore stays on a host that has finished others, as does one
 * whose host an operator has chosen.
 */
final class SlowLoadRule implements Rule {
  private static final Ruling CHOSEN = new Ruling.Declined("an operator has chosen its host");
  private static final Ruling SLOW = new Ruling.Declined("its load may only be slow");

  @Override
  public Ruling mayLeave(ServiceRank rank, Purpose purpose) {
    if (rank.isPlannedOn(rank.host()) && rank.runsOn(rank.host())) {
      return Ruling.YES; // the member's own load goes on until the other has overtaken it
    } else if (rank.isRequested() && !rank.isOnLeavingHost()) {
      return CHOSEN;
    }
    ServiceReport.Loads loads = rank.plannedHost().report().loads();
    return loads.overdue().contains(rank.number()) && loads.hasFinishedAny() ? SLOW : Ruling.YES;
  }
}
