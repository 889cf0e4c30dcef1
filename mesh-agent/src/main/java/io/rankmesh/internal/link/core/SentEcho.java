package io.rankmesh.internal.link.core;

/**
 * Tracks the acks that a sender has received and echoed, and when these echoes expire at the
 * receiver.
 */
final class SentEcho {
  /** Two clocks are assumed to drift apart by at most one part in this many. */
  private static final long DRIFT_DIVISOR = 1000;

  private final long fence;
  private long number = Long.MIN_VALUE;
  private long time = Frame.NO_ECHO;
  private long receivedAt;
  private long clockOffset;
  private long safeFrom = Long.MIN_VALUE;
  private boolean held;

  /**
   * Creates an echo without any acks.
   *
   * @param fence how long after the arrival of an ack its echo may be valid
   */
  SentEcho(long fence) {
    this.fence = fence;
  }

  /** Records an ack. Returns false if this ack or a later one had already arrived. */
  boolean onAck(LinkAck ack, long now) {
    if (ack.number() <= number) {
      return false;
    }
    number = ack.number();
    if (ack.time() > time) {
      long sample = ack.time() - now;
      long aged = clockOffset - (now - receivedAt) / DRIFT_DIVISOR;
      clockOffset = time == Frame.NO_ECHO || sample - aged > 0 ? sample : aged;
      time = ack.time();
      receivedAt = now;
    }
    return true;
  }

  /**
   * Returns a lower bound of the receiver's clock minus the sender's. Each ack gives such a bound,
   * which is too low by the ack's time in transit. As in NTP's clock filter, the fastest recent ack
   * counts.
   */
  long clockOffset() {
    return clockOffset;
  }

  /** Stops or resumes the echoes. */
  void hold(boolean hold) {
    held = hold;
  }

  /** Returns the echo for a frame that is sent now. */
  long next() {
    if (held || time == Frame.NO_ECHO) {
      return Frame.NO_ECHO;
    }
    safeFrom = Math.max(safeFrom, receivedAt + fence);
    return time;
  }

  /** Returns the number of the last ack received. */
  long number() {
    return number;
  }

  /** Returns true if all echoes sent so far have expired. */
  boolean isSafe(long now) {
    return safeFrom == Long.MIN_VALUE || now - safeFrom >= 0;
  }

  /** Forgets all acks after the other node's process has exited, which also voids the echoes. */
  void reset() {
    number = Long.MIN_VALUE;
    time = Frame.NO_ECHO;
    safeFrom = Long.MIN_VALUE;
    held = false;
  }
}
