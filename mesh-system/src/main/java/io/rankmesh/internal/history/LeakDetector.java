package io.rankmesh.internal.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Detects that a size keeps growing: its minimum has reached a new high in four successive windows,
 * without slowing down.
 *
 * <p>Minima ignore the garbage in a heap, and a sawtooth that repeats reaches no new highs. The
 * rule is applied to windows of 4, 8, 16, ... samples, so that it also finds slow leaks.
 */
final class LeakDetector {
  private static final int SHORTEST_WINDOW_SAMPLES = 4;

  /**
   * The minimum time between samples. The detector skips others, so that a short burst of
   * allocations does not look like a leak.
   */
  private static final long MIN_INTERVAL_MILLIS = 1_000;

  private static final int RISES = 4;
  private static final double MIN_RISE_BYTES = 4 * Units.MB;

  /** Growth is a warm-up if its second half adds less than this fraction of its first half. */
  private static final double MIN_PACE = 2.0 / 3;

  private static final int SCALE_BYTES = 300;

  private final List<Scale> scales = new ArrayList<>();
  private double latestBytes;
  private long addedAt;

  /** The samples of a period that begins at {@code from}. */
  private record Window(long from, long samples, double min, double max) {
    Window plus(Window next) {
      return new Window(
          from, samples + next.samples, Math.min(min, next.min), Math.max(max, next.max));
    }
  }

  /** How much the minimum has risen, and in what time. */
  record Leak(double bytes, long millis) {}

  void add(long now, double bytes) {
    latestBytes = bytes;
    if (now - addedAt < MIN_INTERVAL_MILLIS) {
      return;
    }
    addedAt = now;
    Optional<Window> closed = Optional.of(new Window(now, 1, bytes, bytes));
    for (int i = 0; closed.isPresent(); i++) {
      if (i == scales.size()) {
        scales.add(new Scale((long) SHORTEST_WINDOW_SAMPLES << i));
      }
      closed = scales.get(i).add(closed.get());
    }
  }

  Optional<Leak> leak() {
    return scales.stream()
        .flatMap(scale -> scale.leak(latestBytes).stream())
        .max(Comparator.comparingDouble(Leak::bytes));
  }

  /** Returns an estimate of the memory that this detector retains. */
  long bytes() {
    return (long) SCALE_BYTES * scales.size();
  }

  /** Looks for steady growth in windows of one length. */
  private static final class Scale {
    private final long windowSamples;

    /** The latest windows that reached new highs in a row, after the window that preceded them. */
    private final List<Window> rising = new ArrayList<>();

    private double highestMin;
    private Optional<Window> open = Optional.empty();
    private Optional<Window> beforeLeak = Optional.empty();

    Scale(long windowSamples) {
      this.windowSamples = windowSamples;
    }

    /** Extends the open window, and returns it if it is now complete. */
    Optional<Window> add(Window part) {
      Window window = open.map(earlier -> earlier.plus(part)).orElse(part);
      if (window.samples() < windowSamples) {
        open = Optional.of(window);
        return Optional.empty();
      }
      open = Optional.empty();
      judge(window);
      return Optional.of(window);
    }

    private void judge(Window window) {
      if (window.min() < highestMin + MIN_RISE_BYTES) {
        rising.clear();
        beforeLeak = Optional.empty();
      } else if (rising.size() > RISES) {
        rising.remove(0);
      }
      rising.add(window);
      highestMin = Math.max(highestMin, window.min());
      if (beforeLeak.isEmpty() && rising.size() > RISES && isSteady()) {
        beforeLeak = Optional.of(rising.get(0));
      }
    }

    /**
     * Returns whether the memory size is growing steadily: its latest minimum exceeds the maximum
     * of the first window, and the growth has not slowed down much.
     */
    private boolean isSteady() {
      Window first = rising.get(0);
      Window middle = rising.get(RISES / 2);
      Window last = rising.get(RISES);
      return last.min() > first.max()
          && last.min() - middle.min() >= MIN_PACE * (middle.min() - first.min());
    }

    /** Returns the leak, unless the memory has been freed since the last complete window. */
    Optional<Leak> leak(double latestBytes) {
      if (beforeLeak.isEmpty() || latestBytes < rising.get(RISES).min()) {
        return Optional.empty();
      }
      Window first = beforeLeak.get();
      Window last = rising.get(RISES);
      return Optional.of(new Leak(last.min() - first.min(), last.from() - first.from()));
    }
  }
}
