package io.rankmesh.internal.history;

/**
 * Detects steady growth of a size, at any pace and in constant space.
 *
 * <p>It remembers the last few <em>steps</em>: record highs that are well above the previous one. A
 * leak keeps taking steps. A warm-up slows down, a load of data is one large step, and a sawtooth
 * or noise takes no more steps once it has fallen, because a step must exceed half the largest
 * fall.
 */
final class Growth {
  private static final int STEPS = 4;
  private static final long MIN_STEP_MILLIS = 4_500;
  private static final long MIN_PEAK_MILLIS = 30_000;
  private static final double MIN_STEP_BYTES = 3 * Units.MB;
  private static final double MIN_STEP_SHARE = 0.02;

  private final long startedAt;
  private final long[] times = new long[STEPS + 1];
  private final float[] levels = new float[STEPS + 1];
  private int count;
  private float peak;
  private long nearPeakAt;
  private float largestFall;
  private boolean isGrowing;
  private long from;
  private float fromLevel;

  Growth(long now) {
    this.startedAt = now;
  }

  void add(long now, float bytes) {
    // A peak that does not recur, such as one at startup, must not hide a leak below it.
    if (count == 0 || now - nearPeakAt > 2 * Math.max(nearPeakAt - startedAt, MIN_PEAK_MILLIS)) {
      count = 0;
      peak = bytes;
      largestFall = 0;
      isGrowing = false;
    }
    peak = Math.max(peak, bytes);
    largestFall = Math.max(largestFall, peak - bytes);
    nearPeakAt = peak - bytes <= largestFall / 2 ? now : nearPeakAt;
    if (count == 0 || isStep(now, bytes)) {
      step(now, bytes);
    } else if (isGrowing) {
      long patience = Math.max(3 * (times[STEPS] - times[0]) / STEPS, millis() / 2);
      isGrowing = now - times[STEPS] <= patience && bytes > fromLevel + bytes() / 4;
    }
  }

  private boolean isStep(long now, float bytes) {
    double height = Math.max(Math.max(MIN_STEP_BYTES, largestFall / 2), MIN_STEP_SHARE * bytes);
    return now - times[count - 1] >= MIN_STEP_MILLIS && bytes - levels[count - 1] >= height;
  }

  private void step(long now, float bytes) {
    if (count > STEPS) {
      System.arraycopy(times, 1, times, 0, STEPS);
      System.arraycopy(levels, 1, levels, 0, STEPS);
      count--;
    }
    times[count] = now;
    levels[count++] = bytes;
    if (!isGrowing && count > STEPS && isSteady()) {
      isGrowing = true;
      from = times[0];
      fromLevel = levels[0];
    }
  }

  /** The growth does not slow down, no step dominates it, and it is more than the sawtooth. */
  private boolean isSteady() {
    double height = levels[STEPS] - levels[0];
    for (int i = 0; i < STEPS; i++) {
      if (levels[i + 1] - levels[i] > 0.6 * height
          || times[i + 1] - times[i] > 0.6 * (times[STEPS] - times[0])) {
        return false;
      }
    }
    return height > 1.5 * largestFall && rate(STEPS / 2, STEPS) >= 0.8 * rate(0, STEPS / 2);
  }

  private double rate(int first, int last) {
    return (levels[last] - levels[first]) / (double) (times[last] - times[first]);
  }

  /**
   * Returns whether the size grows, or has stopped only recently. The other queries are valid only
   * then.
   */
  boolean isGrowing() {
    return isGrowing;
  }

  /** Returns how long the size has grown. */
  long millis() {
    return times[STEPS] - from;
  }

  /** Returns by how much the size has grown. */
  double bytes() {
    return levels[STEPS] - fromLevel;
  }

  /** Returns the growth as a fraction of the size before it. */
  double share() {
    return bytes() / fromLevel;
  }
}
