package io.rankmesh.internal.controlplane.core.reconcile;

import io.rankmesh.internal.controlplane.core.state.HostPool;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.ServiceMembers;
import io.rankmesh.internal.controlplane.core.state.WorldHosts;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.ServiceLayout;
import io.rankmesh.internal.protocol.ServiceReport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects hosts for the ranks of one service. It changes nothing, and each instance makes one plan.
 * A moving rank counts toward the load of its new host, so a plan builds on the moves in progress.
 *
 * <p>Keeping the replicas of a shard apart comes before an even load.
 */
final class ServicePlacement {
  private final HostPool pool;
  private final WorldState world;
  private final ServiceMembers members;
  private final ServiceLayout layout;

  private final List<HostNode> hosts;
  private final Set<HostNode> avoided;
  private final Map<Integer, HostNode> plan = new LinkedHashMap<>();
  private final Map<HostNode, Deque<Integer>> movable = new HashMap<>();

  /** The number of ranks on each host: of this service, and of all services. */
  private final Map<HostNode, Integer> loads = new HashMap<>();

  private final Map<HostNode, Integer> totals;

  ServicePlacement(MeshState state, WorldState world) {
    this(state, world, totals(state.services()));
  }

  /**
   * @param totals the number of ranks of all services on each host, from {@link #totals}. This
   *     instance updates the map as it places ranks, so that the next plan need not count them
   *     again.
   */
  ServicePlacement(MeshState state, WorldState world, Map<HostNode, Integer> totals) {
    this.pool = state.hosts();
    this.world = world;
    this.members = world.members();
    this.layout = world.layout();
    this.totals = totals;
    this.hosts =
        Stream.concat(world.hosts().byRank().values().stream(), pool.spareFor(world))
            .filter(host -> pool.isUsable(host, world))
            .toList();
    this.avoided = hosts.stream().filter(members::isAvoided).collect(Collectors.toSet());
    count(world, loads);
  }

  static Map<HostNode, Integer> totals(List<WorldState> services) {
    Map<HostNode, Integer> totals = new HashMap<>();
    services.forEach(service -> count(service, totals));
    return totals;
  }

  private static void count(WorldState service, Map<HostNode, Integer> into) {
    WorldHosts own = service.hosts();
    own.byRank().forEach((hostRank, host) -> into.merge(host, own.load(hostRank), Integer::sum));
    service.goal().restarting().stream()
        .filter(slot -> service.goal().isMoving(slot.rank()))
        .forEach(slot -> own.of(slot).ifPresent(host -> into.merge(host, -1, Integer::sum)));
  }

  /**
   * Chooses hosts for ranks that must start. A rank keeps its host if possible, and goes to a host
   * on which it has recently failed only as a last resort. The ranks are placed shard by shard,
   * which gives all hosts an even load.
   */
  Map<Integer, HostNode> place(Collection<Integer> ranks) {
    for (int rank : ranks.stream().sorted(Comparator.comparingInt(layout::shardOf)).toList()) {
      Optional<HostNode> own = hostOf(rank);
      own.filter(host -> members.accepts(host, rank))
          .or(() -> best(rank, host -> members.accepts(host, rank)))
          .or(() -> own.filter(hosts::contains))
          .or(() -> best(rank, any -> true))
          .ifPresent(host -> assign(rank, host));
    }
    return plan;
  }

  /** Moves ranks off their hosts. Omits those that no other host accepts. */
  Map<Integer, HostNode> evacuate(Collection<ProcSlot> slots, Predicate<HostNode> isPermitted) {
    for (ProcSlot slot : slots) {
      int rank = slot.rank();
      best(
              rank,
              host ->
                  members.accepts(host, rank)
                      && isPermitted.test(host)
                      && !world.hosts().of(slot).equals(Optional.of(host)))
          .ifPresent(host -> assign(rank, host));
    }
    return plan;
  }

  /**
   * Chooses the best permitted host for a rank. Keeps replicas apart, and prefers hosts of the
   * newest version, so that a rolling update moves each rank only once. If the service has a
   * preparation, not exceeding a host's share of the ranks matters more than the version, because
   * such ranks are large and can move again without an outage.
   */
  private Optional<HostNode> best(int rank, Predicate<HostNode> isPermitted) {
    return hosts.stream()
        .filter(isPermitted)
        .min(
            Comparator.<HostNode, Boolean>comparing(avoided::contains)
                .thenComparingLong(host -> replicasOn(host, rank))
                .thenComparing(
                    host -> members.on(host, ServiceReport::hasPreparation) && hasItsShare(host))
                .thenComparing(pool.newestFirst())
                .thenComparing(fillingOrder()));
  }

  /** Returns how many other replicas of a rank's shard are on a host, or will be. */
  private long replicasOn(HostNode host, int rank) {
    return layout
        .otherReplicas(rank)
        .filter(other -> hostOf(other).equals(Optional.of(host)))
        .count();
  }

  private boolean hasItsShare(HostNode host) {
    return load(host) >= world.procsPerHost() && load(host) * hosts.size() >= world.shape().size();
  }

  /**
   * Orders hosts: partly filled ones first, then by their ranks of this service, then by those of
   * all services.
   */
  private Comparator<HostNode> fillingOrder() {
    return Comparator.comparing(
            (HostNode host) -> load(host) == 0 || load(host) >= world.procsPerHost())
        .thenComparingInt(this::load)
        .thenComparingInt(this::total);
  }

  // New hosts

  /**
   * Moves ranks to new hosts that are not ready yet, so that a broken release is noticed before the
   * old nodes leave. In a service without a preparation, each move interrupts the rank, so a new
   * host is tested only if ranks have already failed on a host of its version.
   */
  Map<Integer, HostNode> tryNewHosts() {
    for (HostNode host : hosts) {
      ServiceReport report = members.on(host).orElseThrow();
      if (report.isReady()) {
        continue;
      }
      if (members.isSuspect(host)) {
        retry(host, report.failed());
      } else if (load(host) == 0 && (report.hasPreparation() || isVersionSuspect(host))) {
        predecessor(host).ifPresent(old -> succeed(old, host));
      }
    }
    return plan;
  }

  /**
   * Moves the ranks that have failed to start on a host to that host again, once their back-off is
   * over. If the failure has caused an outage, takes ranks only from hosts of the same version.
   */
  private void retry(HostNode host, ServiceReport.FailedStarts failed) {
    for (int rank :
        failed.ranks().stream().filter(each -> members.accepts(host, each)).sorted().toList()) {
      Optional<HostNode> from =
          hostOf(rank)
              .filter(
                  other ->
                      !other.equals(host)
                          && (!failed.hasCausedOutage() || pool.haveSameVersion(other, host)));
      if (from.isPresent() && movable(from.get()).remove(rank)) {
        assign(rank, host);
      }
    }
  }

  private boolean isVersionSuspect(HostNode host) {
    return hosts.stream()
        .anyMatch(
            other ->
                pool.haveSameVersion(host, other)
                    && members.isSuspect(other)
                    && members.on(other, report -> report.serving().isEmpty()));
  }

  /**
   * Guesses which ready host a new host replaces in a rolling update. Prefers a host of another
   * version, and then the youngest, which Kubernetes and Akka prefer to stop first.
   */
  private Optional<HostNode> predecessor(HostNode host) {
    return hosts.stream()
        .filter(old -> members.on(old, ServiceReport::isReady) && !movable(old).isEmpty())
        .max(
            Comparator.comparing((HostNode old) -> !pool.haveSameVersion(old, host))
                .thenComparingLong(old -> old.incarnation().number()));
  }

  /**
   * Moves ranks from an old host to the new host that replaces it. In a rolling update of a service
   * with a preparation, moves all the service's ranks if the new host has less than its share of
   * the ranks of all services. Otherwise moves one rank as a test: if ranks have failed on the new
   * version, or if that version runs no rank of the service yet and the host has less than twice
   * its share.
   */
  private void succeed(HostNode old, HostNode host) {
    int ranks = totals.values().stream().mapToInt(Integer::intValue).sum();
    long filled =
        total(host)
            * hosts.stream().filter(other -> members.on(other, ServiceReport::isReady)).count();
    boolean isUpdate =
        members.on(host, ServiceReport::hasPreparation) && !pool.haveSameVersion(old, host);
    boolean isUntried =
        hosts.stream().noneMatch(other -> pool.haveSameVersion(other, host) && load(other) > 0);
    if (isUpdate && filled < ranks) {
      move(load(old), old, host);
    } else if ((isUpdate && isUntried && filled < 2L * ranks) || isVersionSuspect(host)) {
      move(1, old, host);
    }
  }

  // Rebalancing

  /**
   * Returns the hosts among which ranks may be balanced. As in Cluster Sharding, there are none
   * while the hosts differ in version, because a rolling update is about to move the ranks anyway.
   */
  private List<HostNode> peers() {
    boolean isUniform =
        Set.copyOf(hosts).containsAll(world.hosts().byRank().values())
            && hosts.stream().allMatch(host -> pool.haveSameVersion(host, hosts.get(0)));
    return isUniform ? hosts.stream().filter(host -> !avoided.contains(host)).toList() : List.of();
  }

  /**
   * Moves replicas that share a host to hosts with fewer of their shard. Unlike the balancing, this
   * does not wait for the end of an update, because a crash would take the whole shard down.
   */
  Map<Integer, HostNode> separateReplicas() {
    for (HostNode from : layout.replicas().isPresent() ? hosts : List.<HostNode>of()) {
      for (int rank : List.copyOf(movable(from))) {
        long shared = replicasOn(from, rank);
        if (shared > 0) {
          best(rank, to -> replicasOn(to, rank) < shared && mayTake(to, from, rank))
              .ifPresent(to -> assign(rank, to));
        }
      }
    }
    return plan;
  }

  /**
   * Returns whether a replica may move to the host {@code to}. It may not if ranks have recently
   * failed to start there, or if that host is suspected of causing failures and has another version
   * than {@code from}.
   */
  private boolean mayTake(HostNode to, HostNode from, int rank) {
    return members.accepts(to, rank)
        && !avoided.contains(to)
        && (!members.isSuspect(to) || pool.haveSameVersion(to, from));
  }

  /**
   * Moves ranks from hosts that have more ranks of the service than its shape allots to one host,
   * to hosts that have fewer.
   */
  Map<Integer, HostNode> spread() {
    List<HostNode> peers = peers();
    List<HostNode> donors = new ArrayList<>(peers);
    while (!donors.isEmpty()) {
      HostNode from =
          Collections.max(
              donors, Comparator.comparingInt(this::load).thenComparingInt(this::total));
      HostNode to = Collections.min(peers, fillingOrder());
      if (load(from) <= world.procsPerHost() || load(from) - load(to) < 2) {
        break;
      }
      if (!move(1, from, to)) {
        donors.remove(from);
      }
    }
    return plan;
  }

  /**
   * Evens out the hosts' total numbers of ranks over all services. Each step swaps the numbers of
   * this service's ranks on two hosts, so it never undoes {@link #spread}. Each step also narrows
   * the gap between the totals of the two hosts, so the balancing terminates. A new host keeps its
   * ranks until they have settled, or it would never become ready, and be tried again and again.
   */
  Map<Integer, HostNode> level() {
    List<HostNode> peers = peers();
    for (HostNode from : peers) {
      if (members.on(from, report -> !report.isReady() && report.isSettling())) {
        continue;
      }
      peers.stream()
          .filter(
              to -> {
                int surplus = load(from) - load(to);
                return surplus > 0
                    && surplus < total(from) - total(to)
                    && surplus <= movable(from).size();
              })
          .min(Comparator.comparingInt(this::total))
          .ifPresent(to -> move(load(from) - load(to), from, to));
    }
    return plan;
  }

  /**
   * Moves up to this many serving ranks, but none to a host with more replicas of its shard.
   * Returns false if there is none to move.
   */
  private boolean move(int count, HostNode from, HostNode to) {
    int moved = 0;
    for (Iterator<Integer> ranks = movable(from).iterator(); ranks.hasNext() && moved < count; ) {
      int rank = ranks.next();
      if (members.accepts(to, rank) && replicasOn(to, rank) <= replicasOn(from, rank)) {
        ranks.remove();
        assign(rank, to);
        moved++;
      }
    }
    return moved > 0;
  }

  /**
   * Returns the serving ranks of a host, beginning with those that are separated from the other
   * ranks of their index in the shape's first dimension. Moving these restores the regular layout.
   */
  private Deque<Integer> movable(HostNode host) {
    return movable.computeIfAbsent(
        host,
        first ->
            world.hosts().processesOn(host).stream()
                .filter(slot -> members.isServing(slot) && world.goal().of(slot.rank()).isEmpty())
                .map(ProcSlot::rank)
                .collect(Collectors.groupingBy(rank -> rank / world.procsPerHost()))
                .values()
                .stream()
                .sorted(Comparator.comparingInt(List::size))
                .flatMap(List::stream)
                .collect(Collectors.toCollection(ArrayDeque::new)));
  }

  private Optional<HostNode> hostOf(int rank) {
    if (plan.containsKey(rank)) {
      return Optional.of(plan.get(rank));
    }
    return world
        .ranks()
        .get(rank)
        .flatMap(ProcSlot::hostRank)
        .flatMap(any -> world.hosts().next(rank));
  }

  private void assign(int rank, HostNode to) {
    for (Map<HostNode, Integer> counts : List.of(loads, totals)) {
      hostOf(rank).ifPresent(from -> counts.merge(from, -1, Integer::sum));
      counts.merge(to, 1, Integer::sum);
    }
    plan.put(rank, to);
  }

  private int load(HostNode host) {
    return loads.getOrDefault(host, 0);
  }

  private int total(HostNode host) {
    return totals.getOrDefault(host, 0);
  }
}
