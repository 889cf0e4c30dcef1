package io.rankmesh.internal.controlplane.core.service.allocation;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.controlplane.core.service.model.Cluster;
import io.rankmesh.internal.controlplane.core.service.model.Decision;
import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Journal;
import io.rankmesh.internal.controlplane.core.service.model.Room;
import io.rankmesh.internal.controlplane.core.service.model.Service;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.internal.controlplane.core.service.rules.Preferences;
import io.rankmesh.internal.controlplane.core.service.rules.Purpose;
import io.rankmesh.internal.controlplane.core.service.rules.Rules;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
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

  private static final int MAX_EXACT_ATTEMPTS = 2_000;

  /** What the search may do to other ranks, from the least harm to the most. */
  private enum Means {
    /** Choose other hosts for ranks that this plan has only just placed. */
    REVISE,
    MOVE,
    PREEMPT
  }

  /** Searches of one kind fail on the same hosts. */
  private record Kind(
      Service service, long size, int placedReplicas, boolean isBroken, Means means) {}

  private final Cluster cluster;
  private final Journal journal;
  private final boolean hasSeveralSizes;
  private final int mostReplicas;

  /** The hosts on which searches have failed to make room. */
  private final Map<Kind, Set<Host>> deadEnds = new HashMap<>();

  /** The nodes from which the current search is taking ranks. */
  private final Set<Room> clearing = new LinkedHashSet<>();

  /**
   * With ranks of different sizes, a host that was no help in one chain may be in another, and the
   * search could take very long. So a plan follows only this many links of chains.
   */
  private int linksLeft = 1000;

  /** How often this plan has tried to make room on a host. */
  private int attempts;

  /** The hosts of each service that had room for a rank when the current search began. */
  private final Map<Service, List<Host>> spare = new HashMap<>();

  /**
   * One attempt to make room.
   *
   * @param homeless the rank for whose sake all others give way
   * @param visited the hosts that this attempt need not try again
   */
  private record Search(ServiceRank homeless, Means means, Set<Host> visited) {
    Purpose purposeOf(ServiceRank rank) {
      return rank.equals(homeless) ? Purpose.START : Purpose.MAKE_ROOM;
    }
  }

  RoomSearch(Cluster cluster) {
    this.cluster = cluster;
    this.journal = cluster.journal();
    this.hasSeveralSizes =
        cluster.hosts().map(Host::report).anyMatch(report -> report.shardBytes().isPresent())
            || cluster
                    .hosts()
                    .map(host -> host.report().rankBytes())
                    .filter(bytes -> bytes > 0)
                    .distinct()
                    .count()
                > 1;
    this.mostReplicas =
        cluster.ranks().mapToInt(rank -> rank.shard().replicas().size()).max().orElse(0);
  }

  /**
   * Gives a place to a rank that has none. Returns false, and changes nothing, if there is none.
   */
  boolean place(ServiceRank rank) {
    if (placeInFreeRoom(rank, rank.service().hosts(), Purpose.START)) {
      return true;
    }
    cluster.services().forEach(service -> spare.put(service, hostsWithRoom(service)));
    for (Means means : Means.values()) {
      Kind kind =
          new Kind(
              rank.service(),
              sizeClass(rank),
              rank.placedReplicas(),
              rank.shard().isBroken(),
              means);
      Set<Host> visited = deadEnds.computeIfAbsent(kind, first -> new HashSet<>());
      if (visited.size() < rank.service().hosts().size() && mayHelp(kind)) {
        Set<Host> before = Set.copyOf(visited);
        if (displaceOthers(rank, new Search(rank, means, visited))) {
          visited.retainAll(before);
          return true;
        }
      }
    }
    return false;
  }

  /**
   * A smaller rank may fit where a larger one has failed. But thousands of sizes in a full cluster
   * would take as many searches, so the later ones count as equal within a factor of two.
   */
  private long sizeClass(ServiceRank rank) {
    long bytes = rank.shard().bytes();
    return attempts < MAX_EXACT_ATTEMPTS
            || rank.service().smallestWeight() == rank.service().largestWeight()
        ? bytes
        : Long.highestOneBit(bytes);
  }

  /** Rules out the means that can't help, which keeps a plan for a full cluster quick. */
  private boolean mayHelp(Kind kind) {
    boolean isAnyRoomFree = spare.values().stream().anyMatch(hosts -> !hosts.isEmpty());
    return switch (kind.means) {
      case REVISE -> isAnyRoomFree || hasSeveralSizes;
      case MOVE -> isAnyRoomFree;
      case PREEMPT -> mostReplicas > kind.placedReplicas + 1;
    };
  }

  private static List<Host> hostsWithRoom(Service service) {
    return service.hosts().stream()
        .filter(host ->
            host.isUsable()
                && Math.min(host.report().rankBytes(), service.smallestWeight())
                    <= host.room().freeBytes())
        .toList();
  }

  /** Returns the hosts that may have room for a rank, including what a larger one has just left. */
  private List<Host> spareHosts(ServiceRank rank) {
    Service service = rank.service();
    List<Host> hosts = new ArrayList<>(requireNonNull(spare.get(service)));
    for (Room room : clearing) {
      room.hosts().stream().filter(host -> host.service().equals(service)).forEach(hosts::add);
    }
    hosts.removeIf(host -> !host.hasRoomFor(rank));
    return hosts;
  }

  /**
   * Places a rank on a host that has room, or else on one that will when others have left. It does
   * not wait for a rank that it is making room for, because each would wait for the other.
   */
  private boolean placeInFreeRoom(ServiceRank rank, List<Host> hosts, Purpose purpose) {
    if (Preferences.moveToBest(rank, hosts, purpose)) {
      return true;
    }
    Optional<Host> host =
        Preferences.best(
            rank,
            hosts,
            it ->
                Rules.mayTake(rank, it, purpose).equals(Rules.FREEING_ROOM)
                    && !clearing.contains(it.room()));
    host.ifPresent(it -> rank.decide(Decision.on(it).after(Rules.FREEING_ROOM)));
    return host.isPresent();
  }

  /** Tries all full hosts with a single step before any with a chain, which keeps chains short. */
  private boolean displaceOthers(ServiceRank rank, Search search) {
    List<Host> full =
        rank.service().hosts().stream()
            .filter(host ->
                !search.visited.contains(host)
                    && !clearing.contains(host.room())
                    && Rules.lacksOnlyRoom(rank, host, search.purposeOf(rank)))
            .sorted(Preferences.bestFirst(rank))
            .toList();
    search.visited.addAll(full);
    Predicate<ServiceRank> inOneStep = other -> relocate(other) || preempt(other, search);
    Predicate<ServiceRank> inChain =
        inOneStep.or(other -> mayFollowLink() && passOn(other, search));
    for (Predicate<ServiceRank> remove : List.of(inOneStep, inChain)) {
      for (Host host : full) {
        if (journal.attempt(() -> squeezeIn(rank, host, search, remove))) {
          return true;
        }
      }
    }
    if (hasSeveralSizes && !clearing.isEmpty() && linksLeft > 0) {
      full.forEach(search.visited::remove);
    }
    return false;
  }

  private boolean relocate(ServiceRank rank) {
    return takeOff(rank, () -> placeInFreeRoom(rank, spareHosts(rank), Purpose.MAKE_ROOM));
  }

  private boolean passOn(ServiceRank rank, Search search) {
    return takeOff(rank, () -> displaceOthers(rank, search));
  }

  private boolean takeOff(ServiceRank rank, BooleanSupplier placeElsewhere) {
    return journal.attempt(() -> {
      rank.decide(Decision.NONE);
      return placeElsewhere.getAsBoolean();
    });
  }

  private static boolean preempt(ServiceRank rank, Search search) {
    boolean isAllowed =
        search.means == Means.PREEMPT
            && Rules.mayDisplace(search.homeless, rank, Purpose.PREEMPT).isYes();
    if (isAllowed) {
      rank.decide(Decision.PREEMPTED);
    }
    return isAllowed;
  }

  private boolean mayFollowLink() {
    return !hasSeveralSizes || linksLeft-- > 0;
  }

  /**
   * Puts a rank on a full host, and takes others off. Returns whether it then fits.
   *
   * @param remove takes a rank off the host, or returns false and changes nothing
   */
  private boolean squeezeIn(
      ServiceRank rank, Host host, Search search, Predicate<ServiceRank> remove) {
    attempts++;
    Room room = host.room();
    List<ServiceRank> others = candidates(room, search);
    rank.decide(Decision.on(host));
    clearing.add(room);
    boolean fits = others.stream().anyMatch(other -> remove.test(other) && room.freeBytes() >= 0);
    clearing.remove(room);
    if (room.peakBytes() > room.capacityBytes() && !host.holds(rank)) {
      rank.decide(rank.decision().after(Rules.FREEING_ROOM));
    }
    return fits;
  }

  /** Returns the ranks that may leave a node, beginning with those that have the least to lose. */
  private static List<ServiceRank> candidates(Room room, Search search) {
    return room.hosts().stream()
        .flatMap(host -> host.ranks().stream())
        .filter(rank -> search.means != Means.REVISE || rank.isJustPlaced())
        .filter(rank -> bytes(rank) > 0)
        .filter(rank -> Rules.mayDisplace(search.homeless, rank, Purpose.MAKE_ROOM).isYes())
        .sorted(
            Comparator.comparing(ServiceRank::isAtRest)
                .thenComparing(ServiceRank::state)
                .thenComparingLong(rank -> -bytes(rank)))
        .toList();
  }

  private static long bytes(ServiceRank rank) {
    return rank.plannedHost().bytesOf(rank);
  }
}
