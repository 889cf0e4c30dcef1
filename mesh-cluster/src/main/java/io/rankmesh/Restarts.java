package io.rankmesh;

import static java.util.Objects.requireNonNull;

import java.time.Duration;

/**
 * Limits how often a rank is restarted.
 *
 * @param max maximum number of restarts within {@code window}; at least 1
 * @param window period in which restarts are counted; positive
 */
public record Restarts(int max, Duration window) {
  public Restarts {
    requireNonNull(window, "window");
    if (max < 1 || window.isZero() || window.isNegative()) {
      throw new IllegalArgumentException(
          "restarts must be at least 1 in a window > 0, were " + max + " in " + window);
    }
  }
}
