package io.rankmesh.benchmarks.scale;

import java.util.Locale;
import java.util.OptionalDouble;

/**
 * A measured value.
 *
 * @param cpu CPU time of the thread, if the value is an elapsed time for which it was measured
 */
record Figure(double value, OptionalDouble cpu) {
  static Figure of(double value) {
    return new Figure(value, OptionalDouble.empty());
  }

  /** Returns, for example, {@code 0.312}, {@code 451} or {@code 1.251 (CPU 0.843)}. */
  @Override
  public String toString() {
    return cpu.isPresent() ? text(value) + " (CPU " + text(cpu.getAsDouble()) + ")" : text(value);
  }

  private static String text(double number) {
    return String.format(Locale.ROOT, number < 10 ? "%.3f" : "%.0f", number);
  }
}
