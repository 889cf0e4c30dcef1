package io.rankmesh.internal.history;

import io.rankmesh.admin.Measure;
import io.rankmesh.admin.UsageOutlier;
import io.rankmesh.admin.UsageOutlier.Kind;
import io.rankmesh.internal.history.Deviation.Rule;
import io.rankmesh.topology.RankSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * Compares the trends of a world's ranks. There is at most one outlier per rule and measure, with
 * the numbers of its clearest case. {@code docs/reference/usage.md} lists the rules.
 */
final class Outliers {
  private static final long LONG_GROWTH_MILLIS = 60_000;
  private static final long LONG_JVM_GROWTH_MILLIS = 300_000;

  /** An outlier, with the rank and the period of its clearest case. */
  record Period(UsageOutlier outlier, int rank, long from, long to) {}

  private Outliers() {}

  /** Applies the rules for rates to the trends that have just had a sample. */
  static void compare(List<Trend> sampled) {
    compare(sampled, Measure.WAIT, Rule.STRAGGLER);
    compare(sampled, Measure.GC, Rule.HIGH_GC);
    compare(
        sampled.stream().filter(trend -> !trend.usage().isShared()).toList(),
        Measure.CPU,
        Rule.HIGH_CPU,
        Rule.LOW_CPU);
  }

  private static void compare(List<Trend> sampled, Measure measure, Rule... rules) {
    List<Trend> peers = sampled.stream().filter(trend -> trend.has(measure)).toList();
    if (!peers.isEmpty()) {
      Median samples = median(peers, trend -> trend.value(measure));
      Median averages = median(peers, trend -> trend.average(measure));
      for (Rule rule : rules) {
        peers.forEach(trend -> trend.apply(rule, samples, averages));
      }
    }
  }

  private static Median median(List<Trend> trends, ToDoubleFunction<Trend> value) {
    return Median.of(trends.stream().mapToDouble(value).toArray()).orElseThrow();
  }

  /** Returns the outliers among the trends, the most important first. */
  static List<UsageOutlier> of(List<Trend> trends) {
    List<UsageOutlier> outliers = new ArrayList<>();
    List<UsageOutlier> common = new ArrayList<>();
    deviation(trends, Rule.STRAGGLER).map(Period::outlier).ifPresent(outliers::add);
    for (Measure size : Trend.SIZES) {
      List<Trend> peers = trends.stream().filter(trend -> trend.has(size)).toList();
      boolean isCommon =
          2 * peers.stream().filter(trend -> trend.growth(size).isGrowing()).count() > peers.size();
      growth(peers, size, isCommon).ifPresent(isCommon ? common::add : outliers::add);
    }
    for (Rule rule : List.of(Rule.HIGH_GC, Rule.HIGH_CPU, Rule.LOW_CPU)) {
      deviation(trends, rule).map(Period::outlier).ifPresent(outliers::add);
    }
    outliers.addAll(common);
    return outliers;
  }

  static Optional<Period> deviation(List<Trend> trends, Rule rule) {
    List<Trend> found =
        trends.stream()
            .filter(trend -> trend.outlier(rule).isPresent())
            .filter(trend -> rule.measure != Measure.CPU || isJudgedByCpu(trend, rule))
            .toList();
    return found.stream()
        .max(Comparator.comparingDouble(trend -> trend.outlier(rule).orElseThrow().severity()))
        .map(
            worst -> {
              Deviation period = worst.outlier(rule).orElseThrow();
              return new Period(
                  outlier(found, worst, rule.kind, rule.measure, period.text()),
                  worst.rank(),
                  period.from(),
                  period.to());
            });
  }

  /** Rank 0 is often an idle coordinator, and waits in collectives say more than CPU usage does. */
  private static boolean isJudgedByCpu(Trend trend, Rule rule) {
    return (rule == Rule.HIGH_CPU || trend.rank() != 0) && !trend.hasHad(Measure.WAIT);
  }

  private static Optional<UsageOutlier> growth(List<Trend> peers, Measure size, boolean isCommon) {
    List<Trend> others = peers.stream().filter(trend -> !trend.growth(size).isGrowing()).toList();
    if (others.size() == peers.size()) {
      return Optional.empty();
    }
    Optional<Double> usual =
        isCommon
            ? Optional.empty()
            : Optional.of(median(others, trend -> trend.value(size)).value());
    List<Trend> growing = peers.stream().filter(trend -> trend.growth(size).isGrowing()).toList();
    List<Trend> leaking = growing.stream().filter(trend -> leaks(trend, size, usual)).toList();
    String comparison =
        usual
            .map(bytes -> " (median of the others: " + Units.bytes(bytes) + ")")
            .orElse(
                peers.size() == 1
                    ? ""
                    : others.isEmpty() ? "; all ranks grow" : "; most ranks grow");
    return leaking.stream()
        .max(Comparator.comparingDouble(trend -> trend.growth(size).bytes()))
        .map(
            worst ->
                outlier(
                    isCommon ? growing : leaking,
                    worst,
                    Kind.MEMORY_GROWTH,
                    size,
                    growthText(worst, size) + comparison));
  }

  /**
   * Growth counts at once if it sets a rank apart from the others, else if it is long and large.
   */
  private static boolean leaks(Trend trend, Measure size, Optional<Double> usual) {
    Growth growth = trend.growth(size);
    boolean isLarge = growth.bytes() >= 64 * Units.MB && growth.share() >= 0.5;
    if (size == Measure.MEMORY && (trend.hasHad(Measure.HEAP) || trend.hasHad(Measure.GC))) {
      // A healthy JVM also grows, until it has touched all of its heap.
      return !trend.growth(Measure.HEAP).isGrowing()
          && growth.millis() >= LONG_JVM_GROWTH_MILLIS
          && growth.bytes() >= 512 * Units.MB
          && isLarge;
    }
    boolean isFast = growth.bytes() * 60_000 / growth.millis() >= 10 * Units.MB;
    boolean isApart =
        usual.filter(bytes -> trend.value(size) - bytes >= growth.bytes() / 2).isPresent();
    return isApart && growth.bytes() >= (isFast ? 16 : 64) * Units.MB
        || isLarge && growth.millis() >= LONG_GROWTH_MILLIS;
  }

  private static String growthText(Trend trend, Measure size) {
    Growth growth = trend.growth(size);
    return "grew by %s for %s, to %s of %s"
        .formatted(
            Units.rate(growth.bytes(), growth.millis()),
            Units.duration(growth.millis()),
            Units.bytes(trend.value(size)),
            size == Measure.HEAP ? "heap" : "memory");
  }

  private static UsageOutlier outlier(
      List<Trend> found, Trend worst, Kind kind, Measure measure, String text) {
    String note = "";
    if (worst.usage().isShared()) {
      note = "; measured for the shared JVM of " + (found.size() > 1 ? "one host" : "the host");
    } else if (found.size() > 1) {
      note = "; measured for rank " + worst.rank();
    }
    RankSet ranks =
        RankSet.of(found.stream().flatMapToInt(trend -> trend.usage().ranks().stream()));
    return new UsageOutlier(ranks, kind, measure, text + note);
  }
}
