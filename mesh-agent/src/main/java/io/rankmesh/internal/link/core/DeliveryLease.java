package io.rankmesh.internal.link.core;

/** The time limit for beginning to handle messages of an epoch. Thread-safe. */
final class DeliveryLease {
  private long length;
  private volatile long until;
  private volatile boolean given;
  private volatile boolean over;

  DeliveryLease(long length) {
    this.length = length;
  }

  /** Renews the lease after the sender has echoed an ack that was sent at the given time. */
  void renew(long echo) {
    long renewed = echo + length;
    if (!given || renewed - until > 0) {
      until = renewed;
      given = true;
    }
  }

  boolean holds(long now) {
    return given && !over && now - until < 0;
  }

  /** Returns the remaining time, or a negative value if the lease is not held. */
  long left(long now) {
    return holds(now) ? until - now : -1;
  }

  /**
   * Lifts the time limit after the sender's process has exited. Messages can no longer be returned,
   * so handling may begin at any time.
   */
  void free(long now) {
    length = Long.MAX_VALUE / 4;
    renew(now);
  }

  /** Revokes the lease permanently, which ends the epoch. */
  void revoke() {
    over = true;
  }

  boolean isOver() {
    return over;
  }

  /**
   * Tracks the acks that a sender has received and echoed, and when the leases renewed by these
   * echoes expire.
   */
  static final class LeaseEcho {
    private final long leaseFence;
    private long number = Long.MIN_VALUE;
    private long time = Frame.NO_ECHO;
    private long receivedAt;
    private long safeFrom = Long.MIN_VALUE;
    private boolean held;

    /**
     * Creates an echo without any acks.
     *
     * @param leaseFence how long after the arrival of an ack a lease renewed by its echo may hold
     */
    LeaseEcho(long leaseFence) {
      this.leaseFence = leaseFence;
    }

    /** Records an ack. Returns false if this ack or a later one had already arrived. */
    boolean onAck(LinkAck ack, long now) {
      if (ack.number() <= number) {
        return false;
      }
      number = ack.number();
      if (ack.time() > time) {
        time = ack.time();
        receivedAt = now;
      }
      return true;
    }

    /** Stops or resumes the renewal of leases. */
    void hold(boolean hold) {
      held = hold;
    }

    /** Returns the echo for a frame that is sent now. */
    long next() {
      if (held || time == Frame.NO_ECHO) {
        return Frame.NO_ECHO;
      }
      safeFrom = Math.max(safeFrom, receivedAt + leaseFence);
      return time;
    }

    /** Returns the number of the last ack received. */
    long number() {
      return number;
    }

    /** Returns true if all leases renewed so far have expired. */
    boolean isSafe(long now) {
      return safeFrom == Long.MIN_VALUE || now - safeFrom >= 0;
    }

    /** Forgets all acks after the other node's process has exited, which also voids its lease. */
    void reset() {
      number = Long.MIN_VALUE;
      time = Frame.NO_ECHO;
      safeFrom = Long.MIN_VALUE;
      held = false;
    }
  }
}
