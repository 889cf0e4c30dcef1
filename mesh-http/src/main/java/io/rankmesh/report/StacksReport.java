package io.rankmesh.report;

import io.rankmesh.admin.Activity;
import io.rankmesh.admin.Activity.State;
import io.rankmesh.admin.AskProgress;
import io.rankmesh.admin.RankActivity;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.admin.WorldStacks;
import io.rankmesh.stacks.ActorWaits;
import io.rankmesh.stacks.StackAnalysis;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The report of what the ranks of a world are doing, the most suspicious first. */
public final class StacksReport {
  private static final int FRAMES = 4;
  private static final int ACTIVITIES = 15;
  private static final int ASKS = 5;

  /** Maximum number of actors in a deadlock that is described step by step. */
  private static final int STEPS = 5;

  private final WorldStacks stacks;
  private final ActorWaits waits;
  private final PeerWaitsText peers;
  private final boolean full;

  private StacksReport(WorldStacks stacks, boolean full) {
    this.stacks = stacks;
    this.waits = ActorWaits.of(stacks);
    this.peers = new PeerWaitsText(waits.peers(), full);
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
        new Json()
            .with("world", stacks.world())
            .with("activities", stacks.activities().stream().map(report::json).toList())
            .with("asks", stacks.asks().stream().map(StacksReport::json).toList())
            .with("deadlock", report.waits.deadlock().stream().map(StacksReport::name).toList())
            .with("slowest", StackAnalysis.slowest(stacks).map(StacksReport::json));
    return new Report(Words.printable(report.text()), json);
  }

  private String text() {
    List<String> activities = new ArrayList<>();
    int shown = full ? stacks.activities().size() : ACTIVITIES;
    stacks.activities().stream().limit(shown).map(this::text).forEach(activities::add);
    int others = stacks.activities().size() - shown;
    if (others > 0) {
      activities.add("and " + others + " other activities; --full shows them");
    }
    return Words.blocks(
        List.of(
            deadlock(),
            String.join("\n", activities),
            String.join("\n", asks()),
            StackAnalysis.slowest(stacks).map(this::text).orElse("")));
  }

  /** Returns which actors wait for each other, such as {@code a waits for b, which waits for a}. */
  private String deadlock() {
    List<ActorId> actors = waits.deadlock();
    if (actors.isEmpty()) {
      return "";
    }
    if (actors.size() > STEPS) {
      return "deadlock: " + names(actors) + " wait for each other";
    }
    List<String> others = new ArrayList<>(actors.stream().skip(1).map(StacksReport::name).toList());
    others.add(name(actors.get(0)));
    return "deadlock: "
        + name(actors.get(0))
        + " waits for "
        + String.join(", which waits for ", others);
  }

  private static String name(ActorId actor) {
    return actor.owner() + "." + actor.name();
  }

  /** Returns the names of some actors of the world, such as {@code train[0-3].trainer}. */
  private String names(Collection<ActorId> actors) {
    return actors.stream()
        .collect(
            Collectors.groupingBy(
                ActorId::name,
                TreeMap::new,
                Collectors.mapping(actor -> actor.owner().rank().value(), Collectors.toList())))
        .entrySet()
        .stream()
        .map(same -> stacks.world() + "[" + RankSet.of(same.getValue()) + "]." + same.getKey())
        .collect(Collectors.joining(", "));
  }

  private Optional<String> optionalNames(Collection<ActorId> actors) {
    return actors.isEmpty() ? Optional.empty() : Optional.of(names(actors));
  }

  /** Returns whose replies these actors are waiting for, or else who is waiting for them. */
  private String dependencies(RankActivity group, Activity.Actor actor) {
    return awaitedReplies(group, actor)
        .map(others -> "\n    waits for a reply from " + others)
        .orElseGet(() -> heldUp(group));
  }

  private String heldUp(RankActivity group) {
    return optionalNames(waits.heldUpBy(group)).map("\n    holds up "::concat).orElse("");
  }

  private Optional<String> awaitedReplies(RankActivity group, Activity.Actor actor) {
    return actor.state() == State.BLOCKED
        ? Optional.empty()
        : optionalNames(waits.awaitedBy(group));
  }

  private String text(RankActivity group) {
    int count = group.ranks().size();
    String who = stacks.world() + "[" + group.ranks() + "]";
    Activity activity = group.activity();
    if (activity instanceof Activity.UserThread thread) {
      boolean isChild = thread.name().contains("/");
      String name = (isChild ? "actor " : "thread ") + thread.name();
      return "%s in the JVM of %s: %s%s%s"
          .formatted(
              name,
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
      return ": " + program.command() + " " + program.activity() + line;
    }
    return ": "
        + ((Activity.Other) group.activity()).what()
        + peers.notEntered(group).map(", has not entered "::concat).orElse("")
        + heldUp(group);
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
              .or(() -> actor.task().map(task -> " with " + task.name()))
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
      String task = actor.task().map(its -> " on " + its.name()).orElse("");
      parts.add(doing(actor.state()) + task + last + (hasTime ? " " + time + " ago" : ""));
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
        + dependencies(group, actor)
        + frames(actor.frames());
  }

  private static boolean isCancelled(Activity.Actor actor) {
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
        stacks.asks().stream()
            .filter(ask -> !ask.missing().isEmpty())
            .filter(ask -> full || !isTaskOfOneRank(ask))
            .toList();
    return missing.stream()
        .skip(full ? 0 : Math.max(0, missing.size() - ASKS))
        .map(this::text)
        .toList();
  }

  /** A job has one such ask for each rank. They add nothing to the entries of the tasks. */
  private boolean isTaskOfOneRank(AskProgress ask) {
    return ask.isOpen()
        && ask.asked() == 1
        && stacks.activities().stream()
            .anyMatch(
                group ->
                    group.activity() instanceof Activity.Actor actor
                        && actor.task().isPresent()
                        && actor.name().equals(ask.actor())
                        && ask.missing().stream().allMatch(group.ranks()::contains));
  }

  private String text(AskProgress ask) {
    RankSet missing = ask.missing();
    return "%s to %s, asked %s ago%s%s: %s of %s replied, missing %s[%s]"
        .formatted(
            ask.message(),
            ask.actor(),
            time(ask.age()),
            ask.caller().map(caller -> " by " + name(caller)).orElse(""),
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

  private Json json(RankActivity group) {
    Json json =
        new Json()
            .with("ranks", group.ranks().toString())
            .with("count", group.ranks().size())
            .with("kind", Words.constant(group.activity()));
    if (group.activity() instanceof Activity.Actor actor) {
      json.with("actor", actor.name())
          .with("state", actor.state())
          .with("message", actor.message())
          .with("task", actor.task().map(Activity.Task::name))
          .with("cancelled", isCancelled(actor))
          .with("waitsIn", peers.call(group))
          .with("awaitsRanks", peers.awaitedRanks(group).map(RankSet::toString))
          .with("notEntered", peers.notEntered(group))
          .with("pendingAsk", actor.pendingAsk())
          .with("awaitsReplyFrom", awaitedReplies(group, actor))
          .with("holdsUp", optionalNames(waits.heldUpBy(group)))
          .with("waitsFor", actor.waitsFor())
          .with("blocksOthers", actor.blocksOthers())
          .with("frames", actor.frames())
          .with("shortestMs", group.shortest().toMillis())
          .with("longestMs", group.longest().toMillis())
          .with("minMessages", group.minMessages())
          .with("maxMessages", group.maxMessages());
    } else if (group.activity() instanceof Activity.UserThread thread) {
      json.with("thread", thread.name())
          .with("state", thread.state())
          .with("waitsFor", thread.waitsFor())
          .with("blocksOthers", thread.blocksOthers())
          .with("frames", thread.frames());
    } else if (group.activity() instanceof Activity.Program program) {
      json.with("command", program.command())
          .with("activity", program.activity())
          .with("lastLine", program.lastLine());
    } else if (group.activity() instanceof Activity.Other other) {
      json.with("activity", other.what())
          .with("needsAttention", other.needsAttention())
          .with("notEntered", peers.notEntered(group))
          .with("holdsUp", optionalNames(waits.heldUpBy(group)));
    }
    return json;
  }

  private static Json json(AskProgress ask) {
    return new Json()
        .with("actor", ask.actor())
        .with("message", ask.message())
        .with("open", ask.isOpen())
        .with("ageMs", ask.age().toMillis())
        .with("asked", ask.asked())
        .with("missing", ask.missing().toString())
        .with("slowestRank", ask.slowest() < 0 ? Optional.empty() : ask.slowest())
        .with("slowestMs", ask.slowestTime().toMillis())
        .with("medianMs", ask.medianTime().toMillis());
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
