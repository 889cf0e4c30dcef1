package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.NodeState;
import io.rankmesh.internal.controlplane.core.service.model.Phase;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.internal.protocol.service.ServiceReport;

/**
 * Says which ranks suit each purpose. Most purposes need a rank at rest, because a move or restart
 * that is under way would lose its progress.
 */
final class CandidateRule implements Rule {
  private static final Ruling UNSUITED = new Ruling.Declined("its state does not suit the purpose");

  @Override
  public Ruling mayLeave(ServiceRank rank, Purpose purpose) {
    return rank.isPlaced() && suits(rank, purpose) ? Ruling.YES : UNSUITED;
  }

  private static boolean suits(ServiceRank rank, Purpose purpose) {
    return switch (purpose) {
      case CONTINUE, START -> true;
      case MAKE_ROOM -> rank.isJustPlaced() || rank.isAtRest();
      case PREEMPT -> rank.hasMember() && rank.host().isUsable();
      case SWAP -> rank.isJustPlaced() && !isWaiting(rank) && !rank.isPlannedOn(rank.host());
      case RESCUE -> rank.state() == ServiceRank.State.FAILING && staysOnUsableHost(rank);
      case OVERTAKE -> rank.isUrgent() && rank.plannedHost().isUsable() && hangs(rank);
      case TRIAL, PROBE -> rank.servesAtRest();
      case SPREAD -> movesForFree(rank) || is(rank, ServiceRank.State.LOADING);
      case BALANCE -> movesForFree(rank) || rank.servesAtRest() || rank.phase() == Phase.BALANCE;
    };
  }

  private static boolean staysOnUsableHost(ServiceRank rank) {
    return rank.isPlannedOn(rank.host()) && rank.host().isUsable();
  }

  /** Returns whether its load is overdue, or waits on a host whose loads hang. */
  private static boolean hangs(ServiceRank rank) {
    Host host = rank.plannedHost();
    ServiceReport.Loads loads = host.report().loads();
    return loads.overdue().contains(rank.number())
        || (host.state() == NodeState.HANGING && loads.queued().contains(rank.number()));
  }

  private static boolean movesForFree(ServiceRank rank) {
    return !isWaiting(rank) && (rank.isNew() || is(rank, ServiceRank.State.QUEUED));
  }

  private static boolean is(ServiceRank rank, ServiceRank.State state) {
    return rank.state() == state && rank.isAtRest();
  }

  private static boolean isWaiting(ServiceRank rank) {
    return rank.decision().obstacle().isPresent();
  }
}
