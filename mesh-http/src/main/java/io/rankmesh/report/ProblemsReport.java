package io.rankmesh.report;

import io.rankmesh.admin.FailureGroup;
import io.rankmesh.admin.Problem;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The report of the failures of a world: what failed first, and what followed from it. */
public final class ProblemsReport {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT);
  private static final DateTimeFormatter DEADLINE =
      DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);
  private static final double MILLIS = 1000;

  private ProblemsReport() {}

  /** Returns the report of a world, with times in the time zone of this machine. */
  public static Report of(WorldSnapshot world) {
    return of(world, ZoneId.systemDefault());
  }

  static Report of(WorldSnapshot world, ZoneId zone) {
    WorldProblems problems = world.problems();
    if (problems.isEmpty()) {
      return new Report("world " + world.world() + " has no problems", json(world));
    }
    boolean hasRecovered = world.status().isUp();
    String text = text(problems, world.shape(), zone, hasRecovered ? "RECOVERED FROM" : "");
    String outlook = hasRecovered ? "" : outlook(world, zone);
    return new Report(outlook.isEmpty() ? text : text + "\n  " + outlook, json(world));
  }

  /** Returns the report of failures that a client has observed, with local times. */
  public static String text(WorldProblems problems, Shape shape) {
    return text(problems, shape, ZoneId.systemDefault(), "");
  }

  private static String text(WorldProblems problems, Shape shape, ZoneId zone, String heading) {
    List<String> lines = new ArrayList<>();
    for (Problem problem : problems.problems()) {
      String title = lines.isEmpty() ? "FIRST FAILURE" : "ANOTHER FAILURE";
      lines.add(head(heading.isEmpty() ? title : heading, problem.first(), shape, zone));
      lines.add("  " + problem.cause().cause());
      if (!problem.first().output().isEmpty()) {
        lines.add("  last output:");
        problem.first().output().forEach(line -> lines.add("    " + line));
      }
      lines.addAll(others(problem));
    }
    if (problems.omitted() > 0) {
      lines.add("and " + problems.omitted() + " more failed ranks");
    }
    return Words.printable(String.join("\n", lines));
  }

  private static String head(String title, RankFailure failure, Shape shape, ZoneId zone) {
    if (failure.lostHost().isPresent()) {
      return title + "  " + TIME.format(failure.at().atZone(zone));
    }
    String name = failure.actor().map(Object::toString).orElse(failure.proc().toString());
    String place = Words.address(failure.node());
    return "%s  %s  %s%s%s%s"
        .formatted(
            title,
            TIME.format(failure.at().atZone(zone)),
            name,
            point(failure, shape).map(at -> " (" + at + ")").orElse(""),
            place.isEmpty() ? "" : " on " + place,
            failure.pid() == 0 ? "" : ", pid " + failure.pid());
  }

  private static Optional<String> point(RankFailure failure, Shape shape) {
    return shape.isKnown() && shape.contains(failure.proc().rank())
        ? Optional.of(shape.point(failure.rank()).toString())
        : Optional.empty();
  }

  /** Returns a line for each group of other ranks, preceded by their total. */
  private static List<String> others(Problem problem) {
    if (problem.more() == 0) {
      return List.of();
    }
    List<String> lines = new ArrayList<>();
    String time = time(problem.lasted());
    String ranks = problem.more() == 1 ? "rank" : "ranks";
    lines.add("  then %s more %s within %s:".formatted(problem.more(), ranks, time));
    FailureGroup cause = problem.cause();
    int first = cause.first().rank();
    RankSet same = RankSet.of(cause.ranks().stream().filter(rank -> rank != first));
    if (!same.isEmpty() && cause.first().lostHost().isEmpty()) {
      lines.add("    " + same.size() + " × same cause" + ranks(cause, same));
    }
    for (FailureGroup group : problem.followed()) {
      lines.add(
          "    "
              + group.ranks().size()
              + " × "
              + group.first().cause()
              + ranks(group, group.ranks()));
    }
    return lines;
  }

  private static String time(Duration time) {
    if (time.toSeconds() == 0) {
      return time.toMillis() + " ms";
    }
    return time.toMinutes() == 0
        ? String.format(Locale.ROOT, "%.1f s", time.toMillis() / MILLIS)
        : Words.time(time);
  }

  private static String ranks(FailureGroup group, RankSet ranks) {
    return " (%s[%s])".formatted(group.first().proc().world(), ranks);
  }

  /** Returns the restarts and how long the world is kept. */
  private static String outlook(WorldSnapshot world, ZoneId zone) {
    List<String> parts = new ArrayList<>();
    world
        .problems()
        .restarts()
        .map(
            r ->
                "%s of %s restarts used in %s".formatted(r.used(), r.max(), Words.time(r.window())))
        .ifPresent(parts::add);
    RankSet unplaced = withoutHost(world);
    if (!unplaced.isEmpty()) {
      parts.add("waiting for a host: %s[%s]".formatted(world.world(), unplaced));
    }
    world
        .problems()
        .keptUntil()
        .map(until -> DEADLINE.format(until.atZone(zone)))
        .map(
            until ->
                world.status().isOver()
                    ? "the result is kept until " + until
                    : "the world will be evicted at " + until + " unless it recovers")
        .ifPresent(parts::add);
    return String.join("; ", parts);
  }

  /** Returns the lost ranks whose host is gone, and that will restart on another host. */
  private static RankSet withoutHost(WorldSnapshot world) {
    WorldProblems problems = world.problems();
    boolean isRestarting =
        problems
            .restarts()
            .filter(restarts -> restarts.used() < restarts.max() || problems.keptUntil().isEmpty())
            .isPresent();
    if (!isRestarting || world.status().isOver()) {
      return RankSet.none();
    }
    return RankSet.of(
        world.procs().stream()
            .filter(proc -> RankState.of(proc) == RankState.LOST)
            .map(proc -> proc.proc().rank().value())
            .filter(rank -> world.hosts().stream().noneMatch(host -> host.ranks().contains(rank)))
            .toList());
  }

  static Json json(WorldSnapshot world) {
    WorldProblems problems = world.problems();
    return new Json()
        .with("causes", problems.problems().stream().map(p -> json(p, world.shape())).toList())
        .with("omitted", problems.omitted())
        .with(
            "restarts",
            problems
                .restarts()
                .map(
                    restarts ->
                        new Json()
                            .with("used", restarts.used())
                            .with("max", restarts.max())
                            .with("windowMs", restarts.window().toMillis())))
        .with("withoutHost", withoutHost(world).toString())
        .with("keptUntil", problems.keptUntil().map(Instant::toString));
  }

  private static Json json(Problem problem, Shape shape) {
    return json(problem.cause(), shape)
        .with("followed", problem.followed().stream().map(group -> json(group, shape)).toList());
  }

  private static Json json(FailureGroup group, Shape shape) {
    RankFailure first = group.first();
    return new Json()
        .with("proc", first.proc())
        .with("rank", first.rank())
        .with("point", point(first, shape))
        .with("actor", first.actor())
        .with("at", first.at().toString())
        .with("cause", group.cause())
        .with("lostHost", first.lostHost())
        .with("exitCode", first.exitCode())
        .with("error", first.thrown().map(StackTrace::error))
        .with("frame", first.thrown().flatMap(StackTrace::frame))
        .with("output", first.output())
        .with("node", first.node())
        .with("pid", first.pid())
        .with("count", group.ranks().size())
        .with("ranks", group.ranks().toString())
        .with("last", group.last().toString());
  }
}
