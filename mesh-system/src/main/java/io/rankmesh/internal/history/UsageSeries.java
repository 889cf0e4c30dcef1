package io.rankmesh.internal.history;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.diagnostics.WorldTimeline.Series;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.diagnostics.WorldUsage.Usage;
import io.rankmesh.topology.RankSet;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * The measures of a world over its whole life: aggregates over all ranks, and the values of each
 * rank at the resolution that a fixed budget allows.
 */
final class UsageSeries {
  static final int MAX_POINTS = 360;
  private static final long RANK_BUDGET_BYTES = 8_000_000;
  private static final int POINT_BYTES = 88;

  private final Map<Measure, Downsampler<Aggregate>> aggregates = new EnumMap<>(Measure.class);
  private final Map<Measure, Downsampler<Row>> rows = new EnumMap<>(Measure.class);
  private final Map<Measure, List<RankSet>> lastShared = new EnumMap<>(Measure.class);
  private int widestRow = 1;

  void add(long at, List<Usage> samples) {
    int width = samples.stream().mapToInt(usage -> RankSets.end(usage.ranks())).max().orElse(0);
    widestRow = Math.max(widestRow, width);
    List<Row> added = new ArrayList<>();
    for (Measure measure : Measure.values()) {
      Values values = new Values(samples.size());
      Row row = row(measure, at, width, samples, values);
      values
          .aggregate(measure, at)
          .ifPresent(all -> {
            aggregates.computeIfAbsent(measure, any -> new Downsampler<>()).add(all, MAX_POINTS);
            added.add(row);
          });
    }
    long affordable = RANK_BUDGET_BYTES / Float.BYTES / widestRow / Math.max(1, aggregates.size());
    int capacity = (int) Math.max(Downsampler.MIN_CAPACITY, Math.min(MAX_POINTS, affordable));
    added.forEach(
        row -> rows.computeIfAbsent(row.measure, any -> new Downsampler<>()).add(row, capacity));
  }

  private Row row(Measure measure, long at, int width, List<Usage> samples, Values values) {
    float[] byRank = new float[width];
    Arrays.fill(byRank, Float.NaN);
    List<RankSet> shared = new ArrayList<>();
    for (Usage usage : samples) {
      Double value = usage.values().get(measure);
      if (value != null) {
        values.add(RankSets.first(usage.ranks()), value);
        if (usage.isShared()) {
          shared.add(usage.ranks());
          usage.ranks().stream().forEach(rank -> byRank[rank] = value.floatValue());
        } else {
          byRank[RankSets.first(usage.ranks())] = value.floatValue();
        }
      }
    }
    // Rows share one list for as long as the placement stays the same.
    return new Row(
        measure, at, byRank, lastShared.merge(measure, shared, (a, b) -> a.equals(b) ? a : b));
  }

  List<Series> of(Optional<RankSet> ranks, LongFunction<Instant> clock) {
    List<Series> all = new ArrayList<>();
    Optional<BitSet> slice = ranks.map(RankSets::bits);
    for (Measure measure : aggregates.keySet()) {
      Stream<Aggregate> points =
          slice.isEmpty()
              ? aggregates.get(measure).points()
              : requireNonNull(rows.get(measure))
                  .points()
                  .flatMap(row -> row.aggregate(slice.get()).stream());
      all.add(new Series(measure, points.map(point -> point.toPoint(clock)).toList()));
    }
    all.removeIf(series -> series.points().isEmpty());
    return all;
  }

  long bytes() {
    return aggregates.values().stream().flatMap(Downsampler::points).count() * POINT_BYTES
        + rows.values().stream()
            .flatMap(Downsampler::points)
            .mapToLong(row -> POINT_BYTES + (long) Float.BYTES * row.byRank.length)
            .sum();
  }

  /** Merges two values in time: sizes keep their peak, and rates their mean. */
  private static double combine(Measure measure, double value, double next, double share) {
    if (Double.isNaN(value) || Double.isNaN(next)) {
      return Double.isNaN(value) ? next : value;
    }
    return LatestUsage.SIZES.contains(measure)
        ? Math.max(value, next)
        : value + (next - value) * share;
  }

  private record Aggregate(
      Measure measure,
      long at,
      double min,
      double median,
      double max,
      double total,
      int minRank,
      int maxRank)
      implements Downsampler.Point<Aggregate> {

    @Override
    public Aggregate merge(Aggregate next, double share) {
      return new Aggregate(
          measure,
          next.at,
          Math.min(min, next.min),
          combine(measure, median, next.median, share),
          Math.max(max, next.max),
          combine(measure, total, next.total, share),
          min < next.min ? minRank : next.minRank,
          max > next.max ? maxRank : next.maxRank);
    }

    Series.Point toPoint(LongFunction<Instant> clock) {
      return new Series.Point(clock.apply(at), min, median, max, total, minRank, maxRank);
    }
  }

  /**
   * The values of one measure for all ranks at one time.
   *
   * @param byRank NaN for ranks without a value
   * @param shared the ranks of each shared JVM
   */
  private record Row(Measure measure, long at, float[] byRank, List<RankSet> shared)
      implements Downsampler.Point<Row> {

    @Override
    public Row merge(Row next, double share) {
      float[] merged = new float[Math.max(byRank.length, next.byRank.length)];
      for (int rank = 0; rank < merged.length; rank++) {
        merged[rank] = (float) combine(measure, value(rank), next.value(rank), share);
      }
      return new Row(
          measure, next.at, merged, shared.size() > next.shared.size() ? shared : next.shared);
    }

    private float value(int rank) {
      return rank < byRank.length ? byRank[rank] : Float.NaN;
    }

    Optional<Aggregate> aggregate(BitSet slice) {
      BitSet counted = slice.get(0, byRank.length);
      shared.forEach(jvm -> jvm.stream().filter(slice::get).skip(1).forEach(counted::clear));
      Values values = new Values(counted.cardinality());
      counted.stream()
          .filter(rank -> !Float.isNaN(byRank[rank]))
          .forEach(rank -> values.add(rank, byRank[rank]));
      return values.aggregate(measure, at);
    }
  }

  /** Collects the values of one point. */
  private static final class Values {
    private final double[] values;
    private int count;
    private double min = Double.POSITIVE_INFINITY;
    private double max = Double.NEGATIVE_INFINITY;
    private double total;
    private int minRank;
    private int maxRank;

    Values(int capacity) {
      values = new double[capacity];
    }

    void add(int rank, double value) {
      values[count++] = value;
      total += value;
      minRank = value < min ? rank : minRank;
      maxRank = value > max ? rank : maxRank;
      min = Math.min(min, value);
      max = Math.max(max, value);
    }

    Optional<Aggregate> aggregate(Measure measure, long at) {
      return Median.of(Arrays.copyOf(values, count))
          .map(m -> new Aggregate(measure, at, min, m.value(), max, total, minRank, maxRank));
    }
  }
}
