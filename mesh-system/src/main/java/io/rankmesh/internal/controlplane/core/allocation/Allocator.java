package io.rankmesh.internal.controlplane.core.allocation;

import static java.util.Objects.requireNonNull;

import io.rankmesh.admin.WaitReason;
import io.rankmesh.internal.controlplane.core.allocation.ServiceRank.Decision;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the placement of all services. The steps go from what must happen to what is merely better,
 * and each one builds on the decisions of the earlier ones:
 *
 * <ol>
 *   <li>Cancel the moves that the {@link Rules} no longer allow.
 *   <li>Place the ranks that have no host, or whose host is leaving. Every shard gets a first
 *       replica before any gets a second.
 *   <li>Move the ranks that fail or hang on their hosts.
 *   <li>Test new hosts, with {@link Trials}.
 *   <li>Spread the ranks that have not begun to load, which costs nothing.
 *   <li>When the cluster is calm, spread those that serve too.
 * </ol>
 *
 * <p>A plan contains only what can begin now. A rank that waits for room reserves it anew in each
 * plan, so no decision has to be remembered.
 */
public final class Allocator {
  private final Cluster cluster;
  private final Map<ServiceRank, WaitReason> cancelled = new HashMap<>();

  /** A rank that needs a host, and how many replicas its shard has if those before it get one. */
  private record Homeless(ServiceRank rank, int replicas) {}

  private Allocator(Snapshot snapshot) {
    this.cluster = new Cluster(snapshot);
  }

  /** Returns the plan for each service. */
  public static Map<WorldId, Plan> plan(Snapshot snapshot) {
    return new Allocator(snapshot).plan();
  }

  /**
   * Chooses other hosts for ranks that an operator wants to move. Omits those that no permitted
   * host can take now.
   */
  public static Map<Integer, HostNode> move(
      Snapshot snapshot,
      WorldId service,
      Collection<Integer> ranks,
      Predicate<HostNode> isPermitted) {
    Map<Integer, HostNode> targets = new LinkedHashMap<>();
    for (Service each : new Cluster(snapshot).services()) {
      for (int number : each.id().equals(service) ? ranks : List.<Integer>of()) {
        ServiceRank rank = each.ranks().get(number);
        Decision before = rank.decision();
        rank.decide(Decision.NONE);
        if (rank.tryToPlace(host -> !rank.lastRanOn(host) && isPermitted.test(host.id()))) {
          targets.put(number, requireNonNull(rank.decision().host()).id());
        } else {
          rank.decide(before);
        }
      }
    }
    return targets;
  }

  private Map<WorldId, Plan> plan() {
    List<Service> services = cluster.services();
    List<ServiceRank> ranks =
        services.stream().flatMap(service -> service.ranks().stream()).toList();
    ranks.forEach(rank -> rank.target().ifPresent(target -> reviewMove(rank, target)));
    placeHomeless(ranks);
    ranks.forEach(Allocator::rescue);
    services.forEach(Trials::plan);
    services.forEach(Allocator::spreadLoads);
    Optional<WaitReason> delay = cluster.rebalanceDelay();
    if (delay.isEmpty()) {
      services.forEach(this::rebalance);
    }
    Map<WorldId, Plan> plans = new LinkedHashMap<>();
    Set<Room> awaited = awaitedRooms(ranks);
    services.forEach(service -> plans.put(service.id(), result(service, awaited)));
    if (delay.isPresent()) { // only to tell operators which ranks would move
      for (Service service : services) {
        Map<Integer, Ruling.Objection> obstacles =
            requireNonNull(plans.get(service.id())).obstacles();
        rebalance(service).stream()
            .filter(rank -> rank.isServing() && !rank.isUrgent())
            .forEach(rank -> obstacles.put(rank.number(), new Ruling.Wait(delay.get())));
      }
    }
    return plans;
  }

  private void reviewMove(ServiceRank rank, Host target) {
    rank.decide(Decision.NONE);
    Ruling ruling = Rules.check(rank, target);
    if (ruling instanceof Ruling.Objection objection) {
      cancelled.put(rank, objection.reason());
    }
    rank.decide(ruling.isYes() ? Decision.on(target) : rank.staying());
  }

  private static void placeHomeless(List<ServiceRank> ranks) {
    Map<List<?>, RoomSearch> searches = new HashMap<>();
    for (Homeless homeless : byPriority(ranks)) {
      ServiceRank rank = homeless.rank;
      int replicas = rank.placedReplicas();
      RoomSearch search =
          searches.computeIfAbsent(
              List.of(rank.service(), replicas), first -> new RoomSearch(replicas));
      if (!search.place(rank)) {
        rank.decide(Decision.NONE.after(Rules.explain(rank, rank.service().hosts())));
      }
    }
  }

  /**
   * Returns the ranks that need a host. Among those whose shards have equally many replicas, the
   * ones that have run before come first, and then the larger ones, which are harder to fit.
   */
  private static List<Homeless> byPriority(List<ServiceRank> ranks) {
    ranks.stream()
        .filter(rank -> rank.isOnLeavingHost() && rank.isPlannedOn(rank.host()))
        .forEach(rank -> rank.decide(Decision.NONE));
    // A replica that restarts keeps its place. One without a member goes before one that serves, so
    // that the last replica of a shard need not stop for a move.
    Comparator<ServiceRank> restartsFirst = Comparator.comparing(rank -> !rank.host().isUsable());
    Map<List<?>, Integer> earlier = new HashMap<>();
    List<Homeless> homeless = new ArrayList<>();
    for (ServiceRank rank :
        ranks.stream()
            .filter(rank -> !rank.isPlaced())
            .sorted(
                restartsFirst
                    .thenComparing(ServiceRank::state)
                    .thenComparingInt(ServiceRank::shard))
            .toList()) {
      int before = earlier.merge(List.of(rank.service(), rank.shard()), 1, Integer::sum) - 1;
      homeless.add(new Homeless(rank, rank.placedReplicas() + before));
    }
    Map<Service, Long> sizes = new HashMap<>();
    homeless.sort(
        Comparator.comparingInt(Homeless::replicas)
            .thenComparing(Homeless::rank, restartsFirst.thenComparing(ServiceRank::isNew))
            .thenComparingLong(it -> -sizes.computeIfAbsent(it.rank.service(), Allocator::size)));
    return homeless;
  }

  private static long size(Service service) {
    return service.hosts().stream().mapToLong(Host::rankBytes).max().orElse(0);
  }

  /**
   * Moves a rank that fails or hangs, because the fault may be its host's. A failing rank goes only
   * to a host that is ready, because one that fails everywhere would keep a new host from becoming
   * so. A load that may just be slow goes on until the other host has overtaken it.
   */
  private static void rescue(ServiceRank rank) {
    Host planned = rank.decision().host();
    if (planned == null || !rank.isUrgent() || !planned.isUsable()) {
      return;
    }
    if (rank.state() == ServiceRank.State.FAILING && rank.isPlannedOn(rank.host())) {
      rank.tryToPlace(Host::isReady);
    } else if (planned.isHanging(rank)) {
      rank.tryToPlace(host -> host.isProven() && !host.isDoubtfulFor(rank) && !rank.runsOn(host));
    }
  }

  private static void spreadLoads(Service service) {
    Balancer.run(service, Allocator::movesForFree, host -> !host.isDoubtful());
  }

  private static boolean movesForFree(ServiceRank rank) {
    return rank.decision().obstacle().isEmpty()
        && (rank.isNew() || (rank.state() == ServiceRank.State.QUEUED && rank.isAtRest()));
  }

  /**
   * Spreads the ranks that serve, unless an operator is moving some. A host keeps its ranks until
   * it is ready, or its trial would never end. In an update, it gets none before then either.
   */
  private Set<ServiceRank> rebalance(Service service) {
    if (service.ranks().stream()
        .anyMatch(rank -> rank.isRequested() && rank.target().isPresent())) {
      return Set.of();
    }
    return Balancer.run(
        service,
        rank ->
            movesForFree(rank) || (rank.isServing() && rank.isAtRest() && rank.host().isReady()),
        host -> !host.hasOverdueLoads() && (host.isReady() || !cluster.hasMixedVersions()));
  }

  /** Returns the nodes on which a rank waits for others to leave. */
  private static Set<Room> awaitedRooms(List<ServiceRank> ranks) {
    return ranks.stream()
        .map(ServiceRank::decision)
        .filter(decision -> decision.obstacle().isPresent())
        .flatMap(decision -> Stream.ofNullable(decision.host()))
        .map(Host::room)
        .collect(Collectors.toSet());
  }

  private Plan result(Service service, Set<Room> awaited) {
    Plan plan =
        new Plan(
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeSet<>(),
            new TreeMap<>(),
            new HashSet<>(),
            new LinkedHashMap<>());
    for (ServiceRank rank : service.ranks()) {
      int number = rank.number();
      Decision decision = rank.decision();
      Optional.ofNullable(cancelled.get(rank)).ifPresent(why -> plan.cancelled().put(number, why));
      if (decision.obstacle().isPresent()) {
        plan.obstacles().put(number, decision.obstacle().get());
      } else if (decision.isEvicted()) {
        plan.evicted().add(number);
      } else if (rank.isJustPlaced() || rank.state() == ServiceRank.State.ABSENT) {
        plan.placed().put(number, requireNonNull(decision.host()).id());
      }
      if (rank.hasMember() && (rank.isUrgent() || awaited.contains(rank.host().room()))) {
        plan.urgent().add(number);
      }
    }
    Readiness readiness = new Readiness(service);
    service
        .hosts()
        .forEach(host -> plan.nodes().put(host.id(), host.describe(readiness.whyNot(host))));
    return plan;
  }
}
