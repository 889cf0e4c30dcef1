package io.rankmesh.internal.client;

import io.rankmesh.WorldSpec;
import java.time.Duration;
import java.util.Optional;

/**
 * How long a {@link WorldWaiter} waits.
 *
 * @param idle the longest time without progress
 * @param total the longest time in all
 */
record WaitLimits(Optional<Duration> idle, Optional<Duration> total) {
  static final WaitLimits NONE = new WaitLimits(Optional.empty(), Optional.empty());

  /** A deadline that has expired. */
  record Timeout(Duration after, boolean isIdle) {}

  static WaitLimits idle(Duration timeout) {
    return new WaitLimits(Optional.of(timeout), Optional.empty());
  }

  static WaitLimits total(Duration timeout) {
    return new WaitLimits(Optional.empty(), Optional.of(timeout));
  }

  /**
   * Returns the limits for creating a world. A timeout in {@code spec} replaces the default idle
   * and total limits.
   */
  static WaitLimits ofCreation(WorldSpec spec, ClientSettings settings) {
    Duration idle = settings.createWorldTimeout();
    Duration total = idle.multipliedBy(ClientSettings.TOTAL_TO_IDLE_TIMEOUT);
    return spec.timeout()
        .map(WaitLimits::total)
        .orElse(new WaitLimits(Optional.of(idle), Optional.of(total)));
  }
}
