package io.rankmesh.internal.view;

import io.rankmesh.admin.StackTrace;
import io.rankmesh.internal.diagnostics.Activity;
import io.rankmesh.internal.settings.Durations;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Renders what ranks are doing.
 *
 * @param full whether to include all frames, activities, asks and awaited ranks
 */
record StacksText(boolean full) {
  private static final int FRAMES = 4;
  private static final int ACTIVITIES = 15;
  private static final int ASKS = 5;

  /** Maximum number of actors in a deadlock that is described step by step. */
  private static final int DEADLOCK_STEPS = 5;

  /**
   * The number of characters above which a list of awaited ranks is replaced by their count. These
   * ranks have entries of their own.
   */
  private static final int RANKS_LENGTH = 40;

  private static final String INDENT = "\n    ";

  String of(StacksView stacks) {
    int shown = full ? stacks.activities().size() : ACTIVITIES;
    int others = stacks.activities().size() - shown;
    List<StacksView.Ask> asks =
        stacks.asks().stream().filter(ask -> !ask.missing().isEmpty()).toList();
    return Words.printable(
        Words.blocks(
            List.of(
                deadlock(stacks),
                Words.lines(
                        stacks.activities().stream()
                            .limit(shown)
                            .map(group -> entry(stacks, group)))
                    + (others > 0
                        ? "\nand "
                            + others
                            + (others == 1 ? " other activity" : " other activities")
                            + "; --full shows all"
                        : ""),
                Words.lines(
                    asks.stream()
                        .skip(full ? 0 : Math.max(0, asks.size() - ASKS))
                        .map(ask -> ask(stacks.world(), ask))),
                stacks.slowest().map(slowest -> slowest(stacks.world(), slowest)).orElse(""),
                String.join("\n", stacks.notes()))));
  }

  /** Returns an activity in one line, with the innermost frame of the user's code. */
  static String summary(StacksView.Group group) {
    String first = new StacksText(false).doing(group).lines().findFirst().orElse("");
    return group.doing() instanceof StacksView.Actor actor
        ? first
            + Words.after(
                " at ", actor.frames().stream().filter(StackTrace::isUserCode).findFirst())
        : first;
  }

  private static String deadlock(StacksView stacks) {
    List<String> actors = stacks.deadlock();
    if (actors.isEmpty()) {
      return "";
    }
    if (actors.size() > DEADLOCK_STEPS) {
      return "deadlock: " + stacks.deadlockInBrief().orElseThrow() + " wait for each other";
    }
    List<String> awaited = new ArrayList<>(actors);
    Collections.rotate(awaited, -1);
    return "deadlock: "
        + actors.get(0)
        + " waits for "
        + String.join(", which waits for ", awaited);
  }

  private String entry(StacksView stacks, StacksView.Group group) {
    String who = stacks.world() + "[" + group.ranks() + "]";
    if (group.doing() instanceof StacksView.UserThread thread) {
      boolean hasPrograms =
          stacks.activities().stream().anyMatch(any -> any.doing() instanceof StacksView.Program);
      boolean isChildActor = !hasPrograms && thread.thread().contains("/");
      return "%s %s %s %s: %s"
          .formatted(
              isChildActor ? "actor" : "thread",
              thread.thread(),
              hasPrograms ? "of" : "in the JVM of",
              who,
              doing(group));
    }
    String separator = group.doing() instanceof StacksView.Actor ? "." : ": ";
    return group.count()
        + (group.count() == 1 ? " rank   " : " ranks  ")
        + who
        + separator
        + doing(group);
  }

  private String doing(StacksView.Group group) {
    if (group.doing() instanceof StacksView.Actor actor) {
      return actor.actor()
          + ": "
          + state(actor, group.count())
          + locks(actor.waitsFor(), actor.blocksOthers())
          + actor
              .awaitsReplyFrom()
              .map(others -> INDENT + "waits for a reply from " + others)
              .orElse(holdsUp(actor.holdsUp()))
          + frames(actor.frames());
    }
    if (group.doing() instanceof StacksView.UserThread thread) {
      return word(thread.state())
          + locks(thread.waitsFor(), thread.blocksOthers())
          + frames(thread.frames());
    }
    if (group.doing() instanceof StacksView.Program program) {
      return program.command()
          + " "
          + program.activity()
          + Words.after(" at ", program.place())
          + Words.after(", while ", program.holdsUp())
          + Words.after(" wait at ", program.othersPlace())
          + frames(program.frames())
          + (program.lastLine().isEmpty() ? "" : INDENT + "last output: " + program.lastLine());
    }
    StacksView.Other other = (StacksView.Other) group.doing();
    return other.activity()
        + Words.after(", has not entered ", other.notEntered())
        + holdsUp(other.holdsUp());
  }

  private String state(StacksView.Actor actor, int ranks) {
    String time = range(time(actor.shortestMs()), time(actor.longestMs()));
    String message = actor.message();
    boolean isIdle =
        actor.state() == Activity.State.IDLE || actor.state() == Activity.State.WORKING;
    List<String> parts = new ArrayList<>();
    if (!isIdle) {
      String what =
          actor
              .waitsIn()
              .map(call ->
                  " in " + call + Words.after(" for ", actor.awaitsRanks().map(this::ranks)))
              .or(() -> task(actor, ranks).map(" with "::concat))
              .orElse(message.isEmpty() ? " during startup" : " with " + message);
      parts.add(word(actor.state()) + " for " + time + what);
    }
    if (actor.waitsIn().isEmpty() && actor.notEntered().isEmpty()) {
      actor
          .pendingAsk()
          .ifPresent(
              ask -> parts.add("has not replied to " + ask + (isIdle ? " for " + time : "")));
    }
    if (isIdle) {
      String last = message.isEmpty() ? "" : ", last message " + message;
      boolean hasTime = actor.pendingAsk().isEmpty() && actor.state() == Activity.State.IDLE;
      String since = message.isEmpty() ? " for " + time : " " + time + " ago";
      parts.add(
          word(actor.state())
              + Words.after(" on ", task(actor, ranks))
              + last
              + (hasTime ? since : ""));
    }
    if (actor.cancelled()) {
      parts.add("still running after it was cancelled");
    }
    actor.notEntered().ifPresent(collective -> parts.add("has not entered " + collective));
    if (actor.hasLongQueue()) {
      parts.add(range(actor.minMessages(), actor.maxMessages()) + " messages in its mailbox");
    } else if (actor.state() == Activity.State.IDLE && actor.minMessages() > 0) {
      parts.add("waiting for a dispatcher thread");
    }
    return String.join(", ", parts);
  }

  /** Returns text such as {@code its task (item 3, item 7, ...)}. */
  private static Optional<String> task(StacksView.Actor actor, int ranks) {
    List<String> details = actor.taskDetails();
    String more = details.size() < ranks ? ", ..." : "";
    return actor
        .task()
        .map(name ->
            details.isEmpty() ? name : name + " (" + String.join(", ", details) + more + ")");
  }

  private String ranks(RankSet ranks) {
    if (!full && ranks.toString().length() > RANKS_LENGTH) {
      return ranks.size() + " ranks";
    }
    return (ranks.size() == 1 ? "rank " : "ranks ") + ranks;
  }

  private static String word(Activity.State state) {
    return state.name().toLowerCase(Locale.ROOT);
  }

  private static String locks(Optional<String> waitsFor, boolean blocksOthers) {
    return (blocksOthers ? ", holds a lock that others wait for" : "")
        + Words.after(INDENT + "waits for ", waitsFor);
  }

  private static String holdsUp(Optional<String> others) {
    return Words.after(INDENT + "holds up ", others);
  }

  private String frames(List<String> frames) {
    int shown = full ? frames.size() : Math.min(frames.size(), FRAMES);
    return frames.stream()
            .limit(shown)
            .map(frame -> INDENT + "at " + frame)
            .collect(Collectors.joining())
        + (shown < frames.size() ? INDENT + "and more; see --full" : "");
  }

  private static String time(long millis) {
    Duration time = Duration.ofMillis(millis);
    return time.toMinutes() < 2 ? time.toSeconds() + " s" : Durations.format(time);
  }

  private static String range(Object from, Object to) {
    return from.equals(to) ? to.toString() : from + " to " + to;
  }

  private static String ask(WorldId world, StacksView.Ask ask) {
    return "%s to %s, asked %s ago%s%s: %s of %s replied, missing %s[%s]"
        .formatted(
            ask.message(),
            ask.actor(),
            time(ask.ageMs()),
            Words.after(" by ", ask.caller()),
            ask.open() ? "" : ", timed out",
            ask.asked() - ask.missing().size(),
            ask.asked(),
            world,
            ask.missing());
  }

  static String slowest(WorldId world, StacksView.Slowest slow) {
    return "slowest: %s[%s].%s was the last to reply to %s of %s, after %s ms (median of the others: %s ms)"
        .formatted(
            world,
            slow.rank(),
            slow.actor(),
            slow.times(),
            Words.count(slow.asks(), "ask"),
            slow.ms(),
            slow.othersMs());
  }
}
