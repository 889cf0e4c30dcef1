package io.rankmesh.internal.stacks;

import io.rankmesh.internal.diagnostics.Activity;
import io.rankmesh.internal.diagnostics.ActorProgress;
import io.rankmesh.internal.diagnostics.AskProgress;
import io.rankmesh.internal.diagnostics.RankActivity;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Merges reports on what ranks are doing, and finds the ranks that hold up the others. */
public final class StackAnalysis {
  private static final int MAX_ASKS = 100;

  private static final Duration LONG = Duration.ofSeconds(10);

  /** A rank counts as slow if it was the last to reply to at least this many asks. */
  private static final int MIN_LAST = 5;

  private StackAnalysis() {}

  /**
   * A straggler: a rank that is the last to reply to most asks.
   *
   * @param times number of asks to which it was the last to reply
   * @param of number of asks that were counted
   * @param time its typical reply time
   * @param othersTime the typical median reply time of all members
   */
  public record SlowestRank(
      int rank, String actor, int times, int of, Duration time, Duration othersTime) {}

  /** Merges reports about different ranks of a world. */
  public static WorldStacks merge(WorldId world, List<WorldStacks> parts) {
    List<RankActivity> reported =
        parts.stream().flatMap(part -> part.activities().stream()).toList();
    List<ActorProgress> progress =
        parts.stream().flatMap(part -> part.progress().stream()).toList();
    List<AskProgress> asks =
        mergedBy(
            parts.stream().flatMap(part -> part.asks().stream()),
            AskProgress::id,
            AskProgress::merge);
    ActorWaits waits = ActorWaits.of(new WorldStacks(world, reported, asks, progress));
    List<RankActivity> activities =
        mergedBy(
            Stream.concat(reported.stream(), waits.peers().missingFrom(reported)),
            StackAnalysis::key,
            StackAnalysis::combine);
    return new WorldStacks(
        world,
        sorted(activities.stream().flatMap(waits::separate).toList(), waits),
        asks.stream().sorted(Comparator.comparing(AskProgress::age).reversed()).toList(),
        progress);
  }

  /**
   * Returns the entries of a merged report for display. Programs with equal stacks are combined
   * into one entry whatever their state or last output, except for those that other ranks wait for.
   */
  public static List<RankActivity> shown(WorldStacks stacks) {
    ProgramWaits programs = new ProgramWaits(stacks.activities());
    return mergedBy(
        stacks.activities().stream(),
        one ->
            one.activity() instanceof Activity.Program program
                    && program.stack().isPresent()
                    && !programs.isAwaited(one)
                ? program.withLastLine("").withState(Activity.State.WORKING)
                : one,
        same -> same.size() == 1 ? same.get(0) : combine(same));
  }

  private static <T> List<T> mergedBy(
      Stream<T> all, Function<T, Object> key, Function<List<T>, T> merge) {
    Map<Object, List<T>> groups =
        all.collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()));
    return groups.values().stream().map(merge).toList();
  }

  /** Sorts activities by how likely they hold up other ranks, starting with deadlocks. */
  private static List<RankActivity> sorted(List<RankActivity> activities, ActorWaits waits) {
    int all = ranks(activities);
    List<ActorId> deadlock = waits.deadlock();
    ProgramWaits programs = new ProgramWaits(activities);
    return activities.stream()
        .sorted(
            Comparator.<RankActivity, Boolean>comparing(one -> !isIn(deadlock, one))
                .thenComparing(one -> !programs.isAwaited(one))
                .thenComparing(one ->
                    isCommon(one, all)
                        && !(one.activity() instanceof Activity.UserThread)
                        && !holdsUpPeers(one, waits))
                .thenComparing(one -> suspicion(one, waits))
                .thenComparingInt(one -> one.ranks().size())
                .thenComparing(RankActivity::longest, Comparator.reverseOrder()))
        .toList();
  }

  /**
   * Returns whether peers are waiting for these ranks while the ranks themselves are not waiting
   * for anyone.
   */
  private static boolean holdsUpPeers(RankActivity one, ActorWaits waits) {
    return !waits.peers().awaitedFor(one).isZero() && !waits.isWaiting(one);
  }

  private static boolean isIn(List<ActorId> deadlock, RankActivity one) {
    return one.activity() instanceof Activity.Actor actor
        && deadlock.stream()
            .anyMatch(member ->
                member.name().equals(actor.name())
                    && one.ranks().contains(member.owner().rank().value()));
  }

  private static int ranks(List<RankActivity> activities) {
    return RankSet.of(activities.stream().flatMapToInt(one -> one.ranks().stream())).size();
  }

  private static boolean isCommon(RankActivity one, int all) {
    return 2 * one.ranks().size() > all && !one.activity().isBlockingOthers();
  }

  /**
   * Returns the activities that may hold up the world: those of ranks that peers have awaited for
   * 10 s or longer, those that {@linkplain ProgramWaits programs wait for}, and those of a minority
   * of ranks that need attention, for example because they have lasted 10 s or have a long mailbox.
   * Ranks that wait for another rank are omitted, unless they are deadlocked.
   */
  public static List<RankActivity> outliers(WorldStacks stacks) {
    int all = ranks(stacks.activities());
    ActorWaits waits = ActorWaits.of(stacks);
    List<ActorId> deadlock = waits.deadlock();
    ProgramWaits programs = new ProgramWaits(stacks.activities());
    return stacks.activities().stream()
        .filter(one ->
            programs.isAwaited(one)
                || waits.peers().awaitedFor(one).compareTo(LONG) >= 0
                || (!isCommon(one, all) && needsAttention(one, LONG) && !isCommonTask(one, stacks)))
        .filter(one -> isIn(deadlock, one) || !waits.isWaiting(one))
        .toList();
  }

  /**
   * Returns whether this is a blocking task, and most members of its actor mesh run one too. Such
   * tasks are meant to run long.
   */
  private static boolean isCommonTask(RankActivity one, WorldStacks stacks) {
    if (!(one.activity() instanceof Activity.Actor actor)
        || actor.task().filter(task -> !task.isCancelled()).isEmpty()) {
      return false;
    }
    Predicate<Activity.Actor> isMember = other -> other.name().equals(actor.name());
    Predicate<Activity.Actor> hasTask = other -> other.task().isPresent();
    return 2 * ranks(stacks, isMember.and(hasTask)) > ranks(stacks, isMember);
  }

  private static int ranks(WorldStacks stacks, Predicate<Activity.Actor> condition) {
    return ranks(
        stacks.activities().stream()
            .filter(one -> one.activity() instanceof Activity.Actor actor && condition.test(actor))
            .toList());
  }

  /** Returns a merged report with only its latest asks, of which a busy sender has very many. */
  public static WorldStacks withLatestAsks(WorldStacks stacks) {
    List<AskProgress> latest =
        stacks.asks().subList(Math.max(0, stacks.asks().size() - MAX_ASKS), stacks.asks().size());
    return new WorldStacks(stacks.world(), stacks.activities(), latest, stacks.progress());
  }

  /** Returns the rank that is the last to reply to at least half of the asks, if any. */
  public static Optional<SlowestRank> slowest(WorldStacks stacks) {
    Map<List<Object>, List<AskProgress>> byRank =
        stacks.asks().stream()
            .filter(ask -> ask.asked() > 1 && ask.missing().isEmpty())
            .collect(
                Collectors.groupingBy(
                    ask -> List.of(ask.actor(), ask.slowest()),
                    LinkedHashMap::new,
                    Collectors.toList()));
    int all = byRank.values().stream().mapToInt(List::size).sum();
    return byRank.values().stream()
        .max(Comparator.comparingInt(List::size))
        .filter(last -> last.size() >= MIN_LAST && 2 * last.size() >= all)
        .map(last ->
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

  private static RankActivity combine(Collection<RankActivity> same) {
    List<RankActivity> all = List.copyOf(same);
    return new RankActivity(
        RankSet.of(all.stream().flatMapToInt(one -> one.ranks().stream())),
        common(all.stream().map(RankActivity::activity).toList()),
        all.stream().map(RankActivity::shortest).min(Duration::compareTo).orElseThrow(),
        all.stream().map(RankActivity::longest).max(Duration::compareTo).orElseThrow(),
        all.stream().mapToInt(RankActivity::minMessages).min().orElseThrow(),
        all.stream().mapToInt(RankActivity::maxMessages).max().orElseThrow());
  }

  /** Returns the activity that represents those with the same {@link #key}. */
  private static Activity common(List<Activity> same) {
    if (same.get(0) instanceof Activity.Program first) {
      boolean isSimilar =
          same.stream().map(one -> outputPattern((Activity.Program) one)).distinct().count() == 1;
      boolean hasOneState =
          same.stream().allMatch(one -> ((Activity.Program) one).stack().equals(first.stack()));
      Activity.Program common = hasOneState ? first : first.withState(Activity.State.WORKING);
      return isSimilar ? common : common.withLastLine("");
    }
    if (same.get(0) instanceof Activity.Actor first) {
      List<Activity.Actor> actors = same.stream().map(Activity.Actor.class::cast).toList();
      return first.with(
          actors.stream()
              .map(Activity.Actor::frames)
              .filter(frames -> !frames.isEmpty())
              .collect(
                  Collectors.groupingBy(
                      frames -> frames, LinkedHashMap::new, Collectors.counting()))
              .entrySet()
              .stream()
              .max(Map.Entry.comparingByValue())
              .map(Map.Entry::getKey)
              .orElse(List.of()),
          actors.stream()
              .flatMap(actor -> actor.task().stream())
              .flatMap(task -> task.details().stream())
              .toList());
    }
    return same.get(0);
  }

  private static String outputPattern(Activity.Program program) {
    return program.lastLine().replaceAll("\\d+", "0");
  }

  /**
   * Returns the key by which the activities of ranks are merged into one entry. The key ignores the
   * numbers in a program's last line of output, or the whole line if its stack is known. It also
   * ignores the stack of an actor that is working through a long mailbox, and the details of tasks.
   * Long mailboxes match if their lengths have the same number of digits.
   */
  private static Object key(RankActivity one) {
    Activity kind = one.activity();
    if (kind instanceof Activity.Program program) {
      kind = program.withLastLine(program.stack().isPresent() ? "" : outputPattern(program));
    } else if (kind instanceof Activity.Actor actor) {
      boolean isMoving = one.hasLongQueue() && actor.state() == Activity.State.WORKING;
      kind = actor.with(isMoving ? List.of() : actor.frames(), List.of());
    }
    return List.of(kind, one.hasLongQueue() ? Integer.toString(one.maxMessages()).length() : 0);
  }

  /** How likely ranks hold up the others, from the most likely to the least. */
  private enum Suspicion {
    HOLDS_LOCK,
    /** In a deadlock, or in the middle of a chain of locks. */
    HOLDS_LOCK_AND_IS_BLOCKED,
    AWAITED_BY_PEERS,
    /** Suspended, or in another state that needs attention. */
    ABNORMAL,
    RUNS_PROGRAM,
    BUSY,
    LONG_QUEUE,
    AWAITS_REPLY,
    WAITING,
    BLOCKED,
    /** Waits for another rank, or is a thread outside the actors. */
    BYSTANDER,
    WORKING_OR_IDLE,
    UNREMARKABLE
  }

  private static Suspicion suspicion(RankActivity one, ActorWaits waits) {
    Activity activity = one.activity();
    if (activity.isBlockingOthers()) {
      return isBlocked(activity) ? Suspicion.HOLDS_LOCK_AND_IS_BLOCKED : Suspicion.HOLDS_LOCK;
    } else if (holdsUpPeers(one, waits)) {
      return Suspicion.AWAITED_BY_PEERS;
    } else if (waits.isWaiting(one) || activity instanceof Activity.UserThread) {
      return Suspicion.BYSTANDER;
    } else if (activity instanceof Activity.Other other) {
      return other.needsAttention() ? Suspicion.ABNORMAL : Suspicion.UNREMARKABLE;
    } else if (activity instanceof Activity.Program program) {
      return program.isSuspended() ? Suspicion.ABNORMAL : Suspicion.RUNS_PROGRAM;
    }
    Activity.Actor actor = (Activity.Actor) activity;
    return switch (actor.state()) {
      case BUSY -> Suspicion.BUSY;
      case WAITING -> Suspicion.WAITING;
      case BLOCKED -> Suspicion.BLOCKED;
      case WORKING, IDLE ->
          one.hasLongQueue()
              ? Suspicion.LONG_QUEUE
              : actor.pendingAsk().isPresent() ? Suspicion.AWAITS_REPLY : Suspicion.WORKING_OR_IDLE;
    };
  }

  private static boolean isBlocked(Activity activity) {
    return (activity instanceof Activity.Actor actor && actor.state() == Activity.State.BLOCKED)
        || (activity instanceof Activity.UserThread thread
            && thread.state() == Activity.State.BLOCKED);
  }

  /**
   * Returns whether these ranks may hold up others: for at least the given time, or immediately.
   */
  private static boolean needsAttention(RankActivity one, Duration time) {
    Activity activity = one.activity();
    if (activity instanceof Activity.Other other) {
      return other.needsAttention();
    }
    if (activity instanceof Activity.Program program) {
      return program.isSuspended();
    }
    return one.hasLongQueue()
        || (activity instanceof Activity.Actor actor
            && actor.state() != Activity.State.WORKING
            && (actor.state() != Activity.State.IDLE || actor.pendingAsk().isPresent())
            && one.longest().compareTo(time) >= 0);
  }
}
