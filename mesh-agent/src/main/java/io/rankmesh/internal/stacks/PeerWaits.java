package io.rankmesh.internal.stacks;

import io.rankmesh.actor.ActorRuntime.PeerWait;
import io.rankmesh.actor.ActorRuntime.PeerWait.Collective;
import io.rankmesh.internal.diagnostics.Activity;
import io.rankmesh.internal.diagnostics.ActorProgress;
import io.rankmesh.internal.diagnostics.RankActivity;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which actors wait in a collective or for a message, and for whom. A collective waits for the
 * members that have entered fewer collectives of its group. A member without a report has entered
 * none, unless its rank was not inspected.
 */
public final class PeerWaits {
  private static final Pattern NUMBER = Pattern.compile("\\d+");

  /**
   * Orders collectives by size. If several wait for a rank, the smallest usually holds up the
   * others.
   */
  private static final Comparator<Collective> SMALLEST_GROUP =
      Comparator.comparingInt(collective -> collective.members().size());

  private final WorldId world;
  private final BitSet inspected = new BitSet();
  private final Map<ActorId, Map<String, Long>> entered = new HashMap<>();
  private final Map<ActorId, List<PeerWait>> calls = new HashMap<>();

  /**
   * The peers that each actor waits for. Actors in the same collective share one set, because n
   * ranks could otherwise need n² entries.
   */
  private final Map<ActorId, Set<ActorId>> awaited = new HashMap<>();

  private final Map<ActorId, Duration> awaitedFor = new HashMap<>();
  private final Map<ActorId, Collective> notEntered = new HashMap<>();
  private final SortedSet<String> awaitedNames = new TreeSet<>();

  /** Identifies a collective. */
  private record Round(String actor, String group, long number) {}

  PeerWaits(WorldStacks stacks) {
    this.world = stacks.world();
    stacks.activities().forEach(one -> one.ranks().stream().forEach(inspected::set));
    for (ActorProgress report : stacks.progress()) {
      Map<String, Long> counts = entered.computeIfAbsent(report.actor(), none -> new HashMap<>());
      report.progress().entered().forEach((group, count) -> counts.merge(group, count, Math::max));
      calls
          .computeIfAbsent(report.actor(), none -> new ArrayList<>())
          .addAll(report.progress().waits());
    }
    Map<Round, Set<ActorId>> rounds = new HashMap<>();
    calls.entrySet().stream()
        .flatMap(entry -> entry.getValue().stream().map(wait -> Map.entry(entry.getKey(), wait)))
        .filter(wait -> wait.getValue().age().compareTo(ActorWaits.LONG) >= 0)
        .sorted(Map.Entry.comparingByValue(Comparator.comparing(PeerWait::age).reversed()))
        .forEach(wait -> add(wait.getKey(), wait.getValue(), rounds));
  }

  /** Records the peers that an actor waits for in one call. Waits must be added oldest first. */
  private void add(ActorId actor, PeerWait wait, Map<Round, Set<ActorId>> rounds) {
    Set<ActorId> peers;
    if (wait instanceof Collective collective) {
      Round round = new Round(actor.name(), collective.group(), collective.number());
      peers = rounds.computeIfAbsent(round, first -> absentMembers(actor.name(), collective));
    } else {
      ActorId peer = actor(actor.name(), ((PeerWait.Message) wait).peer());
      awaitedFor.putIfAbsent(peer, wait.age());
      peers = Set.of(peer);
    }
    if (!peers.isEmpty()) {
      awaited.merge(actor, peers, ActorWaits::union);
      awaitedNames.add(actor.name());
    }
  }

  private Set<ActorId> absentMembers(String name, Collective collective) {
    Set<ActorId> absent = new HashSet<>();
    for (int rank : collective.members().stream().filter(inspected::get).toArray()) {
      ActorId member = actor(name, rank);
      long count = entered.getOrDefault(member, Map.of()).getOrDefault(collective.group(), 0L);
      if (count < collective.number()) {
        absent.add(member);
        notEntered.merge(member, collective, BinaryOperator.minBy(SMALLEST_GROUP));
        awaitedFor.putIfAbsent(member, collective.age());
      }
    }
    return absent;
  }

  private ActorId actor(String name, int rank) {
    return world.proc(rank).actor(name, 0);
  }

  /**
   * Returns the peers that each actor has been waiting for. Equal sets are often the same instance.
   */
  Map<ActorId, Set<ActorId>> awaited() {
    return awaited;
  }

  /**
   * Returns the actors that a report entry describes. For a dead or unresponsive rank, these are
   * the actors on that rank for which peers are waiting.
   */
  Stream<ActorId> actors(RankActivity one) {
    return one.ranks().stream().boxed().flatMap(rank -> actors(one.activity(), rank));
  }

  private Stream<ActorId> actors(Activity activity, int rank) {
    if (activity instanceof Activity.Actor actor) {
      return Stream.of(actor(actor.name(), rank));
    }
    return activity instanceof Activity.Other
        ? awaitedNames.stream().map(name -> actor(name, rank)).filter(awaitedFor::containsKey)
        : Stream.of();
  }

  /**
   * Returns additional report entries for actors that peers wait for, but that no entry describes
   * because they no longer exist.
   */
  Stream<RankActivity> missingFrom(List<RankActivity> activities) {
    Set<ActorId> missing = new HashSet<>(awaitedFor.keySet());
    if (!missing.isEmpty()) {
      activities.stream().flatMap(this::actors).forEach(missing::remove);
    }
    return missing.stream()
        .filter(actor -> inspected.get(rank(actor)))
        .map(actor ->
            new RankActivity(
                RankSet.range(rank(actor), rank(actor) + 1),
                new Activity.Other("has no actor " + actor.name(), true)));
  }

  private static int rank(ActorId actor) {
    return actor.owner().rank().value();
  }

  /**
   * Returns a key that describes how a rank waits or is waited for. Only ranks with equal keys
   * share a report entry. The key leaves out the numbers and groups of their calls, so that a ring
   * or a grid of ranks remains one entry.
   */
  Object role(Activity activity, int rank) {
    List<ActorId> actors = actors(activity, rank).toList();
    return List.of(
        operations(calls(activity, actors.stream())),
        operations(actors.stream().map(notEntered::get).filter(Objects::nonNull)),
        actors.stream().anyMatch(awaited::containsKey),
        actors.stream()
            .anyMatch(actor -> awaitedFor.containsKey(actor) && !awaited.containsKey(actor)));
  }

  private static Set<String> operations(Stream<? extends PeerWait> waits) {
    return waits
        .map(wait -> NUMBER.matcher(wait.call()).replaceAll(""))
        .collect(Collectors.toSet());
  }

  /** Returns the calls in which the actors of an entry wait, in the order of their ranks. */
  public List<PeerWait> calls(RankActivity one) {
    return calls(one.activity(), actors(one)).toList();
  }

  private Stream<PeerWait> calls(Activity activity, Stream<ActorId> actors) {
    return activity instanceof Activity.Actor actor && actor.state() == Activity.State.WAITING
        ? actors.flatMap(id -> calls.getOrDefault(id, List.of()).stream())
        : Stream.of();
  }

  /** Returns the ranks for which these calls have been waiting for a second or longer. */
  public RankSet awaitedRanks(RankActivity one) {
    Stream<ActorId> waiting = calls(one).isEmpty() ? Stream.of() : actors(one);
    return RankSet.of(
        ActorWaits.byAwaited(waiting.filter(awaited::containsKey), awaited).keySet().stream()
            .flatMap(Set::stream)
            .mapToInt(PeerWaits::rank));
  }

  /**
   * Returns the collectives that peers wait in, and that the actors of an entry have not entered.
   */
  public List<Collective> notEntered(RankActivity one) {
    return actors(one).map(notEntered::get).filter(Objects::nonNull).toList();
  }

  /** Returns the longest time that a peer has been waiting for an actor of this entry, or zero. */
  Duration awaitedFor(RankActivity one) {
    return awaitedFor.isEmpty()
        ? Duration.ZERO
        : actors(one)
            .map(actor -> awaitedFor.getOrDefault(actor, Duration.ZERO))
            .reduce(Duration.ZERO, BinaryOperator.maxBy(Comparator.naturalOrder()));
  }

  boolean isEmpty() {
    return calls.isEmpty();
  }
}
