package io.rankmesh.internal.messaging;

import java.time.Duration;
import java.util.Optional;

/**
 * Tells whether an actor has stopped answering, although its handlers may return: its work may hang
 * in a pool. Times are monotonic, in nanoseconds. Thread-safe.
 *
 * <p>The evidence is asks that the actor has begun: two that have timed out, because it may have
 * forgotten one, or a read that another replica has answered quickly. Its caller then sends no
 * second one. Any other ask whose caller still waits proves nothing, because it may be a long poll
 * or part of a batch. Nor does one from before the latest reply. Any reply, even a late one, shows
 * that the actor works.
 */
public final class UnansweredAsks {
  private static final int MIN_ASKS = 2;

  private volatile long repliedAt;
  private long count;
  private boolean isOvertaken;
  private long firstArrivedAt;
  private Class<?> type = Object.class;

  /**
   * A time without any reply.
   *
   * @param duration since the first of the asks has arrived
   * @param asks how many have missed their reply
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
        isOvertaken = false;
      }
      if (count++ == 0 || arrivedAt - firstArrivedAt < 0) {
        firstArrivedAt = arrivedAt;
        type = message;
      }
    }
  }

  /** Records a begun read that another replica has just answered. */
  synchronized void onOvertaken(Class<?> message, long now) {
    onTimeout(message, now);
    isOvertaken = true;
  }

  synchronized Optional<Silence> silence(long now) {
    return (count >= MIN_ASKS || isOvertaken) && firstArrivedAt - repliedAt >= 0
        ? Optional.of(new Silence(Duration.ofNanos(now - firstArrivedAt), count, type))
        : Optional.empty();
  }
}
