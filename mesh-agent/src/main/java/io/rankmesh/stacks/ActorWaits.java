package io.rankmesh.stacks;

import io.rankmesh.admin.Activity;
import io.rankmesh.admin.AskProgress;
import io.rankmesh.admin.RankActivity;
import io.rankmesh.admin.WorldStacks;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The wait-for graph of a world: which actors wait for a reply or a lock from which others. If
 * {@code train[3]} waits for {@code train[7]}, which waits for {@code train[12]}, the last one
 * holds up both. A busy actor does not count as waiting, even if it has outstanding asks.
 */
public final class ActorWaits {
  /** Asks younger than this are normal work. */
  private static final Duration LONG = Duration.ofSeconds(1);

  private final WorldId world;
  private final SortedMap<ActorId, Set<ActorId>> awaited = new TreeMap<>();

  public static ActorWaits of(WorldStacks stacks) {
    return new ActorWaits(stacks.world(), stacks.activities(), stacks.asks());
  }

  ActorWaits(WorldId world, Collection<RankActivity> activities, Collection<AskProgress> asks) {
    this.world = world;
    for (AskProgress ask : asks) {
      if (ask.isOpen() && ask.age().compareTo(LONG) >= 0) {
        ask.caller()
            .filter(caller -> caller.world().equals(world))
            .ifPresent(
                caller ->
                    ask.missing().stream()
                        .mapToObj(rank -> actor(ask.actor(), rank))
                        .forEach(debtor -> add(caller, debtor)));
      }
    }
    for (RankActivity one : activities) {
      if (one.activity() instanceof Activity.Actor actor) {
        switch (actor.state()) {
          case BUSY -> actors(one).forEach(awaited::remove);
          case BLOCKED -> actors(one).forEach(self -> waitForLock(self, actor.lockedBy()));
          case IDLE, WORKING -> actors(one).forEach(self -> remove(self, self)); // it can reply
          case WAITING -> {}
        }
      }
    }
  }

  /** An actor that waits for a lock cannot receive replies. */
  private void waitForLock(ActorId actor, Optional<ActorId> holder) {
    awaited.remove(actor);
    holder.filter(its -> its.world().equals(world)).ifPresent(its -> add(actor, its));
  }

  private void add(ActorId caller, ActorId debtor) {
    awaited.computeIfAbsent(caller, none -> new TreeSet<>()).add(debtor);
  }

  private void remove(ActorId caller, ActorId debtor) {
    awaited.computeIfPresent(
        caller, (same, debtors) -> debtors.remove(debtor) && debtors.isEmpty() ? null : debtors);
  }

  private ActorId actor(String name, int rank) {
    return world.proc(rank).actor(name, 0);
  }

  private Stream<ActorId> actors(RankActivity one) {
    return one.activity() instanceof Activity.Actor actor
        ? one.ranks().stream().mapToObj(rank -> actor(actor.name(), rank))
        : Stream.of();
  }

  /**
   * Separates the ranks that wait for others from those with the same activity that wait for
   * nobody.
   */
  Stream<RankActivity> separate(RankActivity one) {
    if (awaited.isEmpty() || !(one.activity() instanceof Activity.Actor actor)) {
      return Stream.of(one);
    }
    Map<Boolean, List<Integer>> byWait =
        one.ranks().stream()
            .boxed()
            .collect(
                Collectors.partitioningBy(rank -> awaited.containsKey(actor(actor.name(), rank))));
    return byWait.values().stream()
        .filter(ranks -> !ranks.isEmpty())
        .map(
            ranks ->
                new RankActivity(
                    RankSet.of(ranks),
                    actor,
                    one.shortest(),
                    one.longest(),
                    one.minMessages(),
                    one.maxMessages()));
  }

  /** Returns whether each actor of this entry waits for another one. */
  boolean isWaiting(RankActivity one) {
    return !awaited.isEmpty()
        && one.activity() instanceof Activity.Actor
        && actors(one).allMatch(awaited::containsKey);
  }

  /**
   * Returns the actors that the actors of this entry wait for; empty if any of them is not waiting.
   */
  public Set<ActorId> awaitedBy(RankActivity one) {
    return isWaiting(one)
        ? actors(one)
            .flatMap(actor -> awaited.get(actor).stream())
            .collect(Collectors.toCollection(TreeSet::new))
        : Set.of();
  }

  /** Returns the actors that wait for these, directly or transitively. */
  public Set<ActorId> heldUpBy(RankActivity one) {
    Set<ActorId> holders = actors(one).collect(Collectors.toCollection(HashSet::new));
    Set<ActorId> heldUp = new TreeSet<>();
    boolean isLonger;
    do {
      isLonger = false;
      for (Map.Entry<ActorId, Set<ActorId>> wait : awaited.entrySet()) {
        if (!heldUp.contains(wait.getKey()) && !Collections.disjoint(holders, wait.getValue())) {
          holders.add(wait.getKey());
          isLonger |= heldUp.add(wait.getKey());
        }
      }
    } while (isLonger);
    actors(one).forEach(heldUp::remove); // in a deadlock, an actor holds up itself
    return heldUp;
  }

  /**
   * Returns a cycle in the graph: each actor waits for the next one, and the last one for the
   * first. Returns an empty list if there is no deadlock.
   */
  public List<ActorId> deadlock() {
    Set<ActorId> stuck = new TreeSet<>(awaited.keySet());
    boolean isSmaller;
    do { // removing actors that only wait for others outside the set leaves the cycles
      isSmaller = stuck.removeIf(actor -> Collections.disjoint(awaited.get(actor), stuck));
    } while (isSmaller);
    Set<ActorId> path = new LinkedHashSet<>();
    ActorId next = stuck.stream().findFirst().orElse(null);
    while (next != null && path.add(next)) {
      next = awaited.get(next).stream().filter(stuck::contains).findFirst().orElseThrow();
    }
    List<ActorId> all = new ArrayList<>(path);
    return next == null ? List.of() : all.subList(all.indexOf(next), all.size());
  }
}
