package io.rankmesh.internal.controlplane.core.service.allocation;

import io.rankmesh.internal.controlplane.core.service.model.Cluster;
import io.rankmesh.internal.controlplane.core.service.model.Decision;
import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.NodeState;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.internal.controlplane.core.service.rules.Purpose;
import io.rankmesh.internal.controlplane.core.service.rules.Rules;
import java.util.Comparator;
import java.util.List;

/**
 * Tests whether a ready host on which starts have failed works again. It gets one rank at a time
 * that the balance would give it, and first those that have failed there. The balance does not
 * count on such a move, so if the fault lasts, the test costs nothing but its own attempts.
 */
final class Probes {

  private Probes() {}

  static void plan(Cluster cluster) {
    List<Host> suspects =
        cluster.hosts().filter(host -> host.state() == NodeState.SUSPECT).toList();
    for (Host host : suspects) {
      if (host.ranks().stream().noneMatch(rank -> rank.isServing() && !rank.runsOn(host))) {
        probe(host, new Tally(cluster));
      }
    }
  }

  private static void probe(Host host, Tally tally) {
    host.service().ranks().stream()
        .filter(rank -> Rules.mayMove(rank, host, Purpose.PROBE))
        .filter(rank -> rank.gainsZoneOn(host) || tally.evensOut(rank.shard(), rank.host(), host))
        .min(
            Comparator.comparing((ServiceRank rank) -> !host.hasFaultWith(rank.shard()))
                .thenComparing(rank -> !host.hasFilesOf(rank.shard()))
                .thenComparing(ServiceRank::host, tally.donorOrder().reversed()))
        .ifPresent(rank -> rank.decide(Decision.on(host)));
  }
}
