package io.rankmesh.internal.compute.collective;

import java.time.Duration;

/**
 * The total time in which at least one call of a rank was waiting. Times are values of {@link
 * System#nanoTime}. Not thread-safe.
 */
final class WaitTime {
  private int waiting;
  private long sinceNanos;
  private long totalNanos;

  void begin(long nowNanos) {
    if (waiting++ == 0) {
      sinceNanos = nowNanos;
    }
  }

  void end(long nowNanos) {
    if (--waiting == 0) {
      totalNanos += nowNanos - sinceNanos;
    }
  }

  Duration total(long nowNanos) {
    return Duration.ofNanos(totalNanos + (waiting > 0 ? nowNanos - sinceNanos : 0));
  }
}
