package io.rankmesh.internal.history;

import java.util.Arrays;
import java.util.Optional;

/** The two middle values of a set. They are the same if its size is odd. */
record Median(double low, double high) {

  /** Returns the median of the values, if there are any. Reorders the array. */
  static Optional<Median> of(double[] values) {
    Arrays.sort(values);
    return values.length == 0
        ? Optional.empty()
        : Optional.of(new Median(values[(values.length - 1) / 2], values[values.length / 2]));
  }

  double value() {
    return (low + high) / 2;
  }
}
