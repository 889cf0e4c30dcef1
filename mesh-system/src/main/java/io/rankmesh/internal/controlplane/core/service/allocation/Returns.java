package io.rankmesh.internal.controlplane.core.service.allocation;

import io.rankmesh.internal.controlplane.core.service.allocation.ServiceRank.Decision;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides which replicas wait for their node to return, instead of loading elsewhere.
 *
 * <p>Nodes have no lasting names, so a node that returns is recognized by its files: each host that
 * lacks ranks is matched with the absence that its files fit best. The ranks whose files it has
 * stop waiting. So do the others of that absence, if nothing suggests that the host is another
 * node.
 */
final class Returns {
  private Returns() {}

  static void plan(Service service) {
    List<List<ServiceRank>> absences =
        service.absences().stream()
            .map(ranks -> ranks.stream().filter(rank -> !rank.isPlaced()).toList())
            .toList();
    Set<ServiceRank> waiting = new LinkedHashSet<>();
    absences.forEach(waiting::addAll);
    Set<Host> matchedHosts = new HashSet<>();
    Set<List<ServiceRank>> matchedAbsences = new HashSet<>();
    for (Match match : bestFirst(service, absences)) {
      if (!matchedHosts.contains(match.host) && matchedAbsences.add(match.ranks)) {
        matchedHosts.add(match.host);
        match.released.forEach(waiting::remove);
      }
    }
    waiting.stream()
        .filter(rank -> rank.otherReplicas().stream().anyMatch(ServiceRank::servesAtRest))
        .forEach(rank -> rank.decide(Decision.AWAITS_NODE));
  }

  /** Returns all possible matches. Among equally good ones, that of the oldest absence is first. */
  private static List<Match> bestFirst(Service service, List<List<ServiceRank>> absences) {
    if (absences.isEmpty()) {
      return List.of();
    }
    List<Host> usable = service.hosts().stream().filter(Host::isUsable).toList();
    IntSummaryStatistics counts = usable.stream().mapToInt(Host::rankCount).summaryStatistics();
    List<Host> lackingRanks =
        usable.stream()
            .filter(host ->
                host.rankCount() < (host.isReady() ? (int) counts.getAverage() : service.share()))
            .toList();
    return absences.stream()
        .flatMap(ranks -> lackingRanks.stream().map(host -> Match.of(ranks, host)))
        .filter(match -> !match.released.isEmpty())
        .sorted(
            Comparator.comparingInt((Match match) -> -match.files)
                .thenComparingInt(match -> match.files == 0 ? 0 : match.ranks.size()))
        .toList();
  }

  /**
   * The ranks of an absent node, and a host that may be that node.
   *
   * @param files for how many of the ranks the host has files
   * @param released the ranks that stop waiting
   */
  private record Match(List<ServiceRank> ranks, Host host, int files, List<ServiceRank> released) {
    static Match of(List<ServiceRank> ranks, Host host) {
      List<ServiceRank> stored =
          ranks.stream()
              .filter(
                  rank -> host.hasFilesOf(rank) && !(Rules.check(rank, host) instanceof Ruling.No))
              .toList();
      boolean hasNothingElse =
          host.ranks().isEmpty() && host.report().localShards().size() == stored.size();
      boolean isSuccessor = hasNothingElse && !host.isReady() && !host.service().mayLoseNode();
      return new Match(ranks, host, stored.size(), isSuccessor ? ranks : stored);
    }
  }
}
