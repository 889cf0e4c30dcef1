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
import io.rankmesh.topology.WorldId;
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
  private static final int QUESTIONS = 5;

  /** Maximum number of actors in a deadlock that is described step by step. */
  private static final int STEPS = 5;

  private final WorldStacks stacks;
  private final ActorWaits waits;
  private final boolean full;

  private StacksReport(WorldStacks stacks, boolean full) {
    this.stacks = stacks;
    this.waits = ActorWaits.of(stacks);
    this.full = full;
  }

  /**
   * Returns the report.
   *
   * @param full whether the text has all frames, activities and questions; the JSON always has
   */
  public static Report of(WorldStacks stacks, boolean full) {
    StacksReport report = new StacksReport(stacks, full);
    Json json =
        new Json()
            .with("world", stacks.world())
            .with("activities", stacks.activities().stream().map(report::json).toList())
            .with("questions", stacks.asks().stream().map(StacksReport::json).toList())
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
            String.join("\n", questions()),
            StackAnalysis.slowest(stacks).map(this::text).orElse("")));
  }

  /** Returns which actors wait for each other, such as {@code a waits for b, which waits for a}. */
  private String deadlock() {
    List<ActorId> actors = waits.deadlock();
    if (actors.isEmpty()) {
      return "";
    }
    if (actors.size() > STEPS) {
      return "deadlock: each of " + names(actors) + " waits for another one";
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

  /** Returns whose answers these actors wait for, or else which others wait for them. */
  private String answers(RankActivity one, Activity.Actor actor) {
    return awaitedAnswers(one, actor)
        .map(others -> "\n    waits for an answer of " + others)
        .or(() -> optionalNames(waits.heldUpBy(one)).map(others -> "\n    holds up " + others))
        .orElse("");
  }

  private Optional<String> awaitedAnswers(RankActivity one, Activity.Actor actor) {
    return actor.state() == State.BLOCKED ? Optional.empty() : optionalNames(waits.awaitedBy(one));
  }

  private String text(RankActivity one) {
    int count = one.ranks().size();
    String who = stacks.world() + "[" + one.ranks() + "]";
    Activity activity = one.activity();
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
    return count + (count == 1 ? " rank   " : " ranks  ") + who + doing(one);
  }

  /** Returns what ranks are doing, as text that follows their name. */
  private String doing(RankActivity one) {
    if (one.activity() instanceof Activity.Actor actor) {
      return "." + actor.name() + ": " + text(one, actor);
    }
    if (one.activity() instanceof Activity.Program program) {
      String line = program.lastLine().isEmpty() ? "" : "\n    last output: " + program.lastLine();
      return ": " + program.command() + " " + program.doing() + line;
    }
    return ": " + ((Activity.Other) one.activity()).what();
  }

  /** What few ranks of a world are doing that may hold up the others, in one line. */
  record Outlier(WorldId world, RankSet ranks, boolean isActor, String text) {
    @Override
    public String toString() {
      return "%s[%s]%s%s".formatted(world, ranks, isActor ? "." : ": ", text);
    }

    Json json() {
      return new Json().with("ranks", ranks.toString()).with("text", text);
    }
  }

  static List<Outlier> outliers(WorldStacks stacks) {
    StacksReport report = new StacksReport(stacks, false);
    return StackAnalysis.outliers(stacks).stream().map(one -> report.outlier(one)).toList();
  }

  private Outlier outlier(RankActivity one) {
    boolean isActor = one.activity() instanceof Activity.Actor;
    return new Outlier(stacks.world(), one.ranks(), isActor, line(one));
  }

  private String line(RankActivity one) {
    String doing = doing(one).replaceFirst("^[.:] ?", "").lines().findFirst().orElse("");
    return one.activity() instanceof Activity.Actor actor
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

  private String text(RankActivity one, Activity.Actor actor) {
    String time = time(one);
    String message = actor.message();
    boolean isIdle = actor.state() == State.IDLE || actor.state() == State.WORKING;
    List<String> parts = new ArrayList<>();
    if (!isIdle) {
      String what = message.isEmpty() ? " in its start" : " with " + message;
      parts.add(doing(actor.state()) + " for " + time + what);
    }
    actor
        .unanswered()
        .ifPresent(
            question -> parts.add("has not answered " + question + (isIdle ? " for " + time : "")));
    if (isIdle) {
      String last = message.isEmpty() ? "" : ", last message " + message;
      boolean hasTime = actor.unanswered().isEmpty() && actor.state() == State.IDLE;
      parts.add(doing(actor.state()) + last + (hasTime ? " " + time + " ago" : ""));
    }
    if (one.hasLongQueue()) {
      parts.add(range(one.fewestMessages(), one.mostMessages()) + " messages wait in its mailbox");
    } else if (actor.state() == State.IDLE && one.fewestMessages() > 0) {
      parts.add("its messages wait for a thread");
    }
    return String.join(", ", parts)
        + waiting(actor.waitsFor(), actor.blocksOthers())
        + answers(one, actor)
        + frames(actor.frames());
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

  private static String time(RankActivity one) {
    String longest = time(one.longest());
    String shortest = time(one.shortest());
    return shortest.equals(longest) ? longest : shortest + " to " + longest;
  }

  private static String time(Duration time) {
    return time.toMinutes() < 2 ? time.toSeconds() + " s" : Words.time(time);
  }

  private static String range(int from, int to) {
    return from == to ? Integer.toString(to) : from + " to " + to;
  }

  private List<String> questions() {
    List<AskProgress> missing =
        stacks.asks().stream().filter(question -> !question.missing().isEmpty()).toList();
    return missing.stream()
        .skip(full ? 0 : Math.max(0, missing.size() - QUESTIONS))
        .map(this::text)
        .toList();
  }

  private String text(AskProgress question) {
    RankSet missing = question.missing();
    return "%s to %s, asked %s ago%s%s: %s of %s have answered, missing %s[%s]"
        .formatted(
            question.message(),
            question.actor(),
            time(question.age()),
            question.caller().map(caller -> " by " + name(caller)).orElse(""),
            question.isOpen() ? "" : ", timed out",
            question.asked() - missing.size(),
            question.asked(),
            stacks.world(),
            missing);
  }

  private String text(StackAnalysis.SlowestRank slow) {
    return "slowest: %s[%s].%s was the last to answer %s of %s questions, after %s (half of the others: %s)"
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

  private Json json(RankActivity one) {
    Json json =
        new Json()
            .with("ranks", one.ranks().toString())
            .with("count", one.ranks().size())
            .with("kind", Words.constant(one.activity()));
    if (one.activity() instanceof Activity.Actor actor) {
      json.with("actor", actor.name())
          .with("state", actor.state())
          .with("message", actor.message())
          .with("unanswered", actor.unanswered())
          .with("waitsForAnswerOf", awaitedAnswers(one, actor))
          .with("holdsUp", optionalNames(waits.heldUpBy(one)))
          .with("waitsFor", actor.waitsFor())
          .with("blocksOthers", actor.blocksOthers())
          .with("frames", actor.frames())
          .with("shortestMs", one.shortest().toMillis())
          .with("longestMs", one.longest().toMillis())
          .with("fewestMessages", one.fewestMessages())
          .with("mostMessages", one.mostMessages());
    } else if (one.activity() instanceof Activity.UserThread thread) {
      json.with("thread", thread.name())
          .with("state", thread.state())
          .with("waitsFor", thread.waitsFor())
          .with("blocksOthers", thread.blocksOthers())
          .with("frames", thread.frames());
    } else if (one.activity() instanceof Activity.Program program) {
      json.with("command", program.command())
          .with("doing", program.doing())
          .with("lastLine", program.lastLine());
    } else if (one.activity() instanceof Activity.Other other) {
      json.with("doing", other.what()).with("isOdd", other.needsAttention());
    }
    return json;
  }

  private static Json json(AskProgress question) {
    return new Json()
        .with("actor", question.actor())
        .with("message", question.message())
        .with("open", question.isOpen())
        .with("ageMs", question.age().toMillis())
        .with("asked", question.asked())
        .with("missing", question.missing().toString())
        .with("slowestRank", question.slowest() < 0 ? Optional.empty() : question.slowest())
        .with("slowestMs", question.slowestTime().toMillis())
        .with("medianMs", question.medianTime().toMillis());
  }

  static Json json(StackAnalysis.SlowestRank slow) {
    return new Json()
        .with("rank", slow.rank())
        .with("actor", slow.actor())
        .with("times", slow.times())
        .with("questions", slow.of())
        .with("ms", slow.time().toMillis())
        .with("othersMs", slow.othersTime().toMillis());
  }
}
