package io.rankmesh.internal.messaging.shedding;

import java.util.Arrays;

/** The latest measurements of one quantity, none of them negative. Not thread-safe. */
final class Samples {
  /** How many samples it takes to rule out a smaller value. */
  private static final int ENOUGH = 4;

  private final long[] values;
  private final long[] takenAt;
  private long oldest;
  private long next;
  private long largest;
  private long sum;

  /**
   * @param capacity a power of two
   */
  Samples(int capacity) {
    this.values = new long[capacity];
    this.takenAt = new long[capacity];
  }

  void add(long value, long now) {
    if (next - oldest == values.length) {
      dropOldest();
    }
    largest = isEmpty() || value >= max() ? next : largest;
    values[slot(next)] = value;
    takenAt[slot(next++)] = now;
    sum += value;
  }

  private void dropOldest() {
    sum -= values[slot(oldest)];
    if (largest == oldest++) {
      largest = oldest;
      for (long number = oldest; number < next; number++) {
        largest = values[slot(number)] >= max() ? number : largest;
      }
    }
  }

  private int slot(long number) {
    return (int) number & (values.length - 1);
  }

  void forgetBefore(long time) {
    while (oldest < next && takenAt[slot(oldest)] - time < 0) {
      dropOldest();
    }
  }

  boolean isEmpty() {
    return oldest == next;
  }

  /** Leaves out the largest sample, which may be that of a stall. Returns 0 if none is left. */
  long trimmedMean() {
    return next - oldest < 2 ? 0 : (sum - max()) / (next - oldest - 1);
  }

  /** Returns 0 if there are too few. */
  long min() {
    long min = next - oldest < ENOUGH ? 0 : Long.MAX_VALUE;
    for (long number = oldest; number < next; number++) {
      min = Math.min(min, values[slot(number)]);
    }
    return min;
  }

  /** Returns 0 if there are none. */
  long max() {
    return isEmpty() ? 0 : values[slot(largest)];
  }

  /** Like {@link #max}, but includes the samples that were forgotten for their age. */
  long maxOfAnyAge() {
    return Arrays.stream(values).max().orElseThrow();
  }
}
