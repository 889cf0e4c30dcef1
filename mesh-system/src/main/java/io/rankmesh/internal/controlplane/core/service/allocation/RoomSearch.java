package io.rankmesh.internal.controlplane.core.service.allocation;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.controlplane.core.service.allocation.ServiceRank.Decision;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds places for the ranks of one plan. If no host has room for a rank, other ranks give way,
 * which may in turn displace further ones.
 *
 * <p>That is the search for an augmenting path in a bipartite matching (Kuhn, 1955). It finds a
 * place whenever there is one if all ranks are equally large. Ranks of different sizes are a case
 * of bin packing, in which it can miss a tight fit.
 */
final class RoomSearch {
  /** What the search may do to other ranks, from the least harm to the most. */
  private enum Means {
    /** Choose other hosts for ranks that this plan has only just placed. */
    REVISE,
    MOVE,
    /** Stop a replica of a shard that has at least two more than the one that needs room. */
    PREEMPT
  }

  /** Searches of one kind fail on the same hosts. */
  private record Kind(Service service, int placedReplicas, Means means) {}

  private final Cluster cluster;
  private final boolean hasSeveralSizes;

  /** The hosts on which searches have failed to make room. */
  private final Map<Kind, Set<Host>> deadEnds = new HashMap<>();

  /** The earlier decisions that the current search has replaced, to undo a failed attempt. */
  private final Deque<Runnable> undo = new ArrayDeque<>();

  /** The nodes from which the current search is taking ranks. */
  private final Set<Room> clearing = new LinkedHashSet<>();

  /**
   * With ranks of different sizes, a host that was no help in one chain may be in another, and the
   * search could take very long. So a plan follows only this many links of chains.
   */
  private int linksLeft = 1000;

  /** The hosts of each service that had room for a rank when the current search began. */
  private final Map<Service, List<Host>> spare = new HashMap<>();

  /** How many replicas the shard already has for which the current search is making room. */
  private int placedReplicas;

  RoomSearch(Cluster cluster) {
    this.cluster = cluster;
    this.hasSeveralSizes =
        cluster.services().stream()
                .flatMap(service -> service.hosts().stream())
                .map(Host::rankBytes)
                .filter(bytes -> bytes > 0)
                .distinct()
                .count()
            > 1;
  }

  /**
   * Gives a place to a rank that has none. Returns false, and changes nothing, if there is none.
   */
  boolean place(ServiceRank rank) {
    undo.clear();
    if (placeInFreeRoom(rank, rank.service().hosts())) {
      return true;
    }
    placedReplicas = rank.placedReplicas();
    cluster.services().forEach(service -> spare.put(service, hostsWithRoom(service)));
    for (Means means : Means.values()) {
      Set<Host> visited =
          deadEnds.computeIfAbsent(
              new Kind(rank.service(), placedReplicas, means), first -> new HashSet<>());
      if (visited.size() < rank.service().hosts().size() && mayHelp(means)) {
        Set<Host> before = Set.copyOf(visited);
        if (displaceOthers(rank, means, visited)) {
          visited.retainAll(before);
          return true;
        }
      }
    }
    return false;
  }

  /** Rules out the means that can't help, which keeps a plan for a full cluster quick. */
  private boolean mayHelp(Means means) {
    boolean isAnyRoomFree = spare.values().stream().anyMatch(hosts -> !hosts.isEmpty());
    return switch (means) {
      case REVISE -> isAnyRoomFree || hasSeveralSizes;
      case MOVE -> isAnyRoomFree;
      case PREEMPT ->
          cluster.services().stream()
              .anyMatch(service -> service.layout().replicaCount() > placedReplicas + 1);
    };
  }

  private static List<Host> hostsWithRoom(Service service) {
    return service.hosts().stream().filter(RoomSearch::hasRoom).toList();
  }

  /** Returns the hosts that may have room now, including what a larger rank has just left. */
  private List<Host> spareHosts(Service service) {
    List<Host> hosts = new ArrayList<>(requireNonNull(spare.get(service)));
    for (Room room : clearing) {
      room.hosts().stream().filter(host -> host.service().equals(service)).forEach(hosts::add);
    }
    return hosts;
  }

  private static boolean hasRoom(Host host) {
    Room room = host.room();
    return host.isUsable() && room.plannedBytes() + host.rankBytes() <= room.capacityBytes();
  }

  /**
   * Places a rank on a host that has room, or else on one that will when others have left. It does
   * not wait for a rank that it is making room for, because each would wait for the other.
   */
  private boolean placeInFreeRoom(ServiceRank rank, List<Host> hosts) {
    Optional<Host> host = Preferences.best(rank, hosts, it -> Rules.check(rank, it).isYes());
    if (host.isPresent()) {
      decide(rank, Decision.on(host.get()));
      return true;
    }
    host =
        Preferences.best(
            rank,
            hosts,
            it ->
                Rules.check(rank, it).equals(RoomRule.FREEING_ROOM)
                    && !clearing.contains(it.room()));
    host.ifPresent(it -> decide(rank, Decision.on(it).after(RoomRule.FREEING_ROOM)));
    return host.isPresent();
  }

  /** Tries all full hosts with a single step before any with a chain, which keeps chains short. */
  private boolean displaceOthers(ServiceRank rank, Means means, Set<Host> visited) {
    List<Host> full =
        rank.service().hosts().stream()
            .filter(host ->
                !visited.contains(host)
                    && !clearing.contains(host.room())
                    && Rules.lacksOnlyRoom(rank, host))
            .sorted(Preferences.bestFirst(rank))
            .toList();
    visited.addAll(full);
    Predicate<ServiceRank> inOneStep =
        other ->
            placeInFreeRoom(other, spareHosts(other.service()))
                || (means == Means.PREEMPT && preempt(other));
    Predicate<ServiceRank> inChain =
        inOneStep.or(other -> mayFollowLink() && displaceOthers(other, means, visited));
    if (full.stream().anyMatch(host -> squeezeIn(rank, host, means, inOneStep))
        || full.stream().anyMatch(host -> squeezeIn(rank, host, means, inChain))) {
      return true;
    }
    if (hasSeveralSizes && !clearing.isEmpty() && linksLeft > 0) {
      full.forEach(visited::remove);
    }
    return false;
  }

  private boolean mayFollowLink() {
    return !hasSeveralSizes || linksLeft-- > 0;
  }

  /**
   * Puts a rank on a full host, and takes others off until it fits.
   *
   * @param relocate finds another place for a rank that was taken off, or returns false
   */
  private boolean squeezeIn(
      ServiceRank rank, Host host, Means means, Predicate<ServiceRank> relocate) {
    Room room = host.room();
    List<ServiceRank> others = candidates(room, means);
    int before = undo.size();
    decide(rank, Decision.on(host));
    clearing.add(room);
    for (ServiceRank other : others) {
      if (room.plannedBytes() > room.capacityBytes()) {
        int beforeOther = undo.size();
        decide(other, Decision.NONE);
        if (!relocate.test(other)) {
          undoTo(beforeOther);
        }
      }
    }
    clearing.remove(room);
    if (room.plannedBytes() > room.capacityBytes()) {
      undoTo(before);
      return false;
    }
    if (room.peakBytes() > room.capacityBytes() && !host.holds(rank)) {
      decide(rank, rank.decision().after(RoomRule.FREEING_ROOM));
    }
    return true;
  }

  /** Returns the ranks that may leave a node, beginning with those that have the least to lose. */
  private static List<ServiceRank> candidates(Room room, Means means) {
    return room.hosts().stream()
        .filter(host -> host.rankBytes() > 0)
        .sorted(Comparator.comparingLong(Host::rankBytes).reversed())
        .flatMap(host -> host.ranks().stream())
        .filter(rank -> rank.isJustPlaced() || (means != Means.REVISE && rank.isAtRest()))
        .sorted(Comparator.comparing(ServiceRank::isAtRest).thenComparing(ServiceRank::state))
        .toList();
  }

  private boolean preempt(ServiceRank rank) {
    boolean isCovered =
        !rank.isServing() || rank.otherReplicas().stream().anyMatch(ServiceRank::servesAtRest);
    if (isSurplus(rank) && isCovered && rank.hasMember() && rank.host().isUsable()) {
      decide(rank, Decision.PREEMPTED);
      return true;
    }
    return false;
  }

  private boolean isSurplus(ServiceRank rank) {
    return rank.placedReplicas() > placedReplicas;
  }

  private void decide(ServiceRank rank, Decision next) {
    Decision before = rank.decision();
    undo.push(() -> rank.decide(before));
    rank.decide(next);
  }

  private void undoTo(int size) {
    while (undo.size() > size) {
      undo.pop().run();
    }
  }
}
