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
record Deadlines(Optional<Duration> idle, Optional<Duration> total) {
  static final Deadlines NONE = new Deadlines(Optional.empty(), Optional.empty());

  /** A deadline that has expired. */
  record Timeout(Duration after, boolean isIdle) {}

  static Deadlines idle(Duration timeout) {
    return new Deadlines(Optional.of(timeout), Optional.empty());
  }

  static Deadlines total(Duration timeout) {
    return new Deadlines(Optional.empty(), Optional.of(timeout));
  }

  /** A timeout in the specification replaces both deadlines. */
  static Deadlines ofCreation(WorldSpec spec, ClientSettings settings) {
    Duration idle = settings.createWorldTimeout();
    Duration total = idle.multipliedBy(ClientSettings.TOTAL_TO_IDLE_TIMEOUT);
    return spec.timeout()
        .map(Deadlines::total)
        .orElse(new Deadlines(Optional.of(idle), Optional.of(total)));
  }
}
