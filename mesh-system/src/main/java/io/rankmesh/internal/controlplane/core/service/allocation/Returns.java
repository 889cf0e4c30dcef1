package io.rankmesh.internal.controlplane.core.service.allocation;

import io.rankmesh.internal.controlplane.core.service.model.Decision;
import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.Service;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.internal.controlplane.core.service.rules.Preferences;
import io.rankmesh.internal.controlplane.core.service.rules.Purpose;
import io.rankmesh.internal.controlplane.core.service.rules.Rules;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides which replicas wait for their node to return, instead of loading elsewhere.
 *
 * <p>Nodes have no lasting names, so a node that returns is recognized by its files: each host that
 * lacks ranks is matched with the absence that its files fit best. The ranks whose files it has go
 * there, even if another replica has come into that zone, because that one can then move to its own
 * files. The others of that absence stop waiting too, if nothing suggests that the host is another
 * node.
 */
final class Returns {
  private Returns() {}

  static void plan(Service service) {
    List<List<ServiceRank>> absences =
        service.absences().stream()
            .map(ranks ->
                ranks.stream().filter(rank -> !rank.isPlaced() && !rank.isRetired()).toList())
            .toList();
    Set<ServiceRank> waiting = new LinkedHashSet<>();
    absences.forEach(waiting::addAll);
    Set<Host> matchedHosts = new HashSet<>();
    Set<List<ServiceRank>> matchedAbsences = new HashSet<>();
    for (Match match : bestFirst(service, absences)) {
      if (!matchedHosts.contains(match.host) && matchedAbsences.add(match.ranks)) {
        matchedHosts.add(match.host);
        match.released.forEach(waiting::remove);
        for (ServiceRank rank : match.stored) {
          Preferences.moveToBest(rank, List.of(match.host), Purpose.START);
        }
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
    double mean = usable.stream().mapToDouble(Host::load).average().orElse(0);
    List<Host> lackingRanks =
        usable.stream()
            .filter(host ->
                host.report().isReady()
                    ? host.load() + service.smallestWeight() <= mean * host.size()
                    : host.load() < host.fairLoad())
            .toList();
    return absences.stream()
        .flatMap(ranks -> lackingRanks.stream().map(host -> Match.of(ranks, host)))
        .filter(match -> !match.released.isEmpty())
        .sorted(
            Comparator.comparingInt((Match match) -> -match.stored.size())
                .thenComparingInt(match -> match.stored.isEmpty() ? 0 : match.ranks.size()))
        .toList();
  }

  /**
   * The ranks of an absent node, and a host that may be that node.
   *
   * @param stored the ranks whose files the host has
   * @param released the ranks that stop waiting
   */
  private record Match(
      List<ServiceRank> ranks, Host host, List<ServiceRank> stored, List<ServiceRank> released) {
    static Match of(List<ServiceRank> ranks, Host host) {
      List<ServiceRank> stored =
          ranks.stream()
              .filter(rank ->
                  host.hasFilesOf(rank.shard())
                      && !Ruling.isRefusal(Rules.mayTake(rank, host, Purpose.START)))
              .toList();
      boolean hasNothingElse =
          host.ranks().isEmpty() && host.report().localShards().size() == stored.size();
      boolean isSuccessor =
          hasNothingElse && !host.report().isReady() && !host.service().mayLoseNode();
      return new Match(ranks, host, stored, isSuccessor ? ranks : stored);
    }
  }
}
