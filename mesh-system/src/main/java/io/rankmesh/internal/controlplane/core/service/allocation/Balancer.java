package io.rankmesh.internal.controlplane.core.service.allocation;

import io.rankmesh.internal.controlplane.core.service.model.Cluster;
import io.rankmesh.internal.controlplane.core.service.model.Decision;
import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.Service;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.internal.controlplane.core.service.rules.Preferences;
import io.rankmesh.internal.controlplane.core.service.rules.Purpose;
import io.rankmesh.internal.controlplane.core.service.rules.Rules;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Improves the placement of one service. It first takes the replicas of a shard to different zones,
 * and then evens out the {@link Tally} of the hosts. {@link WarmMoves} go before those that load
 * from scratch.
 *
 * <p>Each step lowers one of these measures, and raises none of the earlier ones. So balancing
 * ends, and finds nothing to do in its own result.
 */
final class Balancer {
  private final Service service;
  private final Purpose purpose;
  private final Tally tally;
  private final Predicate<ServiceRank> isMovable;
  private final List<Host> receivers;

  /** The move of one rank. */
  private record Step(ServiceRank rank, Host from, Host to) {}

  private Balancer(
      Service service, Purpose purpose, Tally tally, Predicate<ServiceRank> isMovable) {
    this.service = service;
    this.purpose = purpose;
    this.tally = tally;
    this.isMovable = isMovable;
    this.receivers = new ArrayList<>(service.hosts().stream().filter(Host::isUsable).toList());
  }

  static void plan(Cluster cluster, Purpose purpose) {
    run(cluster, purpose, rank -> Rules.mayLeave(rank, purpose).isYes());
  }

  /**
   * Returns the serving ranks that would move for balance if they did not have to wait, with what
   * they wait for. Changes nothing.
   */
  static Map<ServiceRank, Ruling.Objection> forecast(Cluster cluster) {
    Map<ServiceRank, Ruling.Objection> waiting = new HashMap<>();
    for (ServiceRank rank : cluster.ranks().filter(ServiceRank::servesAtRest).toList()) {
      if (Rules.mayLeave(rank, Purpose.BALANCE) instanceof Ruling.Wait wait) {
        waiting.put(rank, wait);
      }
    }
    if (waiting.isEmpty()) {
      return waiting;
    }
    return cluster
        .journal()
        .query(() -> {
          run(
              cluster,
              Purpose.BALANCE,
              rank -> !Ruling.isRefusal(Rules.mayLeave(rank, Purpose.BALANCE)));
          waiting.keySet().removeIf(ServiceRank::servesAtRest);
          return waiting;
        });
  }

  private static void run(Cluster cluster, Purpose purpose, Predicate<ServiceRank> isMovable) {
    Tally tally = new Tally(cluster);
    for (Service service : cluster.services()) {
      if (service.ranks().stream().anyMatch(isMovable)) {
        WarmMoves.plan(service, purpose, tally, isMovable);
        Balancer balancer = new Balancer(service, purpose, tally, isMovable);
        balancer.separateZones();
        balancer.evenOut();
      }
    }
  }

  private void separateZones() {
    for (Host from : service.hosts().stream().sorted(tally.donorOrder().reversed()).toList()) {
      for (ServiceRank rank : List.copyOf(from.ranks())) {
        if (rank.replicasInZoneOf(from) > 0 && isMovable.test(rank)) {
          Preferences.moveToBest(
              rank, receivers.stream().filter(rank::gainsZoneOn).toList(), purpose);
        }
      }
    }
  }

  private void evenOut() {
    Set<Host> donors = new LinkedHashSet<>(service.hosts());
    while (!donors.isEmpty()) {
      Host fullest = Collections.max(donors, tally.donorOrder());
      Map<Host, Step> reached = new HashMap<>();
      Optional<Host> end = findPath(fullest, reached);
      if (end.isEmpty()) {
        donors.removeAll(reached.keySet()); // none has more ranks, or reaches other hosts
      }
      if (end.isEmpty() || !service.cluster().journal().attempt(() -> follow(reached, end.get()))) {
        donors.remove(fullest);
      }
    }
  }

  /**
   * Searches for the shortest chain of moves from a host to an emptier one. That is usually a
   * single move, but replicas and zones may force a detour, on which each host passes on a rank.
   *
   * @param reached receives the last step to each host that the search has reached
   */
  private Optional<Host> findPath(Host start, Map<Host, Step> reached) {
    receivers.sort(tally.receiverOrder());
    if (receivers.isEmpty() || !tally.evensOut(start, receivers.getFirst())) {
      return Optional.empty();
    }
    for (Deque<Host> queue = new ArrayDeque<>(List.of(start)); !queue.isEmpty(); ) {
      Host from = queue.remove();
      List<ServiceRank> ranks = cheapestFirst(from);
      for (Host to : ranks.isEmpty() ? List.<Host>of() : receivers) {
        Optional<ServiceRank> rank =
            to.equals(start) || reached.containsKey(to) ? Optional.empty() : first(ranks, to);
        if (rank.isPresent()) {
          reached.put(to, new Step(rank.get(), from, to));
          if (tally.evensOut(start, to)) {
            return Optional.of(to);
          }
          queue.add(to);
        }
      }
    }
    return Optional.empty();
  }

  /** Makes the moves of a path, from its end. Returns false if one of them rules out another. */
  private boolean follow(Map<Host, Step> reached, Host end) {
    for (Step step = reached.get(end); step != null; step = reached.get(step.from)) {
      if (!Rules.mayTake(step.rank, step.to, purpose).isYes()) {
        return false;
      }
      step.rank.decide(Decision.on(step.to));
    }
    return true;
  }

  private Optional<ServiceRank> first(List<ServiceRank> ranks, Host to) {
    for (ServiceRank rank : ranks) {
      if (Rules.mayTake(rank, to, purpose).isYes()) {
        return Optional.of(rank);
      }
    }
    return Optional.empty();
  }

  /** Returns the movable ranks of a host, beginning with those whose move costs no further load. */
  private List<ServiceRank> cheapestFirst(Host host) {
    return host.ranks().stream()
        .filter(isMovable)
        .sorted(Comparator.comparing(ServiceRank::isAtRest).thenComparingInt(ServiceRank::number))
        .toList();
  }
}
