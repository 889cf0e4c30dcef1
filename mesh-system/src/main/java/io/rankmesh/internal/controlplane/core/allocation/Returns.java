package io.rankmesh.internal.controlplane.core.allocation;

import io.rankmesh.internal.controlplane.core.allocation.ServiceRank.Decision;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Decides which replicas wait for their node to return, instead of loading elsewhere.
 *
 * <p>Nodes have no lasting names, so a node that returns is just a host without ranks. Each such
 * host ends one absence: that of whose shards it has the most files. A new host without any of them
 * may have lost its disk, and ends the oldest absence that is left.
 */
final class Returns {
  private Returns() {}

  static void plan(Service service) {
    List<List<ServiceRank>> absences = new ArrayList<>(service.absences());
    List<Host> vacant =
        new ArrayList<>(
            service.hosts().stream().filter(host -> host.isUsable() && !host.hadRanks()).toList());
    List<Match> matches =
        absences.stream()
            .flatMap(ranks -> vacant.stream().map(host -> Match.of(ranks, host)))
            .filter(match -> match.files > 0 || !match.host.isReady())
            .sorted(Comparator.comparingLong(Match::files).reversed())
            .toList();
    for (Match match : matches) {
      if (vacant.contains(match.host) && absences.remove(match.ranks)) {
        vacant.remove(match.host);
      }
    }
    absences.stream()
        .flatMap(List::stream)
        .filter(rank -> !rank.isPlaced())
        .filter(rank -> rank.otherReplicas().stream().anyMatch(ServiceRank::servesAtRest))
        .forEach(rank -> rank.decide(Decision.AWAITS_NODE));
  }

  /** The ranks of an absent node, and a host that has the files of some of them. */
  private record Match(List<ServiceRank> ranks, Host host, long files) {
    static Match of(List<ServiceRank> ranks, Host host) {
      return new Match(ranks, host, ranks.stream().filter(host::hasFilesOf).count());
    }
  }
}
