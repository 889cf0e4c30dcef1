package io.rankmesh.report;

import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.PendingRanks;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.topology.ProcId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reports of single ranks of a world, whether they have joined or not. */
public final class RankReport {
  /** The state of a rank that has not joined. */
  public static final String PENDING = "PENDING";

  private record Row(ProcId proc, String state, Supplier<Json> json) {
    Json json(Map<Integer, RankUsage> usage) {
      RankUsage values = usage.getOrDefault(proc.rank().value(), RankUsage.UNKNOWN);
      return json.get().with("usage", values.json());
    }
  }

  private RankReport() {}

  /**
   * Returns the report of some ranks, in rank order. If there are more, {@code next} is the last of
   * these ranks, with which the next page starts.
   *
   * @param isWanted selects ranks by number
   * @param state state of the ranks, such as {@code ALIVE}; empty for all
   * @param limit maximum number of ranks
   */
  public static Report list(
      WorldSnapshot world,
      UsageReport usage,
      Predicate<Integer> isWanted,
      Optional<String> state,
      int limit) {
    List<Row> rows =
        rows(world)
            .filter(row -> isWanted.test(row.proc().rank().value()))
            .filter(row -> state.isEmpty() || state.get().equals(row.state()))
            .sorted(Comparator.comparing(row -> row.proc().rank().value()))
            .limit(limit + 1L)
            .toList();
    List<Row> page = rows.subList(0, Math.min(limit, rows.size()));
    Optional<Integer> next =
        rows.size() > limit
            ? Optional.of(page.get(limit - 1).proc().rank().value())
            : Optional.empty();
    Map<Integer, RankUsage> values = usage.byRank();
    Table table = new Table("PROC", "STATE");
    page.forEach(row -> table.row(row.proc(), row.state()));
    return new Report(
        page.isEmpty() ? "no rank matches" : table.text(),
        new Json()
            .with("world", world.world())
            .with("ranks", page.stream().map(row -> row.json(values)).toList())
            .with("next", next));
  }

  /** Returns the report of one rank; empty if the world does not have it. */
  public static Optional<Report> of(WorldSnapshot world, UsageReport usage, int rank) {
    return rows(world)
        .filter(row -> row.proc().rank().value() == rank)
        .findFirst()
        .map(row -> new Report(row.proc() + " " + row.state(), row.json(usage.byRank())));
  }

  private static Stream<Row> rows(WorldSnapshot world) {
    return Stream.concat(
        world.procs().stream().map(RankReport::row),
        world.pending().stream().flatMap(RankReport::rows));
  }

  private static Row row(ProcInfo proc) {
    return new Row(proc.proc(), Words.constant(proc.health()), () -> WorldReport.json(proc));
  }

  private static Stream<Row> rows(PendingRanks pending) {
    int first = pending.first().rank().value();
    return IntStream.range(first, first + pending.count())
        .mapToObj(pending.first().world()::proc)
        .map(proc -> new Row(proc, PENDING, () -> json(proc, pending.activity())));
  }

  /** Returns the same keys as for a joined rank. */
  private static Json json(ProcId proc, String activity) {
    return new Json()
        .with("proc", proc)
        .with("rank", proc.rank().value())
        .with("health", PENDING)
        .with("cause", activity)
        .with("stderr", List.of())
        .with("pid", Optional.empty())
        .with("node", Optional.empty())
        .with("labels", new Json());
  }
}
