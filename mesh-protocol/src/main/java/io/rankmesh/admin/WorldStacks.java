package io.rankmesh.admin;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the ranks of a world are doing at one moment.
 *
 * @param activities one entry for all ranks that are doing the same. The ranks that most likely
 *     hold up the others come first.
 * @param asks the open questions and the latest others, the oldest first
 */
public record WorldStacks(WorldId world, List<RankActivity> activities, List<AskProgress> asks)
    implements MeshSerializable {
  /** Maximum size of a report that is sent, in characters, far below Artery's frame of 256 KiB. */
  private static final int MAX_CHARS = 96 * 1024;

  private static final int MAX_ASKS = 100;

  private static final Duration LONG = Duration.ofSeconds(10);

  /** A rank counts as slow if it was the last to answer at least this many questions. */
  private static final int MIN_LAST = 5;

  public WorldStacks {
    activities = List.copyOf(activities);
    asks = List.copyOf(asks);
  }

  /**
   * A rank that is the last to answer most questions.
   *
   * @param times number of questions that it was the last to answer
   * @param of number of questions that were counted
   * @param time how long it typically takes
   * @param othersTime how long half of the members typically take
   */
  public record SlowestRank(
      int rank, String actor, int times, int of, Duration time, Duration othersTime) {}

  /** Merges reports about different ranks of a world. */
  public static WorldStacks merge(WorldId world, List<WorldStacks> parts) {
    List<RankActivity> activities =
        mergedBy(
            parts.stream().flatMap(part -> part.activities.stream()),
            RankActivity::key,
            RankActivity::merge);
    List<AskProgress> asks =
        mergedBy(
            parts.stream().flatMap(part -> part.asks.stream()),
            AskProgress::id,
            AskProgress::merge);
    ActorWaits waits = new ActorWaits(world, activities, asks);
    return new WorldStacks(
        world,
        sorted(activities.stream().flatMap(waits::separate).toList(), waits),
        asks.stream().sorted(Comparator.comparing(AskProgress::age).reversed()).toList());
  }

  private static <T> List<T> mergedBy(
      Stream<T> all, Function<T, Object> key, Function<List<T>, T> merge) {
    Map<Object, List<T>> groups =
        all.collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
    return groups.values().stream().map(merge).toList();
  }

  /**
   * What most ranks are doing comes last, unless they block others. Ranks that wait for another one
   * come after that.
   */
  private static List<RankActivity> sorted(List<RankActivity> activities, ActorWaits waits) {
    int all = ranks(activities);
    List<ActorId> deadlock = waits.deadlock();
    return activities.stream()
        .sorted(
            Comparator.<RankActivity, Boolean>comparing(one -> !isIn(deadlock, one))
                .thenComparing(
                    one -> isCommon(one, all) && !(one.activity() instanceof Activity.UserThread))
                .thenComparing(one -> one.order(waits.isWaiting(one)))
                .thenComparing(one -> one.ranks().size())
                .thenComparing(RankActivity::longest, Comparator.reverseOrder()))
        .toList();
  }

  private static boolean isIn(List<ActorId> deadlock, RankActivity one) {
    return one.activity() instanceof Activity.Actor actor
        && deadlock.stream()
            .anyMatch(
                member ->
                    member.name().equals(actor.name())
                        && one.ranks().contains(member.owner().rank().value()));
  }

  /** Returns which actors wait for which others. */
  public ActorWaits actorWaits() {
    return new ActorWaits(world, activities, asks);
  }

  private static int ranks(List<RankActivity> activities) {
    return RankSet.of(activities.stream().flatMapToInt(one -> one.ranks().stream())).size();
  }

  private static boolean isCommon(RankActivity one, int all) {
    return 2 * one.ranks().size() > all && !one.activity().isBlockingOthers();
  }

  /**
   * Returns what few ranks are doing that may hold up the others: for 10 s or longer, or with a
   * long queue. Ranks that only wait for another one are left out.
   */
  public List<RankActivity> outliers() {
    int all = ranks(activities);
    ActorWaits waits = actorWaits();
    List<ActorId> deadlock = waits.deadlock();
    return activities.stream()
        .filter(one -> !isCommon(one, all) && one.needsAttention(LONG))
        .filter(one -> isIn(deadlock, one) || !waits.isWaiting(one))
        .toList();
  }

  /**
   * Returns a report that fits into a message. If necessary, it has fewer frames, or omits the
   * activities that are least likely to hold up others and lists their ranks.
   */
  public WorldStacks limited() {
    List<AskProgress> latest = asks.subList(Math.max(0, asks.size() - MAX_ASKS), asks.size());
    WorldStacks smaller = new WorldStacks(world, activities, latest);
    for (int depth = 32; smaller.size() > MAX_CHARS && depth > 0; depth /= 2) {
      int frames = depth;
      List<RankActivity> cut =
          activities.stream()
              .map(
                  one ->
                      new RankActivity(
                          one.ranks(),
                          one.activity().withFrames(frames),
                          one.shortest(),
                          one.longest(),
                          one.fewestMessages(),
                          one.mostMessages()))
              .toList();
      smaller = merge(world, List.of(new WorldStacks(world, cut, latest)));
    }
    return smaller.size() > MAX_CHARS ? smaller.withoutLast() : smaller;
  }

  private int size() {
    return activities.stream().mapToInt(RankActivity::size).sum();
  }

  private WorldStacks withoutLast() {
    List<RankActivity> kept = new ArrayList<>();
    List<RankActivity> others = new ArrayList<>();
    int size = 0;
    for (RankActivity one : activities) {
      size += one.size();
      (size > MAX_CHARS ? others : kept).add(one);
    }
    RankSet omitted = RankSet.of(others.stream().flatMapToInt(one -> one.ranks().stream()));
    String what = "omitted, because too many ranks do different things; inspect fewer ranks";
    kept.add(new RankActivity(omitted, new Activity.Other(what, false)));
    return new WorldStacks(world, kept, asks);
  }

  /** Returns the rank that is the last to answer at least half of the questions, if any. */
  public Optional<SlowestRank> slowest() {
    Map<List<Object>, List<AskProgress>> byRank =
        asks.stream()
            .filter(question -> question.asked() > 1 && question.missing().isEmpty())
            .collect(
                Collectors.groupingBy(
                    question -> List.of(question.actor(), question.slowest()),
                    LinkedHashMap::new,
                    Collectors.toList()));
    int all = byRank.values().stream().mapToInt(List::size).sum();
    return byRank.values().stream()
        .max(Comparator.comparing(List::size))
        .filter(last -> last.size() >= MIN_LAST && 2 * last.size() >= all)
        .map(
            last ->
                new SlowestRank(
                    last.get(0).slowest(),
                    last.get(0).actor(),
                    last.size(),
                    all,
                    median(last, AskProgress::slowestTime),
                    median(last, AskProgress::medianTime)))
        .filter(slow -> slow.time().compareTo(slow.othersTime().multipliedBy(2)) > 0);
  }

  private static Duration median(List<AskProgress> asks, Function<AskProgress, Duration> time) {
    return asks.stream().map(time).sorted().skip(asks.size() / 2).findFirst().orElseThrow();
  }
}
