package io.rankmesh.internal.history;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.diagnostics.WorldUsage.Usage;
import io.rankmesh.internal.diagnostics.WorldUsage.UsageOutlier;
import io.rankmesh.internal.history.LeakDetector.Leak;
import io.rankmesh.internal.settings.Sizes;
import io.rankmesh.topology.RankSet;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The latest sample of each rank and each shared JVM of a world, and the leaks among them. */
final class LatestUsage {
  /** The measures that are sizes. All others are rates. */
  static final List<Measure> SIZES = List.of(Measure.HEAP, Measure.MEMORY);

  private static final int SOURCE_BYTES = 500;

  private final Map<Integer, Source> own = new HashMap<>();
  private final Map<Integer, Source> shared = new HashMap<>();
  private final BitSet failed = new BitSet();
  private final BitSet completed = new BitSet();
  private long sampledAt;

  /** Adds a round of samples. */
  void add(long now, List<Usage> samples) {
    BitSet inSharedJvms = new BitSet();
    for (Usage usage : samples) {
      (usage.isShared() ? shared : own)
          .computeIfAbsent(RankSets.first(usage.ranks()), rank -> new Source(usage))
          .add(now, usage);
      if (usage.isShared()) {
        usage.ranks().stream().forEach(inSharedJvms::set);
      }
    }
    sampledAt = now;
    shared
        .values()
        .removeIf(old -> old.at < now && old.usage.ranks().stream().anyMatch(inSharedJvms::get));
  }

  /** Forgets a rank that was stopped, or has started again, and the JVM whose first rank it is. */
  void reset(int rank) {
    own.remove(rank);
    shared.remove(rank);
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
    return sources(isOver)
        .filter(source -> isOver || source.at == sampledAt || failed.get(source.rank()))
        .map(source -> isOver || source.at == sampledAt ? source.usage : source.sizes())
        .filter(usage -> !usage.values().isEmpty())
        .sorted(Comparator.comparingInt(usage -> RankSets.first(usage.ranks())))
        .toList();
  }

  /**
   * Returns one outlier for all ranks that appear to leak memory, with the figures of the largest
   * leak.
   */
  Optional<UsageOutlier> leak(boolean isOver) {
    List<Source> leaking = sources(isOver).filter(source -> source.leak().isPresent()).toList();
    RankSet ranks = RankSet.of(leaking.stream().flatMapToInt(one -> one.usage.ranks().stream()));
    return leaking.stream()
        .max(Comparator.comparingDouble(source -> source.leak().orElseThrow().bytes()))
        .map(largest -> largest.outlier(ranks));
  }

  private Stream<Source> sources(boolean isOver) {
    return Stream.concat(
        shared.values().stream(),
        own.values().stream().filter(source -> isOver || !completed.get(source.rank())));
  }

  long bytes() {
    return sources(true).mapToLong(source -> SOURCE_BYTES + source.leaks.bytes()).sum();
  }

  /** A rank or a shared JVM. */
  private static final class Source {
    private Usage usage;
    private long at;

    /**
     * The measure that is checked for leaks. For a JVM that is the heap, because even a healthy
     * JVM's resident memory grows.
     */
    private Measure watched = Measure.MEMORY;

    private LeakDetector leaks = new LeakDetector();

    Source(Usage first) {
      usage = first;
    }

    /**
     * Records a sample. Keeps the previous sizes if it has none, as from an exiting process,
     * because they may explain the exit.
     */
    void add(long now, Usage sample) {
      Map<Measure, Double> values = new HashMap<>(sizes().values());
      values.putAll(sample.values());
      usage = new Usage(sample.ranks(), sample.isShared(), values);
      at = now;
      if (watched != Measure.HEAP && values.containsKey(Measure.HEAP)) {
        watched = Measure.HEAP;
        leaks = new LeakDetector();
      }
      if (sample.values().containsKey(watched)) {
        leaks.add(now, requireNonNull(values.get(watched)));
      }
    }

    int rank() {
      return RankSets.first(usage.ranks());
    }

    Usage sizes() {
      Map<Measure, Double> sizes = new HashMap<>(usage.values());
      sizes.keySet().retainAll(SIZES);
      return new Usage(usage.ranks(), usage.isShared(), sizes);
    }

    Optional<Leak> leak() {
      return leaks.leak();
    }

    /** Describes the leak of this source, which is one of {@code ranks}. */
    UsageOutlier outlier(RankSet ranks) {
      Leak leak = leak().orElseThrow();
      String text =
          "grew by %s for %s, to %s of %s"
              .formatted(
                  Units.rate(leak.bytes(), leak.millis()),
                  Units.duration(leak.millis()),
                  Sizes.format(requireNonNull(usage.values().get(watched))),
                  watched == Measure.HEAP ? "heap" : "memory");
      boolean isAlone = ranks.equals(usage.ranks());
      if (usage.isShared()) {
        text += "; measured for the shared JVM of " + (isAlone ? "the host" : "one host");
      } else if (!isAlone) {
        text += "; measured for rank " + rank();
      }
      return new UsageOutlier(ranks, UsageOutlier.Kind.MEMORY_GROWTH, watched, text);
    }
  }
}
