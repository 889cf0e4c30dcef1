package io.rankmesh.internal.history;

import io.rankmesh.admin.Measure;
import io.rankmesh.admin.Usage;
import io.rankmesh.internal.history.Deviation.Rule;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The latest sample of one rank or one shared JVM, and statistics of its earlier samples. */
final class Trend {
  /** The measures that are sizes. All others are rates. */
  static final List<Measure> SIZES = List.of(Measure.HEAP, Measure.MEMORY);

  /** How long an outlier remains without samples, such as those of an overloaded host. */
  static final long STALE_MILLIS = 30_000;

  private static final double AVERAGE_MILLIS = 10_000;

  private final float[] averages = new float[Measure.values().length];
  private final Deviation[] deviations = new Deviation[Rule.values().length];
  private final Growth memory;
  private final Growth heap;
  private Usage usage;
  private long at;
  private long elapsed;

  Trend(long now, Usage first) {
    Arrays.fill(averages, Float.NaN);
    memory = new Growth(now);
    heap = new Growth(now);
    usage = first;
    at = now;
  }

  /** Adds a sample, which counts for at most {@code interval} if earlier ones are missing. */
  void add(long now, long interval, Usage sample) {
    elapsed = Math.min(now - at, interval);
    at = now;
    usage = withSizes(sample);
    double weight = 1 - Math.exp(-elapsed / AVERAGE_MILLIS);
    sample.values().forEach((measure, value) -> add(measure, value.floatValue(), weight));
  }

  /**
   * Keeps the previous sizes if the sample of an exiting process lacks them: they may explain the
   * exit.
   */
  private Usage withSizes(Usage sample) {
    for (Measure size : SIZES) {
      if (has(size) && !sample.values().containsKey(size)) {
        Map<Measure, Double> values = new HashMap<>(sample.values());
        values.put(size, value(size));
        return withSizes(new Usage(sample.ranks(), sample.isShared(), values));
      }
    }
    return sample;
  }

  private void add(Measure measure, float value, double weight) {
    float before = averages[measure.ordinal()];
    averages[measure.ordinal()] =
        Float.isNaN(before) ? value : (float) (before + (value - before) * weight);
    if (SIZES.contains(measure)) {
      growth(measure).add(at, value);
    }
  }

  /** Applies a rule to the latest sample, given the medians of all samples and moving averages. */
  void apply(Rule rule, Median samples, Median movingAverages) {
    double value = value(rule.measure);
    double reference = rule.reference(samples);
    double average = average(rule.measure);
    double usual = rule.reference(movingAverages);
    Deviation period = deviations[rule.ordinal()];
    if (period == null && rule.holds(average, usual) && rule.holds(value, reference)) {
      period = new Deviation(rule, at - elapsed);
    }
    boolean goesOn =
        period != null && period.add(at, elapsed, value, reference, period.holds(average, usual));
    deviations[rule.ordinal()] = goesOn ? period : null;
  }

  Optional<Deviation> outlier(Rule rule) {
    return Optional.ofNullable(deviations[rule.ordinal()])
        .filter(
            period ->
                period.isOutlier() && (has(rule.measure) || at - period.to() <= STALE_MILLIS));
  }

  Growth growth(Measure size) {
    return size == Measure.HEAP ? heap : memory;
  }

  Usage usage() {
    return usage;
  }

  long at() {
    return at;
  }

  int rank() {
    return Ranks.first(usage.ranks());
  }

  boolean has(Measure measure) {
    return usage.values().containsKey(measure);
  }

  /** Returns whether a sample has ever had the measure. */
  boolean hasHad(Measure measure) {
    return !Float.isNaN(averages[measure.ordinal()]);
  }

  double value(Measure measure) {
    return usage.values().get(measure);
  }

  double average(Measure measure) {
    return averages[measure.ordinal()];
  }
}
