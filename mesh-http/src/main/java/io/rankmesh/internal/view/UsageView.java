package io.rankmesh.internal.view;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.diagnostics.WorldUsage;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.diagnostics.WorldUsage.Usage;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The resources that the ranks of a world use, according to their latest samples.
 *
 * @param aggregates for each measure that has samples
 * @param rows all ranks that have samples, in rank order
 */
public record UsageView(
    @JsonProperty("usage") Map<Measure, Aggregate> aggregates,
    List<Row> topRanks,
    List<Outlier> outliers,
    @JsonIgnore List<Row> rows) {

  /** Ranks with equal values, such as the idle local procs of a host. */
  public record Row(RankSet ranks, RankUsage usage) {}

  static UsageView of(WorldUsage usage, Measure order, int topRanks, List<Outlier> outliers) {
    Map<RankUsage, List<Integer>> equal = new LinkedHashMap<>();
    RankUsage.byRank(usage)
        .forEach(
            (rank, values) -> equal.computeIfAbsent(values, any -> new ArrayList<>()).add(rank));
    List<Row> rows =
        equal.entrySet().stream()
            .map(same -> new Row(RankSet.of(same.getValue()), same.getKey()))
            .toList();
    return new UsageView(
        Aggregate.of(usage),
        rows.stream().sorted(by(order)).limit(topRanks).toList(),
        outliers,
        rows);
  }

  /** Sorts in descending order, except for WAIT, where the slowest ranks have the lowest values. */
  static Comparator<Row> by(Measure order) {
    double sign = order == Measure.WAIT ? 1 : -1;
    return Comparator.comparingDouble(
        row -> sign * row.usage().value(order).orElse(Double.NaN)); // NaN is last
  }

  /** Returns the measures that have samples, in the order of the table's columns. */
  public List<Measure> measures() {
    return List.copyOf(aggregates.keySet());
  }

  boolean isShared(Measure measure) {
    return rows.stream().anyMatch(row -> row.usage().shared().contains(measure));
  }

  static WorldUsage noSamples(WorldId world) {
    return new WorldUsage(world, Instant.EPOCH, List.of(), List.of());
  }

  /** Returns the usage without the last samples of ranks that have ended. Keeps the outliers. */
  public static WorldUsage running(WorldUsage usage, WorldSnapshot world) {
    Set<Integer> ended =
        world.procs().stream()
            .filter(proc -> RankCondition.of(proc.health()).hasEnded())
            .map(proc -> proc.proc().rank().value())
            .collect(Collectors.toSet());
    List<Usage> running = new ArrayList<>();
    for (Usage sample : usage.ranks()) {
      RankSet ranks = RankSet.of(sample.ranks().stream().filter(rank -> !ended.contains(rank)));
      if (!ranks.isEmpty()) {
        running.add(new Usage(ranks, sample.isShared(), sample.values()));
      }
    }
    return new WorldUsage(usage.world(), usage.at(), running, usage.outliers());
  }
}
