package io.rankmesh.admin;

import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/**
 * Ranks that are doing the same.
 *
 * @param ranks for a {@link Activity.UserThread}, the ranks that it may belong to
 * @param shortest how long the rank has been doing this that began last; for an idle actor, the
 *     time since it received its last message; zero if unknown
 * @param longest the same for the rank that began first
 * @param fewestMessages length of the shortest mailbox of these actors
 * @param mostMessages length of the longest mailbox
 */
public record RankActivity(
    RankSet ranks,
    Activity activity,
    Duration shortest,
    Duration longest,
    int fewestMessages,
    int mostMessages) {
  /** A mailbox with this many messages is worth a look. */
  public static final int LONG_QUEUE = 100;

  /** Creates the activity of ranks without mailboxes, whose duration is unknown. */
  public RankActivity(RankSet ranks, Activity activity) {
    this(ranks, activity, Duration.ZERO, Duration.ZERO, 0, 0);
  }

  /** Returns whether an actor has so many messages in its mailbox that it can't keep up. */
  public boolean hasLongQueue() {
    return mostMessages >= LONG_QUEUE;
  }

  static RankActivity merge(Collection<RankActivity> same) {
    List<RankActivity> all = List.copyOf(same);
    return new RankActivity(
        RankSet.of(all.stream().flatMapToInt(one -> one.ranks.stream())),
        all.get(0).activity,
        all.stream().map(RankActivity::shortest).min(Duration::compareTo).orElseThrow(),
        all.stream().map(RankActivity::longest).max(Duration::compareTo).orElseThrow(),
        all.stream().mapToInt(RankActivity::fewestMessages).min().orElseThrow(),
        all.stream().mapToInt(RankActivity::mostMessages).max().orElseThrow());
  }

  /**
   * Returns what ranks must have in common to be merged. Mailboxes are similar if their lengths
   * have the same number of digits. Output may differ in its numbers.
   */
  Object key() {
    Object kind =
        activity instanceof Activity.Program program
            ? new Activity.Program(
                program.command(),
                program.doing(),
                program.isSuspended(),
                program.lastLine().replaceAll("\\d+", "0"))
            : activity;
    return List.of(kind, hasLongQueue() ? Integer.toString(mostMessages).length() : 0);
  }

  /**
   * Returns how likely these ranks hold up others; the most likely ones have the lowest number.
   *
   * @param isWaiting whether all of them wait for an answer or a lock of another actor
   */
  int order(boolean isWaiting) {
    if (activity.isBlockingOthers()) {
      return isBlocked() ? 1 : 0; // 1: a deadlock, or the middle of a chain
    }
    if (isWaiting) {
      return 9;
    }
    if (activity instanceof Activity.Other other) {
      return other.needsAttention() ? 2 : 11;
    }
    if (activity instanceof Activity.Program program) {
      return program.isSuspended() ? 2 : 3;
    }
    if (activity instanceof Activity.UserThread) {
      return 9;
    }
    Activity.Actor actor = (Activity.Actor) activity;
    return switch (actor.state()) {
      case BUSY -> 4;
      case WAITING -> 7;
      case BLOCKED -> 8;
      case WORKING, IDLE -> {
        boolean isSuspect = !actor.frames().isEmpty(); // it may have a lock
        yield hasLongQueue() ? 5 : actor.unanswered().isPresent() ? 6 : isSuspect ? 8 : 10;
      }
    };
  }

  private boolean isBlocked() {
    return activity instanceof Activity.Actor actor && actor.state() == Activity.State.BLOCKED
        || activity instanceof Activity.UserThread thread
            && thread.state() == Activity.State.BLOCKED;
  }

  /** Returns whether these ranks may hold up others: for at least the given time, or at once. */
  boolean needsAttention(Duration time) {
    if (activity instanceof Activity.Other other) {
      return other.needsAttention();
    }
    if (activity instanceof Activity.Program program) {
      return program.isSuspended();
    }
    return hasLongQueue()
        || activity instanceof Activity.Actor actor
            && actor.state() != Activity.State.WORKING
            && (actor.state() != Activity.State.IDLE || actor.unanswered().isPresent())
            && longest.compareTo(time) >= 0;
  }

  /** Returns the approximate size in a message, in characters. */
  int size() {
    int text = 0;
    if (activity instanceof Activity.Actor actor) {
      text = actor.frames().stream().mapToInt(String::length).sum();
    } else if (activity instanceof Activity.UserThread thread) {
      text = thread.frames().stream().mapToInt(String::length).sum();
    }
    return 500 + text + 4 * ranks.runs().size();
  }
}
