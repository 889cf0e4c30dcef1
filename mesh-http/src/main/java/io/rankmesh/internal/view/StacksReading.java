package io.rankmesh.internal.view;

import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.diagnostics.Activity;
import io.rankmesh.internal.diagnostics.RankActivity;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The cached stacks of a world, and when to read them again. The next read is due after {@link
 * #INTERVAL}. It is due {@link #SOON} after the first read and after one that replaces stale
 * stacks. A read that finds a newly unresponsive rank is also repeated soon, unless it was itself a
 * repeat.
 *
 * @param incarnations the incarnation and address of each rank, to detect restarts
 * @param at the time of the reply, from {@link System#nanoTime}
 * @param confirmed the ranks that needed attention in both this read and the previous one
 * @param pause the time until the next read
 */
record StacksReading(
    WorldStacks stacks,
    Map<Integer, Object> incarnations,
    long at,
    RankSet confirmed,
    Duration pause) {
  static final Duration INTERVAL = Duration.ofSeconds(30);
  static final Duration SOON = Duration.ofSeconds(5);

  /**
   * The age up to which stacks are shown. It covers {@link #INTERVAL} and a read that waits for a
   * silent host.
   */
  static final Duration MAX_AGE = Duration.ofSeconds(60);

  /** Returns the first reading of a world, whose snapshot was taken before the stacks. */
  static StacksReading first(WorldSnapshot world, WorldStacks stacks, long now) {
    return new StacksReading(stacks, incarnations(world), now, RankSet.none(), SOON);
  }

  /** Returns the reading that follows this one. */
  StacksReading next(WorldSnapshot world, WorldStacks next, long now) {
    RankSet before = only(troubled(stacks), isSameIncarnation(world));
    RankSet again = only(troubled(next), before::contains);
    boolean repeats = isStale(world, now) || (!pause.equals(SOON) && !again.equals(troubled(next)));
    return new StacksReading(next, incarnations(world), now, again, repeats ? SOON : INTERVAL);
  }

  boolean isDue(long now) {
    return now - at >= pause.toNanos();
  }

  /** Returns whether this is too old to be shown, or all of its ranks have been replaced. */
  boolean isStale(WorldSnapshot world, long now) {
    return now - at > MAX_AGE.toNanos()
        || incarnations.keySet().stream().noneMatch(isSameIncarnation(world)::test);
  }

  /**
   * Returns the stacks without the ranks that have restarted since; empty if they are stale. A rank
   * that has missed only one reply, which is common on a busy machine, is not flagged.
   */
  Optional<WorldStacks> shown(WorldSnapshot world, long now) {
    if (isStale(world, now)) {
      return Optional.empty();
    }
    IntPredicate isSame = isSameIncarnation(world);
    List<RankActivity> activities =
        stacks.activities().stream().flatMap(one -> shown(one, only(one.ranks(), isSame))).toList();
    return Optional.of(
        new WorldStacks(stacks.world(), activities, stacks.asks(), stacks.progress()));
  }

  private Stream<RankActivity> shown(RankActivity one, RankSet ranks) {
    if (one.activity() instanceof Activity.Other other && other.needsAttention()) {
      return Stream.concat(
          part(one, only(ranks, confirmed::contains), other),
          part(
              one,
              only(ranks, rank -> !confirmed.contains(rank)),
              new Activity.Other(other.what(), false)));
    }
    return part(one, ranks, one.activity());
  }

  private static Stream<RankActivity> part(RankActivity of, RankSet ranks, Activity activity) {
    return ranks.isEmpty()
        ? Stream.empty()
        : Stream.of(
            new RankActivity(
                ranks, activity, of.shortest(), of.longest(), of.minMessages(), of.maxMessages()));
  }

  private IntPredicate isSameIncarnation(WorldSnapshot world) {
    Map<Integer, Object> current = incarnations(world);
    return rank -> Objects.equals(incarnations.get(rank), current.get(rank));
  }

  private static Map<Integer, Object> incarnations(WorldSnapshot world) {
    return world.procs().stream()
        .collect(
            Collectors.toMap(
                proc -> proc.proc().rank().value(),
                proc -> List.of(proc.incarnation(), proc.address()),
                (first, second) -> second));
  }

  private static RankSet troubled(WorldStacks stacks) {
    return RankSet.of(
        stacks.activities().stream()
            .filter(one -> one.activity() instanceof Activity.Other other && other.needsAttention())
            .flatMapToInt(one -> one.ranks().stream()));
  }

  private static RankSet only(RankSet ranks, IntPredicate condition) {
    return RankSet.of(ranks.stream().filter(condition));
  }
}
