package io.rankmesh.report;

import io.rankmesh.admin.Measure;
import io.rankmesh.admin.Usage;
import io.rankmesh.admin.UsageOutlier;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldUsage;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The resources that the ranks of a world use, according to their latest samples. Immutable. */
public final class UsageReport {
  /** Number of characters after which a list of ranks is cut short in a table. */
  private static final int MAX_RANKS_TEXT = 12;

  private final WorldUsage usage;
  private final Map<Measure, Aggregate> aggregates;

  public UsageReport(WorldUsage usage) {
    this.usage = usage;
    this.aggregates = Aggregate.of(usage);
  }

  /** Returns the report of a world without samples. */
  public static UsageReport unknown(WorldId world) {
    return new UsageReport(new WorldUsage(world, Instant.EPOCH, List.of(), List.of()));
  }

  /** Returns the usage without the last samples of ranks that have ended. Keeps the outliers. */
  public static WorldUsage current(WorldUsage usage, WorldSnapshot world) {
    Set<Integer> ended =
        world.procs().stream()
            .filter(proc -> RankState.of(proc.health()).hasEnded())
            .map(proc -> proc.proc().rank().value())
            .collect(Collectors.toSet());
    if (ended.isEmpty()) {
      return usage;
    }
    List<Usage> running = new ArrayList<>();
    for (Usage sample : usage.ranks()) {
      RankSet ranks = RankSet.of(sample.ranks().stream().filter(rank -> !ended.contains(rank)));
      if (!ranks.isEmpty()) {
        running.add(new Usage(ranks, sample.isShared(), sample.values()));
      }
    }
    return new WorldUsage(usage.world(), usage.at(), running, usage.outliers());
  }

  UsageReport current(WorldSnapshot world) {
    WorldUsage current = current(usage, world);
    return current.equals(usage) ? this : new UsageReport(current);
  }

  List<UsageOutlier> outliers() {
    return usage.outliers();
  }

  /** Returns the measures that have samples, in the order of the table's columns. */
  public List<Measure> measures() {
    return List.copyOf(aggregates.keySet());
  }

  /** Returns text such as {@code CPU 380%, memory 1.2 GiB}; empty without samples. */
  String totals() {
    return Stream.of(Measure.CPU, Measure.MEMORY)
        .filter(aggregates::containsKey)
        .map(
            measure ->
                (measure == Measure.CPU ? "CPU " : "memory ")
                    + Measures.text(measure, aggregates.get(measure).total())
                    + RankUsage.mark(isShared(measure)))
        .collect(Collectors.joining(", "));
  }

  private boolean isShared(Measure measure) {
    return usage.ranks().stream()
        .anyMatch(sample -> sample.isShared() && sample.values().containsKey(measure));
  }

  /** Returns the aggregates by measure. */
  Json json() {
    Json json = new Json();
    aggregates.forEach((measure, all) -> json.with(Measures.key(measure), all.json(measure)));
    return json;
  }

  /** Returns the values of the ranks that have samples, in rank order. */
  Map<Integer, RankUsage> byRank() {
    Map<Integer, RankUsage> ranks = new TreeMap<>();
    for (Usage sample : usage.ranks()) {
      RankUsage values = RankUsage.of(sample);
      sample.ranks().stream().forEach(rank -> ranks.merge(rank, values, RankUsage::and));
    }
    return ranks;
  }

  // The top ranks

  /** Ranks with equal values, such as the idle local procs of a host. */
  private record Row(RankSet ranks, RankUsage values) {}

  private List<Row> rows(Measure order) {
    Map<RankUsage, List<Integer>> equal = new LinkedHashMap<>();
    byRank()
        .forEach(
            (rank, values) -> equal.computeIfAbsent(values, any -> new ArrayList<>()).add(rank));
    double sign = order == Measure.WAIT ? 1 : -1;
    return equal.entrySet().stream()
        .map(same -> new Row(RankSet.of(same.getValue()), same.getKey()))
        .sorted(
            Comparator.comparingDouble(
                row -> sign * row.values().value(order).orElse(Double.NaN))) // NaN is last
        .toList();
  }

  /**
   * Returns a table of the top ranks. Ranks with equal values share a row.
   *
   * @param order the measure to sort by: descending, except for WAIT, where the slowest ranks have
   *     the lowest values
   * @param maxLines includes the header and the last line, which counts the omitted ranks
   * @return empty without samples, or if no row fits
   */
  public List<String> table(Measure order, int maxLines) {
    List<Row> rows = rows(order);
    int shown = Math.min(rows.size(), maxLines - 2);
    if (shown <= 0) {
      return List.of();
    }
    Table table =
        new Table(
            Stream.concat(Stream.of("RANK"), measures().stream().map(Measure::name))
                .toArray(String[]::new));
    rows.subList(0, shown).forEach(row -> table.row(cells(row)));
    int others = rows.stream().skip(shown).mapToInt(row -> row.ranks().size()).sum();
    String note =
        (others == 0 ? "" : "and " + Words.count(others, "more rank") + ", ")
            + ("sorted by " + Measures.key(order))
            + (usage.ranks().stream().anyMatch(Usage::isShared) ? "; " + RankUsage.NOTE : "");
    return Stream.concat(table.text().lines(), Stream.of(note)).toList();
  }

  private Object[] cells(Row row) {
    String ranks = row.ranks().toString();
    int cut = ranks.indexOf(", ", MAX_RANKS_TEXT);
    String name = usage.world() + "[" + (cut < 0 ? ranks : ranks.substring(0, cut) + ", ...") + "]";
    return Stream.<Object>concat(Stream.of(name), measures().stream().map(row.values()::cell))
        .toArray();
  }

  /** Returns the first rows of the {@link #table}. */
  List<Json> topRanks(Measure order, int count) {
    return rows(order).stream()
        .limit(count)
        .map(
            row ->
                new Json().with("ranks", row.ranks().toString()).with("usage", row.values().json()))
        .toList();
  }

  // All ranks

  /**
   * Returns the values of all ranks, as one array for each measure.
   *
   * @param size the number of ranks of the world, and the length of the arrays
   * @param isWanted selects the ranks that get values
   */
  public Report ranks(int size, IntPredicate isWanted) {
    IntPredicate isShown = rank -> rank < size && isWanted.test(rank);
    Json measures = new Json();
    measures()
        .forEach(measure -> measures.with(Measures.key(measure), values(measure, size, isShown)));
    RankSet shared =
        RankSet.of(
            usage.ranks().stream()
                .filter(Usage::isShared)
                .flatMapToInt(sample -> sample.ranks().stream())
                .filter(isShown));
    List<Json> outliers =
        Outlier.merge(usage.world(), usage.outliers(), List.of()).stream()
            .filter(outlier -> outlier.ranks().stream().anyMatch(isShown))
            .map(Outlier::json)
            .toList();
    return new Report(
        totals(),
        new Json()
            .with("world", usage.world())
            .with("at", usage.ranks().isEmpty() ? Optional.empty() : usage.at().toString())
            .with("measures", measures)
            .with("shared", shared.toString())
            .with("outliers", outliers));
  }

  private List<Optional<Number>> values(Measure measure, int size, IntPredicate isShown) {
    List<Optional<Number>> values = new ArrayList<>(Collections.nCopies(size, Optional.empty()));
    for (Usage sample : usage.ranks()) {
      Optional<Number> value =
          Optional.ofNullable(sample.values().get(measure)).map(v -> Measures.rounded(measure, v));
      if (value.isPresent()) {
        sample.ranks().stream().filter(isShown).forEach(rank -> values.set(rank, value));
      }
    }
    return values;
  }
}
