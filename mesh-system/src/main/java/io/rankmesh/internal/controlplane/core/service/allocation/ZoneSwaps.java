package io.rankmesh.internal.controlplane.core.service.allocation;

import io.rankmesh.internal.controlplane.core.service.model.Decision;
import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Journal;
import io.rankmesh.internal.controlplane.core.service.model.Service;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.internal.controlplane.core.service.rules.Preferences;
import io.rankmesh.internal.controlplane.core.service.rules.Purpose;
import io.rankmesh.internal.controlplane.core.service.rules.Rules;
import java.util.List;

/**
 * Ranks are placed one by one, so the last free room of a tight cluster may be in the zone of
 * another replica. Such a rank swaps hosts with another that has just been placed, which costs no
 * load.
 */
final class ZoneSwaps {

  private ZoneSwaps() {}

  static void plan(Service service) {
    for (ServiceRank rank : service.ranks()) {
      if (rank.isJustPlaced() && rank.replicasInZoneOf(rank.plannedHost()) > 0 && maySwap(rank)) {
        swapIfBetter(rank, rank.plannedHost());
      }
    }
  }

  private static boolean maySwap(ServiceRank rank) {
    return Rules.mayLeave(rank, Purpose.SWAP).isYes();
  }

  private static void swapIfBetter(ServiceRank rank, Host from) {
    Journal journal = rank.service().cluster().journal();
    for (Host to : rank.service().hosts().stream().filter(rank::gainsZoneOn).toList()) {
      for (ServiceRank other : to.ranks().stream().filter(ZoneSwaps::maySwap).toList()) {
        if (other.replicasInZoneOf(from) <= other.replicasInZoneOf(to)
            && journal.attempt(() -> swap(rank, from, other, to))) {
          return;
        }
      }
    }
  }

  private static boolean swap(ServiceRank rank, Host from, ServiceRank other, Host to) {
    rank.decide(Decision.NONE);
    other.decide(Decision.NONE);
    return Preferences.moveToBest(rank, List.of(to), Purpose.SWAP)
        && Preferences.moveToBest(other, List.of(from), Purpose.SWAP);
  }
}
