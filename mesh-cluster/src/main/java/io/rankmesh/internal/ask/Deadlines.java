package io.rankmesh.internal.ask;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * When the recipients of a request time out. The idle timeout is shared, and starts again with any
 * reply. Times are in nanoseconds, of a monotonic clock. Not thread-safe.
 */
final class Deadlines {
  private final Duration timeout;
  private final Duration idleTimeout;
  private final long sentAt;
  private final Map<Integer, Long> movedAt = new HashMap<>(); // by position
  private long activeAt;

  Deadlines(Duration timeout, Duration idleTimeout, long sentAt) {
    this.timeout = timeout;
    this.idleTimeout = idleTimeout;
    this.sentAt = sentAt;
    this.activeAt = sentAt;
  }

  void onReply(long now) {
    activeAt = now;
  }

  void onProgress(int position, long now) {
    if (now - movedAt.getOrDefault(position, sentAt) > 0) {
      movedAt.put(position, now);
    }
    activeAt = now - activeAt > 0 ? now : activeAt;
  }

  /** Returns the time until a recipient times out; not positive if it has. */
  long remaining(int position, long now) {
    return Math.min(remainingOfTimeout(position, now), idleTimeout.toNanos() - (now - activeAt));
  }

  /** Returns the reason if a recipient has timed out. */
  Optional<String> expired(int position, long now) {
    if (remaining(position, now) > 0) {
      return Optional.empty();
    }
    return Optional.of(
        remainingOfTimeout(position, now) > 0
            ? "did not reply; no member has replied for " + idleTimeout.toMillis() + " ms"
            : "did not reply within " + timeout.toMillis() + " ms");
  }

  private long remainingOfTimeout(int position, long now) {
    return timeout.toNanos() - (now - movedAt.getOrDefault(position, sentAt));
  }
}
