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
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Improves the placement of one service. It first takes the replicas of a shard to different zones,
 * and then evens out the {@link Tally} of the hosts. {@link WarmMoves} go before those that load
 * from scratch.
 *
 * <p>Each step lowers one of these measures, and raises none of the earlier ones. So balancing
 * ends. A step may make an earlier one needless, also one of another service. So the plan goes on
 * until no service finds a step, and revises its own moves, which costs nothing before they begin.
 */
final class Balancer implements Chains.Moves {
  private final Service service;
  private final Purpose purpose;
  private final Tally tally;
  private final Predicate<ServiceRank> isMovable;
  private final List<Host> receivers;

  private Balancer(
      Service service, Purpose purpose, Tally tally, Predicate<ServiceRank> isMovable) {
    this.service = service;
    this.purpose = purpose;
    this.tally = tally;
    this.isMovable = isMovable;
    this.receivers = service.hosts().stream().filter(Host::isUsable).toList();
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
    List<Balancer> balancers =
        cluster.services().stream()
            .filter(service -> service.ranks().stream().anyMatch(isMovable))
            .map(service -> new Balancer(service, purpose, tally, isMovable))
            .toList();
    cluster.journal().exhaust(() -> balancers.forEach(Balancer::improve));
  }

  private void improve() {
    WarmMoves.plan(service, purpose, tally, isMovable);
    separateZones();
    Chains.evenOut(service, tally, this);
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

  /** Those whose move costs no further load come first, and then the largest, which saves moves. */
  @Override
  public List<ServiceRank> from(Host host) {
    return host.ranks().stream()
        .filter(isMovable)
        .sorted(
            Comparator.comparing(ServiceRank::isAtRest)
                .thenComparingLong(rank -> -rank.shard().weight())
                .thenComparingInt(rank -> rank.shard().number()))
        .toList();
  }

  @Override
  public boolean isAllowed(ServiceRank rank, Host to) {
    return Rules.mayTake(rank, to, purpose).isYes();
  }

  @Override
  public void make(ServiceRank rank, Host to) {
    rank.decide(Decision.on(to));
  }
}
