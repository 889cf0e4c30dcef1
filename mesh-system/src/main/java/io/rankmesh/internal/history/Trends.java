package io.rankmesh.internal.history;

import io.rankmesh.admin.Measure;
import io.rankmesh.admin.Usage;
import io.rankmesh.admin.UsageOutlier;
import io.rankmesh.internal.history.Deviation.Rule;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The trends of a world's ranks. A rank's trend is kept until the rank restarts. */
final class Trends {
  private static final int TREND_BYTES = 800;

  private final Map<Integer, Trend> own = new HashMap<>();
  private final Map<Integer, Trend> shared = new HashMap<>();
  private final BitSet failed = new BitSet();
  private final BitSet completed = new BitSet();
  private long sampledAt;

  /** Adds a round of samples, and returns the ranks that the others wait for. */
  Optional<Outliers.Period> add(long now, List<Usage> samples) {
    List<Trend> sampled = new ArrayList<>(samples.size());
    BitSet inSharedJvms = new BitSet();
    for (Usage usage : samples) {
      Trend trend =
          (usage.isShared() ? shared : own)
              .compute(
                  Ranks.first(usage.ranks()),
                  (rank, old) -> old == null ? new Trend(now, usage) : old);
      trend.add(now, now - sampledAt, usage);
      if (usage.isShared()) {
        usage.ranks().stream().forEach(inSharedJvms::set);
      }
      if (usage.isShared() || !completed.get(trend.rank())) {
        sampled.add(trend);
      }
    }
    sampledAt = now;
    shared
        .values()
        .removeIf(
            old -> old.at() < now && old.usage().ranks().stream().anyMatch(inSharedJvms::get));
    Outliers.compare(sampled);
    return Outliers.deviation(sampled, Rule.STRAGGLER);
  }

  /** Forgets a rank that has started again, or was removed. */
  void reset(int rank) {
    own.remove(rank);
    failed.clear(rank);
    completed.clear(rank);
  }

  void failed(int rank) {
    failed.set(rank);
  }

  void completed(int rank) {
    completed.set(rank);
  }

  /**
   * Returns the current samples and the last sizes of failed ranks, or each rank's last sample if
   * the world has finished.
   */
  List<Usage> usage(boolean isOver) {
    return trends(isOver, sampledAt).stream()
        .map(trend -> isOver || trend.at() == sampledAt ? trend.usage() : sizes(trend.usage()))
        .filter(usage -> !usage.values().isEmpty())
        .sorted(Comparator.comparingInt(usage -> Ranks.first(usage.ranks())))
        .toList();
  }

  List<UsageOutlier> outliers(boolean isOver) {
    return Outliers.of(trends(isOver, sampledAt - Trend.STALE_MILLIS));
  }

  private List<Trend> trends(boolean isOver, long since) {
    Stream<Trend> ranks =
        own.values().stream()
            .filter(
                trend ->
                    isOver
                        || failed.get(trend.rank())
                        || trend.at() >= since && !completed.get(trend.rank()));
    Stream<Trend> jvms =
        shared.values().stream()
            .filter(jvm -> isOver || failed.get(jvm.rank()) || jvm.at() >= since);
    return Stream.concat(jvms, ranks).toList();
  }

  private static Usage sizes(Usage usage) {
    Map<Measure, Double> sizes = new EnumMap<>(Measure.class);
    sizes.putAll(usage.values());
    sizes.keySet().retainAll(Trend.SIZES);
    return new Usage(usage.ranks(), usage.isShared(), sizes);
  }

  long bytes() {
    return (long) TREND_BYTES * (own.size() + shared.size());
  }
}
