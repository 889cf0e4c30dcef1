package io.rankmesh.internal.ask;

import java.time.Duration;
import java.util.Optional;

/**
 * Tracks when the recipients of a request time out. Each reply restarts the idle timeout. Times are
 * in nanoseconds, of a monotonic clock. Not thread-safe.
 */
final class Deadlines {
  private final Duration timeout;
  private final Duration idleTimeout;
  private final long startedAt;
  private final boolean hasSession;
  private long activeAt;

  /**
   * @param age how much of the timeout the session of the request had used before
   */
  Deadlines(Duration timeout, Duration idleTimeout, long sentAt, long age) {
    this.timeout = timeout;
    this.idleTimeout = idleTimeout;
    this.startedAt = sentAt - age;
    this.hasSession = age > 0;
    this.activeAt = sentAt;
  }

  long shorterTimeout() {
    return Math.min(timeout.toNanos(), idleTimeout.toNanos());
  }

  void onReply(long now) {
    activeAt = now;
  }

  /** Returns the time until the outstanding recipients time out; not positive if they have. */
  long remaining(long now) {
    return Math.min(remainingOfTimeout(now), idleTimeout.toNanos() - (now - activeAt));
  }

  /** Returns the reason if the outstanding recipients have timed out. */
  Optional<String> expired(long now) {
    if (remaining(now) > 0) {
      return Optional.empty();
    }
    return Optional.of(
        remainingOfTimeout(now) > 0
            ? "did not reply; no member has replied for " + idleTimeout.toMillis() + " ms"
            : "did not reply within "
                + timeout.toMillis()
                + " ms"
                + (hasSession ? " of the start of its session" : ""));
  }

  long timeoutAt() {
    return startedAt + timeout.toNanos();
  }

  private long remainingOfTimeout(long now) {
    return timeout.toNanos() - (now - startedAt);
  }
}
