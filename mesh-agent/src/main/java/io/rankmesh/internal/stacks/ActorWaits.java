package io.rankmesh.internal.stacks;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.diagnostics.Activity;
import io.rankmesh.internal.diagnostics.AskProgress;
import io.rankmesh.internal.diagnostics.RankActivity;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The wait-for graph of a world: which actors wait for a reply, a lock or a {@linkplain PeerWaits
 * peer}. If {@code train[3]} waits for {@code train[7]}, which waits for {@code train[12]}, the
 * last one holds up both. A busy actor does not count as waiting, even if it has outstanding asks.
 */
public final class ActorWaits {
  /** The duration from which a wait counts. Shorter waits are normal work. */
  static final Duration LONG = Duration.ofSeconds(1);

  private final WorldId world;
  private final PeerWaits peers;

  /** The actors from which each actor awaits a reply or a lock. */
  private final Map<ActorId, Set<ActorId>> debtors = new HashMap<>();

  /** All actors that each actor waits for: its {@link #debtors} and its peers. */
  private final Map<ActorId, Set<ActorId>> awaited = new HashMap<>();

  public static ActorWaits of(WorldStacks stacks) {
    return new ActorWaits(stacks);
  }

  private ActorWaits(WorldStacks stacks) {
    this.world = stacks.world();
    this.peers = new PeerWaits(stacks);
    for (AskProgress ask : stacks.asks()) {
      if (ask.isOpen() && ask.age().compareTo(LONG) >= 0) {
        ask.caller()
            .filter(caller -> caller.world().equals(world))
            .ifPresent(caller ->
                ask.missing().stream()
                    .mapToObj(rank -> actor(ask.actor(), rank))
                    .forEach(debtor -> add(caller, debtor)));
      }
    }
    awaited.putAll(peers.awaited());
    stacks.activities().stream() // a busy thread outweighs the other threads of its actor
        .sorted(Comparator.comparing(ActorWaits::isBusy))
        .forEach(this::applyState);
    debtors.forEach((actor, ranks) -> awaited.merge(actor, ranks, ActorWaits::union));
  }

  private static boolean isBusy(RankActivity one) {
    return one.activity() instanceof Activity.Actor actor && actor.state() == Activity.State.BUSY;
  }

  private void applyState(RankActivity one) {
    if (one.activity() instanceof Activity.Actor actor) {
      boolean canReply = actor.task().isPresent();
      switch (actor.state()) {
        case BUSY -> peers.actors(one).forEach(this::clear);
        case BLOCKED -> peers.actors(one).forEach(self -> waitForLock(self, actor.lockedBy()));
        case IDLE, WORKING -> peers.actors(one).forEach(this::replyToItself);
        case WAITING -> peers.actors(one).filter(self -> canReply).forEach(this::replyToItself);
      }
    }
  }

  private void clear(ActorId actor) {
    debtors.remove(actor);
    awaited.remove(actor);
  }

  /**
   * Records that an actor waits only for a lock's holder, since it can't receive replies meanwhile.
   * Ignores a lock that its own task holds.
   */
  private void waitForLock(ActorId actor, Optional<ActorId> holder) {
    clear(actor);
    holder
        .filter(owner -> owner.world().equals(world) && !owner.equals(actor))
        .ifPresent(owner -> add(actor, owner));
  }

  private void add(ActorId caller, ActorId debtor) {
    debtors.computeIfAbsent(caller, none -> new HashSet<>()).add(debtor);
  }

  private void replyToItself(ActorId actor) {
    debtors.computeIfPresent(actor, (same, set) -> set.remove(actor) && set.isEmpty() ? null : set);
  }

  static Set<ActorId> union(Set<ActorId> some, Set<ActorId> others) {
    return Stream.concat(some.stream(), others.stream()).collect(Collectors.toSet());
  }

  /** Groups actors that share the set of those they wait for, as the members of a collective do. */
  static Map<Set<ActorId>, List<ActorId>> byAwaited(
      Stream<ActorId> actors, Map<ActorId, Set<ActorId>> awaited) {
    return actors.collect(
        Collectors.groupingBy(awaited::get, IdentityHashMap::new, Collectors.toList()));
  }

  private ActorId actor(String name, int rank) {
    return world.proc(rank).actor(name, 0);
  }

  /** Returns the waits in collectives and for messages. */
  public PeerWaits peers() {
    return peers;
  }

  /**
   * Splits a report entry, whose ranks all show the same activity, into one entry for each group of
   * ranks that wait, or are waited for, in the same way.
   */
  Stream<RankActivity> separate(RankActivity one) {
    if (awaited.isEmpty() && peers.isEmpty()) {
      return Stream.of(one);
    }
    Activity activity = one.activity();
    Map<Object, List<Integer>> byRole =
        one.ranks().stream()
            .boxed()
            .collect(
                Collectors.groupingBy(
                    rank -> List.of(isWaiting(activity, rank), peers.role(activity, rank)),
                    LinkedHashMap::new,
                    Collectors.toList()));
    return byRole.values().stream()
        .map(ranks ->
            new RankActivity(
                RankSet.of(ranks),
                activity,
                one.shortest(),
                one.longest(),
                one.minMessages(),
                one.maxMessages()));
  }

  /** Returns whether each actor of this entry waits for another one. */
  boolean isWaiting(RankActivity one) {
    return !awaited.isEmpty()
        && one.ranks().stream().allMatch(rank -> isWaiting(one.activity(), rank));
  }

  private boolean isWaiting(Activity activity, int rank) {
    return activity instanceof Activity.Actor actor
        && awaited.containsKey(actor(actor.name(), rank));
  }

  /**
   * Returns the actors whose replies or locks the actors of this entry wait for; empty if any of
   * them waits for neither.
   */
  public Set<ActorId> awaitedBy(RankActivity one) {
    return peers.actors(one).allMatch(debtors::containsKey)
        ? peers
            .actors(one)
            .flatMap(actor -> requireNonNull(debtors.get(actor)).stream())
            .collect(Collectors.toCollection(TreeSet::new))
        : Set.of();
  }

  /** Returns the actors that wait for these, directly or transitively. */
  public Set<ActorId> heldUpBy(RankActivity one) {
    Set<ActorId> holders = peers.actors(one).collect(Collectors.toCollection(HashSet::new));
    Map<Set<ActorId>, List<ActorId>> others = byAwaited(awaited.keySet().stream(), awaited);
    List<Set<ActorId>> reached;
    do {
      reached = others.keySet().stream().filter(ranks -> overlap(ranks, holders)).toList();
      reached.forEach(ranks -> holders.addAll(others.remove(ranks)));
    } while (!reached.isEmpty());
    peers.actors(one).forEach(holders::remove);
    return new TreeSet<>(holders);
  }

  private static boolean overlap(Set<ActorId> some, Set<ActorId> others) {
    return some.stream().anyMatch(others::contains);
  }

  /**
   * Returns a cycle in the graph: each actor waits for the next one, and the last one for the
   * first. Returns an empty list if there is no deadlock.
   */
  public List<ActorId> deadlock() {
    Set<ActorId> stuck = new HashSet<>(awaited.keySet());
    Map<Set<ActorId>, List<ActorId>> waits = byAwaited(stuck.stream(), awaited);
    List<Set<ActorId>> outside;
    do { // drop the actors that wait for no stuck actor, until only deadlocked ones remain
      outside = waits.keySet().stream().filter(ranks -> !overlap(ranks, stuck)).toList();
      outside.forEach(ranks -> requireNonNull(waits.remove(ranks)).forEach(stuck::remove));
    } while (!outside.isEmpty());
    Set<ActorId> path = new LinkedHashSet<>();
    Optional<ActorId> next = stuck.stream().min(Comparator.naturalOrder());
    while (next.isPresent() && path.add(next.get())) {
      next =
          requireNonNull(awaited.get(next.get())).stream()
              .filter(stuck::contains)
              .min(Comparator.naturalOrder());
    }
    List<ActorId> all = new ArrayList<>(path);
    return next.map(first -> all.subList(all.indexOf(first), all.size())).orElse(List.of());
  }
}
