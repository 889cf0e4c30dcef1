package io.rankmesh.internal.protocol;

import java.time.Duration;

/**
 * Checks timeouts. An actor fails when it starts a timer that is too long for Akka, so messages,
 * settings and the API reject such timeouts.
 */
public final class Timeouts {
  /**
   * Maximum timeout. Akka's timers are limited to 248 days, which leaves room for sums of timeouts,
   * and for requests that may take 20 times as long while they make progress.
   */
  public static final Duration LONGEST = Duration.ofDays(10);

  private Timeouts() {}

  /**
   * Returns the timeout.
   *
   * @throws IllegalArgumentException if it is negative or longer than {@link #LONGEST}
   */
  public static Duration check(Duration timeout) {
    if (timeout.isNegative() || timeout.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException(
          "a timeout must be between 0 s and 10 days, was " + timeout);
    }
    return timeout;
  }

  /**
   * Returns the timeout.
   *
   * @throws IllegalArgumentException if it is 0, negative or longer than {@link #LONGEST}
   */
  public static Duration checkPositive(Duration timeout) {
    if (timeout.isZero()) {
      throw new IllegalArgumentException("a timeout must be longer than 0 s");
    }
    return check(timeout);
  }

  /** Returns the timeout, or {@link #LONGEST} if that is shorter. */
  public static Duration limited(Duration timeout) {
    return timeout.compareTo(LONGEST) < 0 ? timeout : LONGEST;
  }
}
