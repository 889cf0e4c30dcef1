package io.rankmesh.report;

import io.rankmesh.admin.Activity;
import io.rankmesh.admin.Activity.State;
import io.rankmesh.admin.AskProgress;
import io.rankmesh.admin.RankActivity;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.admin.WorldStacks;
import io.rankmesh.stacks.ActorWaits;
import io.rankmesh.stacks.StackAnalysis;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The report of what the ranks of a world are doing, the most suspicious first. */
public final class StacksReport {
  private static final int FRAMES = 4;
  private static final int ACTIVITIES = 15;
  private static final int ASKS = 5;

  private final WorldStacks stacks;
  private final ActorWaitsText waits;
  private final ProgramsText programs;
  private final PeerWaitsText peers;
  private final boolean full;

  private StacksReport(WorldStacks stacks, boolean full) {
    this.stacks = stacks;
    this.waits = new ActorWaitsText(stacks.world(), ActorWaits.of(stacks));
    this.programs = new ProgramsText(stacks);
    this.peers = new PeerWaitsText(waits.graph().peers(), full);
    this.full = full;
  }

  /**
   * Returns the report.
   *
   * @param full whether the text has all frames, activities and asks; the JSON always does
   */
  public static Report of(WorldStacks stacks, boolean full) {
    StacksReport report = new StacksReport(stacks, full);
    Json json =
        new StacksJson(report.waits, report.peers, report.programs)
            .of(stacks)
            .with("slowest", StackAnalysis.slowest(stacks).map(StacksReport::json));
    return new Report(Words.printable(report.text()), json);
  }

  private String text() {
    List<String> activities = new ArrayList<>();
    List<RankActivity> all = StackAnalysis.shown(stacks);
    int shown = full ? all.size() : ACTIVITIES;
    all.stream().limit(shown).map(this::text).forEach(activities::add);
    int others = all.size() - shown;
    if (others > 0) {
      activities.add("and " + others + " other activities; --full shows them");
    }
    return Words.blocks(
        List.of(
            waits.deadlock(),
            String.join("\n", activities),
            String.join("\n", asks()),
            StackAnalysis.slowest(stacks).map(this::text).orElse(""),
            String.join("\n", programs.notes())));
  }

  private String text(RankActivity group) {
    int count = group.ranks().size();
    String who = stacks.world() + "[" + group.ranks() + "]";
    Activity activity = group.activity();
    if (activity instanceof Activity.UserThread thread) {
      boolean isChild = !programs.exist() && thread.name().contains("/");
      String name = (isChild ? "actor " : "thread ") + thread.name();
      return "%s %s %s: %s%s%s"
          .formatted(
              name,
              programs.exist() ? "of" : "in the JVM of",
              who,
              doing(thread.state()),
              waiting(thread.waitsFor(), thread.blocksOthers()),
              frames(thread.frames()));
    }
    return count + (count == 1 ? " rank   " : " ranks  ") + who + doing(group);
  }

  /** Returns what ranks are doing, as text that follows their name. */
  private String doing(RankActivity group) {
    if (group.activity() instanceof Activity.Actor actor) {
      return "." + actor.name() + ": " + text(group, actor);
    }
    if (group.activity() instanceof Activity.Program program) {
      String line = program.lastLine().isEmpty() ? "" : "\n    last output: " + program.lastLine();
      return ": "
          + programs.summary(group, program)
          + frames(program.stack().map(Activity.Stack::frames).orElse(List.of()))
          + line;
    }
    return ": "
        + ((Activity.Other) group.activity()).what()
        + peers.notEntered(group).map(", has not entered "::concat).orElse("")
        + waits.heldUp(group);
  }

  /** A few ranks that differ from the rest and may hold them up, described in one line. */
  record Outlier(RankSet ranks, boolean isActor, String text) {}

  static List<Outlier> outliers(WorldStacks stacks) {
    StacksReport report = new StacksReport(stacks, false);
    return StackAnalysis.outliers(stacks).stream().map(group -> report.outlier(group)).toList();
  }

  private Outlier outlier(RankActivity group) {
    boolean isActor = group.activity() instanceof Activity.Actor;
    return new Outlier(group.ranks(), isActor, line(group));
  }

  private String line(RankActivity group) {
    String doing = doing(group).replaceFirst("^[.:] ?", "").lines().findFirst().orElse("");
    return group.activity() instanceof Activity.Actor actor
        ? doing
            + actor.frames().stream()
                .filter(StackTrace::isUserCode)
                .findFirst()
                .map(" at "::concat)
                .orElse("")
        : doing;
  }

  /** Returns the slowest rank of a world in one line, if there is one. */
  static Optional<String> slowest(WorldStacks stacks) {
    return StackAnalysis.slowest(stacks).map(new StacksReport(stacks, false)::text);
  }

  private String text(RankActivity group, Activity.Actor actor) {
    String time = time(group);
    String message = actor.message();
    boolean isIdle = actor.state() == State.IDLE || actor.state() == State.WORKING;
    List<String> parts = new ArrayList<>();
    if (!isIdle) {
      String what =
          peers
              .callAndRanks(group)
              .map(" in "::concat)
              .or(() -> actor.task().map(task -> " with " + text(task, group)))
              .orElse(message.isEmpty() ? " during startup" : " with " + message);
      parts.add(doing(actor.state()) + " for " + time + what);
    }
    boolean isExplained = peers.call(group).or(() -> peers.notEntered(group)).isPresent();
    actor
        .pendingAsk()
        .filter(ask -> !isExplained)
        .ifPresent(ask -> parts.add("has not replied to " + ask + (isIdle ? " for " + time : "")));
    if (isIdle) {
      String last = message.isEmpty() ? "" : ", last message " + message;
      boolean hasTime = actor.pendingAsk().isEmpty() && actor.state() == State.IDLE;
      String task = actor.task().map(its -> " on " + text(its, group)).orElse("");
      String since = message.isEmpty() ? " for " + time : " " + time + " ago";
      parts.add(doing(actor.state()) + task + last + (hasTime ? since : ""));
    }
    if (isCancelled(actor)) {
      parts.add("still running after it was cancelled");
    }
    peers.notEntered(group).ifPresent(collective -> parts.add("has not entered " + collective));
    if (group.hasLongQueue()) {
      parts.add(range(group.minMessages(), group.maxMessages()) + " messages in its mailbox");
    } else if (actor.state() == State.IDLE && group.minMessages() > 0) {
      parts.add("waiting for a dispatcher thread");
    }
    return String.join(", ", parts)
        + waiting(actor.waitsFor(), actor.blocksOthers())
        + waits.dependencies(group, actor)
        + frames(actor.frames());
  }

  /** Returns text such as {@code its task (item 3, item 7, ...)}. */
  private static String text(Activity.Task task, RankActivity group) {
    String more = task.details().size() < group.ranks().size() ? ", ..." : "";
    return task.name()
        + (task.details().isEmpty() ? "" : " (" + String.join(", ", task.details()) + more + ")");
  }

  static boolean isCancelled(Activity.Actor actor) {
    return actor.task().filter(Activity.Task::isCancelled).isPresent();
  }

  private static String doing(State state) {
    return switch (state) {
      case BUSY -> "busy";
      case WAITING -> "waiting";
      case BLOCKED -> "blocked";
      case WORKING -> "working";
      case IDLE -> "idle";
    };
  }

  private static String waiting(Optional<String> waitsFor, boolean blocksOthers) {
    return (blocksOthers ? ", holds a lock that others wait for" : "")
        + waitsFor.map(lock -> "\n    waits for " + lock).orElse("");
  }

  private String frames(List<String> frames) {
    StringBuilder text = new StringBuilder();
    int shown = full ? frames.size() : Math.min(frames.size(), FRAMES);
    frames.subList(0, shown).forEach(frame -> text.append("\n    at ").append(frame));
    if (shown < frames.size()) {
      text.append("\n    and ").append(frames.size() - shown).append(" more; see --full");
    }
    return text.toString();
  }

  private static String time(RankActivity group) {
    String longest = time(group.longest());
    String shortest = time(group.shortest());
    return shortest.equals(longest) ? longest : shortest + " to " + longest;
  }

  private static String time(Duration time) {
    return time.toMinutes() < 2 ? time.toSeconds() + " s" : Words.time(time);
  }

  private static String range(int from, int to) {
    return from == to ? Integer.toString(to) : from + " to " + to;
  }

  private List<String> asks() {
    List<AskProgress> missing =
        stacks.asks().stream().filter(ask -> !ask.missing().isEmpty()).toList();
    return missing.stream()
        .skip(full ? 0 : Math.max(0, missing.size() - ASKS))
        .map(this::text)
        .toList();
  }

  private String text(AskProgress ask) {
    RankSet missing = ask.missing();
    return "%s to %s, asked %s ago%s%s: %s of %s replied, missing %s[%s]"
        .formatted(
            ask.message(),
            ask.actor(),
            time(ask.age()),
            ask.caller().map(caller -> " by " + ActorWaitsText.name(caller)).orElse(""),
            ask.isOpen() ? "" : ", timed out",
            ask.asked() - missing.size(),
            ask.asked(),
            stacks.world(),
            missing);
  }

  private String text(StackAnalysis.SlowestRank slow) {
    return "slowest: %s[%s].%s was the last to reply to %s of %s asks, after %s (median of the others: %s)"
        .formatted(
            stacks.world(),
            slow.rank(),
            slow.actor(),
            slow.times(),
            slow.of(),
            millis(slow.time()),
            millis(slow.othersTime()));
  }

  private static String millis(Duration time) {
    return time.toMillis() + " ms";
  }

  static Json json(StackAnalysis.SlowestRank slow) {
    return new Json()
        .with("rank", slow.rank())
        .with("actor", slow.actor())
        .with("times", slow.times())
        .with("asks", slow.of())
        .with("ms", slow.time().toMillis())
        .with("othersMs", slow.othersTime().toMillis());
  }
}
