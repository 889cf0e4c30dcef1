package io.rankmesh.internal.compute.job;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Decides when a job has gone without a checkpoint for too long. Its times come from a monotonic
 * clock. Not thread-safe.
 *
 * <p>The timer is paused while a host or the driver is silent, because the job can't go on then. A
 * silent rank does not pause it, since that is how a rank with a full heap looks. The longest pause
 * counts twice, because TCP may take as long again to resume the connections between the ranks.
 */
final class CheckpointTimer {
  private final Duration timeout;
  private Instant deadline = Instant.EPOCH; // excludes the extra time for TCP to recover
  private Duration longestPause = Duration.ZERO;
  private Optional<Instant> pausedAt = Optional.empty();

  CheckpointTimer(Duration timeout) {
    this.timeout = timeout;
  }

  Duration timeout() {
    return timeout;
  }

  /** Starts the timeout again, such as after a checkpoint. */
  void restart(Instant now) {
    deadline = now.plus(timeout);
    longestPause = Duration.ZERO;
    pausedAt = pausedAt.map(earlier -> now);
  }

  /** Pauses or resumes the timer. Returns whether that has changed its {@link #deadline}. */
  boolean setPaused(boolean isPaused, Instant now) {
    if (isPaused == pausedAt.isPresent()) {
      return false;
    }
    Duration pause = Duration.between(pausedAt.orElse(now), now);
    deadline = deadline.plus(pause);
    longestPause = Collections.max(List.of(longestPause, pause));
    pausedAt = Optional.of(now).filter(since -> isPaused);
    return true;
  }

  /** Returns when the timeout passes, or empty during a pause. */
  Optional<Instant> deadline() {
    return Optional.of(deadline.plus(longestPause)).filter(end -> pausedAt.isEmpty());
  }
}
