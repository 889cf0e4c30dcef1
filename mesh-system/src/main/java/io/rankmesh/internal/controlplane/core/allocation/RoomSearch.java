package io.rankmesh.internal.controlplane.core.allocation;

import io.rankmesh.internal.controlplane.core.allocation.ServiceRank.Decision;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds places for the ranks of one service whose shards have the same number of replicas. If no
 * host has room for a rank, other ranks give way, which may in turn displace further ones.
 *
 * <p>That is the search for an augmenting path in a bipartite matching (Kuhn, 1955). It finds a
 * place whenever there is one if all ranks are equally large. Ranks of different sizes are a case
 * of bin packing, in which it can miss a tight fit.
 */
final class RoomSearch {
  /** What the search may do to other ranks, from the least harm to the most. */
  private enum Means {
    /** It may revise the choices of this plan. */
    REVISE,
    MOVE,
    /** It may stop a replica of a shard that would still have more than the rank's own. */
    EVICT
  }

  private final int placedReplicas;

  /** For each means that can help at all, the hosts on which it has failed to make room. */
  private final Map<Means, Set<Host>> deadEnds = new EnumMap<>(Means.class);

  /** The earlier decisions that the current search has replaced, to undo a failed attempt. */
  private final Deque<Runnable> undo = new ArrayDeque<>();

  /** The nodes from which the current search is taking ranks. */
  private final Set<Room> clearing = new HashSet<>();

  /**
   * With ranks of different sizes, a host that was no help in one chain may be in another. This
   * bounds how often hosts are given such a second chance.
   */
  private int retriesLeft = 100;

  private boolean hasSurveyed;

  /**
   * @param placedReplicas how many replicas the shards of the ranks already have
   */
  RoomSearch(int placedReplicas) {
    this.placedReplicas = placedReplicas;
  }

  /**
   * Gives a place to a rank that has none. Returns false, and changes nothing, if there is none.
   */
  boolean place(ServiceRank rank) {
    undo.clear();
    if (placeInFreeRoom(rank)) {
      return true;
    }
    survey(rank.service().cluster());
    for (Map.Entry<Means, Set<Host>> means : deadEnds.entrySet()) {
      Set<Host> visited = new HashSet<>(means.getValue());
      if (displaceOthers(rank, means.getKey(), visited)) {
        return true;
      }
      means.setValue(visited);
    }
    return false;
  }

  /** Rules out the means that can't help, which keeps a plan for a full cluster quick. */
  private void survey(Cluster cluster) {
    if (!hasSurveyed) {
      hasSurveyed = true;
      List<Service> services = cluster.services();
      deadEnds.put(Means.REVISE, Set.of());
      if (services.stream().flatMap(it -> it.hosts().stream()).anyMatch(RoomSearch::hasRoom)) {
        deadEnds.put(Means.MOVE, Set.of());
      }
      if (services.stream()
          .flatMap(it -> it.ranks().stream())
          .anyMatch(it -> it.isPlaced() && isSurplus(it))) {
        deadEnds.put(Means.EVICT, Set.of());
      }
    }
  }

  private static boolean hasRoom(Host host) {
    Room room = host.room();
    return host.isUsable() && room.plannedBytes() + host.rankBytes() <= room.capacityBytes();
  }

  /** Places a rank on a host that has room, or else on one that will when others have left. */
  private boolean placeInFreeRoom(ServiceRank rank) {
    Optional<Host> host = Preferences.best(rank, it -> Rules.check(rank, it).isYes());
    if (host.isPresent()) {
      decide(rank, Decision.on(host.get()));
      return true;
    }
    host = Preferences.best(rank, it -> Rules.check(rank, it).equals(RoomRule.FREEING_ROOM));
    host.ifPresent(it -> decide(rank, Decision.on(it).after(RoomRule.FREEING_ROOM)));
    return host.isPresent();
  }

  /** Tries all full hosts with a single step before any with a chain, which keeps chains short. */
  private boolean displaceOthers(ServiceRank rank, Means means, Set<Host> visited) {
    List<Host> full =
        rank.service().hosts().stream()
            .filter(
                host ->
                    !visited.contains(host)
                        && !clearing.contains(host.room())
                        && Rules.lacksOnlyRoom(rank, host))
            .sorted(Preferences.bestFirst(rank))
            .toList();
    visited.addAll(full);
    Predicate<ServiceRank> inOneStep =
        other -> placeInFreeRoom(other) || (means == Means.EVICT && evict(other));
    Predicate<ServiceRank> inChain = inOneStep.or(other -> displaceOthers(other, means, visited));
    if (full.stream().anyMatch(host -> squeezeIn(rank, host, means, inOneStep))
        || full.stream().anyMatch(host -> squeezeIn(rank, host, means, inChain))) {
      return true;
    }
    if (!clearing.isEmpty() && retriesLeft-- > 0) {
      full.forEach(visited::remove);
    }
    return false;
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

  private boolean evict(ServiceRank rank) {
    boolean isCovered =
        !rank.isServing()
            || rank.otherReplicas().stream()
                .anyMatch(other -> other.isServing() && other.isAtRest());
    if (isSurplus(rank) && isCovered && rank.hasMember() && rank.host().isUsable()) {
      decide(rank, Decision.EVICTED);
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
