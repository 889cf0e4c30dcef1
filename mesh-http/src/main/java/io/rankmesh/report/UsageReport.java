package io.rankmesh.report;

import io.rankmesh.admin.Measure;
import io.rankmesh.admin.Usage;
import io.rankmesh.admin.UsageOutlier;
import io.rankmesh.admin.WorldUsage;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The resources that the ranks of a world use, according to their latest samples. Immutable. */
public final class UsageReport {
  /** Explains the mark on the values of local procs. */
  static final String SHARED_NOTE = "* of the host's JVM, which its local procs share";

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
                    + mark(isShared(measure)))
        .collect(Collectors.joining(", "));
  }

  private boolean isShared(Measure measure) {
    return usage.ranks().stream()
        .anyMatch(sample -> sample.isShared() && sample.values().containsKey(measure));
  }

  private static String mark(boolean isShared) {
    return isShared ? "*" : "";
  }

  /** Returns the aggregates by measure. */
  Json json() {
    Json json = new Json();
    aggregates.forEach((measure, all) -> json.with(Measures.key(measure), all.json(measure)));
    return json;
  }

  // The top ranks

  /**
   * Returns a table of the top ranks. Local procs that share a JVM also share a row.
   *
   * @param order the highest values come first, but the shortest waits: those ranks are the slowest
   * @param maxLines includes the header and the notes
   * @return empty without samples, or if no row fits
   */
  public List<String> table(Measure order, int maxLines) {
    boolean hasShared = usage.ranks().stream().anyMatch(Usage::isShared);
    int free = maxLines - (hasShared ? 2 : 1);
    int rows = usage.ranks().size() <= free ? usage.ranks().size() : free - 1;
    if (rows <= 0) {
      return List.of();
    }
    Table table =
        new Table(
            Stream.concat(Stream.of("RANK"), measures().stream().map(Measure::name))
                .toArray(String[]::new));
    top(order, rows).forEach(sample -> table.row(cells(sample)));
    List<String> lines = new ArrayList<>(table.text().lines().toList());
    if (rows < usage.ranks().size()) {
      lines.add("and " + (usage.ranks().size() - rows) + " more, by " + Measures.key(order));
    }
    if (hasShared) {
      lines.add(SHARED_NOTE);
    }
    return lines;
  }

  private List<Usage> top(Measure order, int count) {
    double sign = order == Measure.WAIT ? 1 : -1;
    return usage.ranks().stream()
        .sorted(
            Comparator.comparingDouble(
                sample -> sign * sample.values().getOrDefault(order, Double.NaN))) // NaN is last
        .limit(count)
        .toList();
  }

  private Object[] cells(Usage sample) {
    RankUsage values = new RankUsage(List.of(sample));
    return Stream.<Object>concat(
            Stream.of(usage.world() + "[" + sample.ranks() + "]"),
            measures().stream().map(values::cell))
        .toArray();
  }

  /** Returns the first rows of the {@link #table}. */
  List<Json> topRanks(Measure order, int count) {
    return top(order, count).stream()
        .map(
            sample ->
                new Json()
                    .with("ranks", sample.ranks().toString())
                    .with("usage", new RankUsage(List.of(sample)).json()))
        .toList();
  }

  // Single ranks

  /** The values of one rank: its own, and those of the JVM that it shares. */
  record RankUsage(List<Usage> samples) {
    static final RankUsage UNKNOWN = new RankUsage(List.of());

    private Optional<Usage> sample(Measure measure) {
      return samples.stream().filter(sample -> sample.values().containsKey(measure)).findFirst();
    }

    boolean isShared(Measure measure) {
      return sample(measure).filter(Usage::isShared).isPresent();
    }

    Table.Quantity cell(Measure measure) {
      return new Table.Quantity(
          sample(measure)
              .map(one -> Measures.text(measure, one.values().get(measure)) + mark(one.isShared()))
              .orElse("-"));
    }

    Json json() {
      Json json = new Json();
      for (Measure measure : Measure.values()) {
        json.with(
            Measures.key(measure),
            sample(measure).map(one -> Measures.rounded(measure, one.values().get(measure))));
      }
      return json.with(
          "shared", Stream.of(Measure.values()).filter(this::isShared).map(Measures::key).toList());
    }
  }

  /** Returns the values of the ranks that have samples. */
  Map<Integer, RankUsage> byRank() {
    Map<Integer, RankUsage> ranks = new HashMap<>();
    for (Usage sample : usage.ranks()) {
      RankUsage values = new RankUsage(List.of(sample));
      sample.ranks().stream().forEach(rank -> ranks.merge(rank, values, UsageReport::both));
    }
    return ranks;
  }

  private static RankUsage both(RankUsage first, RankUsage second) {
    return new RankUsage(
        Stream.concat(first.samples().stream(), second.samples().stream()).toList());
  }

  // All ranks

  /**
   * Returns the values of all ranks, as one array for each measure.
   *
   * @param size the number of ranks of the world, and the length of the arrays
   * @param isWanted the other ranks have no values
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
