package io.rankmesh.internal.history;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.diagnostics.WorldUsage.Usage;
import io.rankmesh.internal.diagnostics.WorldUsage.UsageOutlier;
import io.rankmesh.topology.RankSet;
import java.util.Collections;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Detects the ranks that the others wait for: over a window of twelve samples, their mean wait is
 * at least 0.2 below that of the median rank.
 */
final class StragglerDetector {
  private static final int WINDOW_SAMPLES = 12;
  private static final long MIN_WINDOW_MILLIS = 10_000;
  private static final double MIN_GAP = 0.2;

  private final Map<Integer, DoubleSummaryStatistics> waits = new HashMap<>();
  private int samples;
  private long windowFrom;
  private Optional<Period> current = Optional.empty();

  /**
   * Successive windows in which the others waited for one rank.
   *
   * @param ranks all stragglers of the latest window
   * @param ownWait mean wait of {@code rank}
   * @param medianWait mean wait of the median rank
   */
  record Period(RankSet ranks, int rank, long from, long to, double ownWait, double medianWait) {
    long millis() {
      return to - from;
    }

    private Period plus(Period next) {
      double share = (double) next.millis() / (next.to - from);
      return new Period(
          next.ranks,
          rank,
          from,
          next.to,
          ownWait + (next.ownWait - ownWait) * share,
          medianWait + (next.medianWait - medianWait) * share);
    }

    UsageOutlier outlier() {
      String text =
          "held up the others in collectives for %s: they waited %s of the time, while it waited %s"
              .formatted(
                  Units.duration(millis()), Units.percent(medianWait), Units.percent(ownWait));
      String note = ranks.size() > 1 ? "; measured for rank " + rank : "";
      return new UsageOutlier(ranks, UsageOutlier.Kind.STRAGGLER, Measure.WAIT, text + note);
    }
  }

  /** Adds a round of samples. Returns the period that it has begun or extended, if any. */
  Optional<Period> add(long now, List<Usage> round) {
    if (samples == 0 && current.isEmpty()) {
      windowFrom = now;
    }
    for (Usage usage : round) {
      if (usage.values().containsKey(Measure.WAIT)) {
        waits
            .computeIfAbsent(RankSets.first(usage.ranks()), rank -> new DoubleSummaryStatistics())
            .accept(usage.values().get(Measure.WAIT));
      }
    }
    boolean isIdle = waits.isEmpty() && current.isEmpty();
    samples = isIdle ? 0 : samples + 1;
    if (samples < WINDOW_SAMPLES || now - windowFrom < MIN_WINDOW_MILLIS) {
      return Optional.empty();
    }
    current = judge(now);
    waits.clear();
    samples = 0;
    windowFrom = now;
    return current;
  }

  private Optional<Period> judge(long now) {
    Map<Integer, Double> means = means();
    double[] all = means.values().stream().mapToDouble(Double::doubleValue).toArray();
    double median = Median.of(all).map(Median::high).orElse(0.0);
    means.values().removeIf(mean -> median - mean < MIN_GAP);
    if (means.isEmpty()) {
      return Optional.empty();
    }
    Optional<Period> ongoing = current.filter(period -> means.containsKey(period.rank()));
    int slowest = Collections.min(means.entrySet(), Map.Entry.comparingByValue()).getKey();
    int rank = ongoing.map(Period::rank).orElse(slowest);
    RankSet ranks = RankSet.of(means.keySet().stream().mapToInt(Integer::intValue));
    Period window =
        new Period(ranks, rank, windowFrom, now, requireNonNull(means.get(rank)), median);
    return Optional.of(ongoing.map(period -> period.plus(window)).orElse(window));
  }

  /** Returns the mean wait of each rank that has samples for at least half of the window. */
  private Map<Integer, Double> means() {
    Map<Integer, Double> means = new TreeMap<>();
    waits.forEach((rank, wait) -> {
      if (wait.getCount() >= samples / 2) {
        means.put(rank, wait.getAverage());
      }
    });
    return means;
  }

  /** Returns the period that includes the last complete window, if any. */
  Optional<Period> current() {
    return current;
  }

  /** Forgets a rank that has completed, was stopped, or has started again. */
  void forget(int rank) {
    waits.remove(rank);
    current = current.filter(period -> period.rank() != rank);
  }
}
