package io.rankmesh.internal.link.core;

/**
 * The latest echo that a receiver has got in an epoch. The handling of a message may begin only
 * until the echo's time to live (TTL) is over. Thread-safe.
 */
final class ReceivedEcho {
  private long ttl;
  private volatile long until;
  private volatile long clockOffset;
  private volatile boolean given;
  private volatile boolean over;

  ReceivedEcho(long ttl) {
    this.ttl = ttl;
  }

  /** Records the echo of an ack that was sent at the given time. */
  void renew(long echo) {
    long renewed = echo + ttl;
    if (!given || renewed - until > 0) {
      until = renewed;
      given = true;
    }
  }

  /** Records the {@link Frame#clockOffset} that came with an echo. */
  void setClockOffset(long offset) {
    clockOffset = offset;
  }

  long clockOffset() {
    return clockOffset;
  }

  boolean isValid(long now) {
    return given && !over && now - until < 0;
  }

  /** Returns the remaining time, or a negative value if no echo is valid. */
  long left(long now) {
    return isValid(now) ? until - now : -1;
  }

  /**
   * Lifts the time limit after the sender's process has exited. Messages can no longer be returned,
   * so handling may begin at any time.
   */
  void free(long now) {
    ttl = Long.MAX_VALUE / 4;
    renew(now);
  }

  /** Makes this echo and all later ones invalid, which ends the epoch. */
  void revoke() {
    over = true;
  }

  boolean isOver() {
    return over;
  }
}
