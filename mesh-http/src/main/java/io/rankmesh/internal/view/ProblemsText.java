package io.rankmesh.internal.view;

import io.rankmesh.internal.settings.Durations;
import io.rankmesh.internal.view.ProblemsView.Failure;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BinaryOperator;

/** Renders the failures of a world, with times in this zone. */
record ProblemsText(ZoneId zone) {
  static final ProblemsText LOCAL = new ProblemsText(ZoneId.systemDefault());

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT);
  private static final DateTimeFormatter DEADLINE =
      DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);
  private static final double MILLIS = 1000;

  /** Returns the failures, and what will happen to the world; empty if there are none. */
  String of(WorldSummary world) {
    if (world.problems().causes().isEmpty()) {
      return world.problems().hostProblems().orElse("");
    }
    boolean hasRecovered = world.lastStatus().isUp();
    String outlook = hasRecovered ? world.problems().hostProblems().orElse("") : outlook(world);
    return of(world.problems(), hasRecovered) + (outlook.isEmpty() ? "" : "\n  " + outlook);
  }

  String of(ProblemsView problems, boolean hasRecovered) {
    List<String> lines = new ArrayList<>();
    for (Failure failure : problems.causes()) {
      String title = lines.isEmpty() ? "FIRST FAILURE" : "ANOTHER FAILURE";
      lines.add(
          (hasRecovered ? "RECOVERED FROM" : title)
              + "  "
              + TIME.format(failure.at().atZone(zone))
              + subject(failure));
      lines.add("  " + failure.cause());
      if (!failure.output().isEmpty()) {
        lines.add("  last output:");
        failure.output().forEach(line -> lines.add("    " + line));
      }
      lines.addAll(others(failure));
    }
    if (problems.omitted() > 0) {
      lines.add("and " + problems.omitted() + " more failed ranks");
    }
    return Words.lines(lines.stream());
  }

  private static String subject(Failure failure) {
    if (failure.lostHost().isPresent()) {
      return "";
    }
    String place = Words.address(failure.node());
    return "  "
        + failure.actor().map(ActorId::toString).orElse(failure.proc().toString())
        + failure.point().map(point -> " (" + point + ")").orElse("")
        + (place.isEmpty() ? "" : " on " + place)
        + (failure.pid() == 0 ? "" : ", pid " + failure.pid());
  }

  /** Returns a line for each group of other ranks, preceded by their total. */
  private static List<String> others(Failure first) {
    RankSet same =
        first.lostHost().isPresent()
            ? RankSet.none()
            : RankSet.of(first.ranks().stream().filter(rank -> rank != first.rank()));
    int more = same.size() + first.followed().stream().mapToInt(Failure::count).sum();
    if (more == 0) {
      return List.of();
    }
    Instant last =
        first.followed().stream()
            .map(Failure::last)
            .reduce(first.last(), BinaryOperator.maxBy(Instant::compareTo));
    List<String> lines = new ArrayList<>();
    lines.add(
        "  then %s within %s:"
            .formatted(Words.count(more, "more rank"), time(Duration.between(first.at(), last))));
    if (!same.isEmpty()) {
      lines.add(group(first.proc().world(), same, "same cause"));
    }
    first
        .followed()
        .forEach(later -> lines.add(group(later.proc().world(), later.ranks(), later.cause())));
    return List.copyOf(lines);
  }

  private static String group(WorldId world, RankSet ranks, String cause) {
    return "    %s × %s (%s[%s])".formatted(ranks.size(), cause, world, ranks);
  }

  private static String time(Duration time) {
    if (time.toSeconds() == 0) {
      return time.toMillis() + " ms";
    }
    return time.toMinutes() == 0
        ? String.format(Locale.ROOT, "%.1f s", time.toMillis() / MILLIS)
        : Durations.format(time);
  }

  /** Returns the restarts and how long the world is kept. */
  private String outlook(WorldSummary world) {
    ProblemsView problems = world.problems();
    List<String> parts = new ArrayList<>();
    problems
        .restarts()
        .map(restarts ->
            "%s of %s used in %s"
                .formatted(
                    restarts.used(),
                    Words.count(restarts.max(), "restart"),
                    Durations.format(Duration.ofMillis(restarts.windowMs()))))
        .ifPresent(parts::add);
    if (!problems.withoutHost().isEmpty()) {
      parts.add("waiting for a host: %s[%s]".formatted(world.name(), problems.withoutHost()));
    }
    problems.hostProblems().ifPresent(parts::add);
    String fate =
        world.lastStatus().isOver()
            ? "the result is kept until %s"
            : "the world will be evicted at %s unless it recovers";
    problems
        .keptUntil()
        .ifPresent(until -> parts.add(fate.formatted(DEADLINE.format(until.atZone(zone)))));
    return String.join("; ", parts);
  }
}
