package io.rankmesh.internal.messaging;

import java.time.Duration;
import java.util.Optional;

/**
 * Tells whether an actor has stopped answering, although its handlers may return: its work may hang
 * in a pool. Times are monotonic, in nanoseconds. Thread-safe.
 *
 * <p>The evidence is asks that the actor has begun, and that have timed out without a reply. An ask
 * whose caller still waits proves nothing, because it may be a long poll or part of a batch. Nor
 * does a single ask, or one that arrived before the latest reply: the actor may have forgotten it.
 * Any reply, even a late one, shows that the actor works.
 */
public final class UnansweredAsks {
  private static final int MIN_ASKS = 2;

  private volatile long repliedAt;
  private long count;
  private long firstArrivedAt;
  private Class<?> type = Object.class;

  /**
   * A time without any reply.
   *
   * @param duration since the first of the asks has arrived
   * @param asks how many have timed out
   * @param type the class of one of their messages
   */
  public record Silence(Duration duration, long asks, Class<?> type) {}

  UnansweredAsks(long now) {
    this.repliedAt = now;
  }

  void onReply(long now) {
    repliedAt = now;
  }

  /** Records a begun ask that has timed out. */
  synchronized void onTimeout(Class<?> message, long arrivedAt) {
    long lastReply = repliedAt;
    if (arrivedAt - lastReply >= 0) {
      if (firstArrivedAt - lastReply < 0) {
        count = 0;
      }
      if (count++ == 0 || arrivedAt - firstArrivedAt < 0) {
        firstArrivedAt = arrivedAt;
        type = message;
      }
    }
  }

  synchronized Optional<Silence> silence(long now) {
    return count >= MIN_ASKS && firstArrivedAt - repliedAt >= 0
        ? Optional.of(new Silence(Duration.ofNanos(now - firstArrivedAt), count, type))
        : Optional.empty();
  }
}
