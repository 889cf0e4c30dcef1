package io.rankmesh.report;

import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.FinishedWorld.Outcome;
import io.rankmesh.admin.WorldSnapshot;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Reports of worlds that no longer exist. */
final class FinishedReport {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);

  /** Number of finished worlds that the text of a report lists. */
  private static final int MAX_LISTED = 10;

  private FinishedReport() {}

  /** Returns the report of one world in full: outcome, causes, exits, hosts and ranks. */
  static Report of(FinishedWorld world, Instant now) {
    String status =
        "has finished: %s at %s, %s ago, after %s\nid %s"
            .formatted(
                world.outcome(),
                TIME.format(world.finishedAt().atZone(ZoneId.systemDefault())),
                age(world, now),
                duration(world),
                world.id());
    String summary =
        Words.blocks(List.of(WorldReport.problems(world.last()), causes(world), exits(world)));
    return new Report(
        WorldReport.text(world.last(), status, summary),
        with(WorldReport.json(world.last()), world));
  }

  /** Returns the causes that are not already listed as rank failures. */
  private static String causes(FinishedWorld world) {
    WorldSnapshot last = world.last();
    List<String> shown = last.status().isUp() ? List.of() : last.problems().lines();
    boolean isRankFailure = !shown.isEmpty() && world.outcome() == Outcome.FAILED;
    return world.causes().stream()
        .filter(cause -> !isRankFailure && !shown.contains(cause))
        .map(cause -> "CAUSE  " + Words.printable(cause))
        .collect(Collectors.joining("\n"));
  }

  private static String exits(FinishedWorld world) {
    return world.exits().stream()
        .map(exit -> "%s[%s] %s".formatted(world.world(), exit.ranks(), exit.text()))
        .map(Words::printable)
        .collect(Collectors.joining("\n"));
  }

  /** Returns a table of other worlds of the same name; empty if there are none. */
  static String others(List<FinishedWorld> worlds, Instant now) {
    List<FinishedWorld> newest = worlds.stream().limit(MAX_LISTED).toList();
    return worlds.isEmpty()
        ? ""
        : "finished worlds of this name, for --id:\n" + table(newest, "ID", FinishedWorld::id, now);
  }

  /**
   * Returns a table of as many worlds as fit, with failed worlds first.
   *
   * @param worlds newest first
   * @param rows maximum number of lines; the result is empty if no world fits
   */
  static List<String> lines(List<FinishedWorld> worlds, int rows, Instant now) {
    int free = Math.min(rows - 1, MAX_LISTED);
    int shown = worlds.size() <= free ? worlds.size() : free - 1;
    if (shown < 1) {
      return List.of();
    }
    List<FinishedWorld> first =
        worlds.stream()
            .sorted(Comparator.comparing(world -> !world.hasFailed()))
            .limit(shown)
            .toList();
    List<String> lines =
        new ArrayList<>(table(first, "FINISHED", FinishedWorld::world, now).lines().toList());
    if (shown < worlds.size()) {
      lines.add("and " + Words.count(worlds.size() - shown, "more finished world"));
    }
    return lines;
  }

  private static String table(
      List<FinishedWorld> worlds, String title, Function<FinishedWorld, ?> name, Instant now) {
    Table table = new Table(title, "OUTCOME", "AGO", "RAN", "RANKS", "CAUSE");
    for (FinishedWorld world : worlds) {
      table.row(
          name.apply(world),
          world.outcome(),
          age(world, now),
          duration(world),
          WorldReport.sizeText(world.last()),
          world.causes().stream().findFirst().map(Words::firstLine).orElse("-"));
    }
    return table.text();
  }

  private static String age(FinishedWorld world, Instant now) {
    return between(world.finishedAt(), now);
  }

  private static String duration(FinishedWorld world) {
    return between(world.createdAt(), world.finishedAt());
  }

  /** The times may come from different clocks. */
  private static String between(Instant from, Instant to) {
    return Words.time(to.isBefore(from) ? Duration.ZERO : Duration.between(from, to));
  }

  /** Returns the entry of a world in an overview. */
  static Json entry(FinishedWorld world, UsageReport usage, Instant now) {
    Json json = with(OverviewReport.entry(world.last(), usage, now), world);
    json.with("healthy", !world.hasFailed()).with("headline", world.outcome());
    return world.last().procs().isEmpty() ? json.with("ranks", ranks(world)) : json;
  }

  /** Returns the number of ranks in each state. A summary has no procs, only their exits. */
  private static Json ranks(FinishedWorld world) {
    Map<RankState, Integer> counts = new EnumMap<>(RankState.class);
    world
        .exits()
        .forEach(e -> counts.merge(RankState.of(e.health()), e.ranks().size(), Integer::sum));
    world.last().pending().forEach(p -> counts.merge(RankState.PENDING, p.count(), Integer::sum));
    Json json = new Json();
    counts.forEach((state, count) -> json.with(state.name(), count));
    return json;
  }

  /** Adds the outcome, causes and exits to the JSON of the last state. */
  private static Json with(Json json, FinishedWorld world) {
    return json.with("status", world.outcome())
        .with("id", world.id())
        .with("outcome", world.outcome())
        .with("causes", world.causes())
        .with("createdAt", world.createdAt().toString())
        .with("finishedAt", world.finishedAt().toString())
        .with(
            "exits",
            world.exits().stream()
                .map(e -> new Json().with("ranks", e.ranks().toString()).with("text", e.text()))
                .toList());
  }
}
