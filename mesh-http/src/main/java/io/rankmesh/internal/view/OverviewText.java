package io.rankmesh.internal.view;

import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.topology.RankSet;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Renders the overview. For each world: its failures first, then hosts with ranks that are not
 * alive, then ranks that may hold up the others. Healthy ranks are only counted.
 */
public final class OverviewText {
  /** Maximum number of hosts with lost ranks, or of pending rank ranges, for a world. */
  private static final int MAX_HOSTS = 8;

  private static final int MAX_FINISHED = 10;

  /** Number of lines about the failure from which a live world has recovered. */
  private static final int RECOVERED_LINES = 2;

  private OverviewText() {}

  /** Renders the whole overview, with the top ranks by this measure. */
  public static String of(Overview overview, Measure order) {
    List<String> blocks = new ArrayList<>();
    for (WorldOverview world : overview.worlds()) {
      blocks.add(String.join("\n", lines(world, overview.at())));
      blocks.add(String.join("\n", topRanks(world, order, WorldOverview.TOP_RANKS + 2)));
    }
    blocks.add(String.join("\n", finished(overview, Integer.MAX_VALUE)));
    blocks.add(summary(overview));
    blocks.add(
        Words.lines(
            overview.drainingHosts().stream().map(node -> "DRAINING  " + Words.address(node))));
    return Words.blocks(blocks);
  }

  /** Renders the number of hosts, whether there are worlds, and what is missing, in one line. */
  public static String summary(Overview overview) {
    String none =
        overview.finished().isEmpty() ? "there are no worlds; " : "all worlds have finished; ";
    Overview.HostCounts hosts = overview.hosts();
    return (overview.worlds().isEmpty() ? none : "")
        + Words.count(hosts.count(), "host")
        + (hosts.idle() == 0 ? "" : ", " + hosts.idle() + " idle")
        + (hosts.draining() == 0 ? "" : ", " + hosts.draining() + " draining")
        + overview.notes().stream().map("; "::concat).collect(Collectors.joining());
  }

  /** Renders the status of a world, then what needs attention, the most important first. */
  public static List<String> lines(WorldOverview overview, Instant now) {
    WorldSummary world = overview.world();
    String since = Words.after(" for ", world.since().map(time -> Words.between(time, now)));
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s  %s%s  %s  %s"
            .formatted(
                world.name(),
                overview.headline(),
                since,
                rankCounts(world),
                UsageText.totals(overview.usage()))
            .strip());
    ProblemsText.LOCAL
        .of(world)
        .lines()
        .limit(world.lastStatus().isUp() ? RECOVERED_LINES : Long.MAX_VALUE)
        .forEach(lines::add);
    world.pending().stream()
        .limit(MAX_HOSTS)
        .map(ranks ->
            "STARTING  " + TextRenderer.range(ranks) + ": " + Words.firstLine(ranks.activity()))
        .forEach(lines::add);
    lines.addAll(hosts(world.hosts()));
    overview
        .usage()
        .outliers()
        .forEach(outlier -> lines.add(UsageText.outlier(world.name(), outlier)));
    overview.slowest().ifPresent(slowest -> lines.add(StacksText.slowest(world.name(), slowest)));
    return lines.stream().map(Words::printable).toList();
  }

  /** Returns the number of ranks in each state, such as {@code 997 of 1000 ranks alive, 3 lost}. */
  private static String rankCounts(WorldSummary world) {
    RankCondition normal =
        world.lastStatus() instanceof WorldStatus.Completed
            ? RankCondition.COMPLETED
            : RankCondition.ALIVE;
    String others =
        world.ranks().entrySet().stream()
            .filter(entry -> entry.getKey() != normal)
            .map(entry -> ", " + entry.getValue() + " " + entry.getKey().word())
            .collect(Collectors.joining());
    return "%s of %s %s%s"
        .formatted(
            world.ranks().getOrDefault(normal, 0),
            TextRenderer.size(world, "rank"),
            normal.word(),
            others);
  }

  /** Returns a line for each of the first hosts with unhealthy ranks. */
  private static List<String> hosts(List<HostView> hosts) {
    List<HostView> unhealthy = hosts.stream().filter(host -> !host.isHealthy()).toList();
    List<String> lines = new ArrayList<>();
    unhealthy.stream()
        .limit(MAX_HOSTS)
        .map(host ->
            "HOST  "
                + Words.address(host.node())
                + (host.lost() ? " (lost): " : ": ")
                + states(host))
        .forEach(lines::add);
    if (unhealthy.size() > MAX_HOSTS) {
      lines.add(
          "and "
              + Words.count(unhealthy.size() - MAX_HOSTS, "more host")
              + " with ranks that are not alive");
    }
    int healthy = hosts.size() - unhealthy.size();
    if (!unhealthy.isEmpty() && healthy > 0) {
      lines.add(Words.count(healthy, "other host") + ": all ranks alive");
    }
    return lines;
  }

  /** Returns the ranks of each state, such as {@code 1 lost (417), 7 alive (416, 418-423)}. */
  private static String states(HostView host) {
    int[] ranks = host.ranks().stream().toArray();
    Map<RankCondition, List<Integer>> byState = new EnumMap<>(RankCondition.class);
    for (int i = 0; i < ranks.length; i++) {
      byState.computeIfAbsent(host.rankStates().get(i), state -> new ArrayList<>()).add(ranks[i]);
    }
    return byState.entrySet().stream()
        .map(same ->
            "%s %s (%s)"
                .formatted(
                    same.getValue().size(), same.getKey().word(), RankSet.of(same.getValue())))
        .collect(Collectors.joining(", "));
  }

  /** Renders a table of the top ranks in at most this many lines; empty if no row fits. */
  public static List<String> topRanks(WorldOverview world, Measure order, int maxLines) {
    return UsageText.table(world.world().name(), world.usage(), order, maxLines);
  }

  /** Renders the state of a rank in one line, with its place in the shape and its process. */
  public static String rank(WorldOverview overview, int rank) {
    WorldSummary world = overview.world();
    boolean hasPoint = world.allRanks().contains(rank) && world.shape().dimensions().size() > 1;
    String state =
        overview.procs().stream()
            .filter(proc -> proc.rank() == rank)
            .findFirst()
            .map(OverviewText::process)
            .or(() -> pending(world, rank))
            .orElse("unknown");
    return Words.printable(
        "%s[%s]%s  %s"
            .formatted(
                world.name(), rank, hasPoint ? " (" + world.shape().point(rank) + ")" : "", state));
  }

  private static String process(RankView rank) {
    return "%s on %s, pid %s%s"
        .formatted(
            rank.state().word(),
            Words.address(rank.node().orElseThrow()),
            rank.pid().orElseThrow(),
            Words.after(": ", rank.cause()));
  }

  private static Optional<String> pending(WorldSummary world, int rank) {
    return world.pending().stream()
        .filter(
            ranks -> ranks.first().rank().value() <= rank && rank <= ranks.last().rank().value())
        .findFirst()
        .map(ranks -> RankCondition.PENDING.word() + ": " + Words.firstLine(ranks.activity()));
  }

  /**
   * Renders the finished worlds in at most this many lines, failed ones first; empty if none fits.
   */
  public static List<String> finished(Overview overview, int maxLines) {
    int count = overview.finished().size();
    int free = Math.min(maxLines - 1, MAX_FINISHED);
    int shown = count <= free ? count : free - 1;
    if (shown < 1) {
      return List.of();
    }
    Stream<WorldSummary> first =
        overview.finished().stream()
            .sorted(Comparator.comparing(WorldOverview::severity))
            .limit(shown)
            .map(WorldOverview::world);
    List<String> lines =
        new ArrayList<>(
            finished(first, "FINISHED", WorldSummary::name, overview.at()).lines().toList());
    if (shown < count) {
      lines.add("and " + Words.count(count - shown, "more finished world"));
    }
    return List.copyOf(lines);
  }

  /** Renders finished worlds of the same name; empty if there are none. */
  static String namesakes(List<WorldSummary> worlds, Instant now) {
    String table =
        finished(
            worlds.stream().limit(MAX_FINISHED),
            "ID",
            world -> world.ending().orElseThrow().id(),
            now);
    return worlds.isEmpty() ? "" : "finished worlds of this name, for --id:\n" + table;
  }

  private static String finished(
      Stream<WorldSummary> worlds, String title, Function<WorldSummary, ?> name, Instant now) {
    Table table = new Table(title, "OUTCOME", "AGO", "RAN", "RANKS", "CAUSE");
    for (WorldSummary world : worlds.toList()) {
      WorldSummary.Ending ending = world.ending().orElseThrow();
      table.row(
          name.apply(world),
          ending.outcome(),
          Words.between(ending.finishedAt(), now),
          Words.between(ending.createdAt(), ending.finishedAt()),
          TextRenderer.size(world),
          ending.causes().stream().findFirst().map(Words::firstLine).orElse("-"));
    }
    return table.text();
  }
}
