package io.rankmesh.internal.link.core;

/**
 * Decides when a sender retransmits. If the other node reports missing messages, all messages in
 * flight are retransmitted. After a timeout, a single probe frame is sent with exponential backoff
 * until an ack arrives.
 */
final class RetransmitTimer {
  private static final long LONGEST = 10; // multiple of the initial timeout
  private static final long NEVER = Long.MAX_VALUE;

  private final long first;
  private long pause;
  private long due = NEVER;
  private long gapAfter = -1;
  private long gapReportedAt;
  private boolean probing;
  private boolean probed;

  RetransmitTimer(long first) {
    this.first = first;
    this.pause = first;
  }

  /** Records that a frame with messages was sent. */
  void sent(long now) {
    if (due == NEVER) {
      due = now + pause;
    }
    probed = probing;
  }

  /** Returns false while a single probe frame waits for its ack. */
  boolean maySend() {
    return !probed;
  }

  /**
   * Processes an ack. Returns true if all messages in flight must be retransmitted.
   *
   * @param progress whether the ack accepts more messages than earlier acks
   * @param inFlight whether messages are still in flight
   */
  boolean onAck(LinkAck ack, boolean progress, boolean inFlight, long now) {
    boolean again = probing;
    probing = false;
    probed = false;
    if (progress || !inFlight) {
      pause = first;
      due = inFlight ? now + pause : NEVER;
    }
    if (ack.resend() && (gapAfter != ack.accepted() || now - gapReportedAt >= first)) {
      gapAfter = ack.accepted();
      gapReportedAt = now;
      again = true;
    }
    return again;
  }

  /**
   * Returns true if the timeout has expired. The messages in flight are then retransmitted,
   * starting with a single frame.
   */
  boolean isDue(long now) {
    if (due == NEVER || now - due < 0) {
      return false;
    }
    pause = Math.min(2 * pause, LONGEST * first);
    due = now + pause;
    probing = true;
    probed = false;
    return true;
  }

  /**
   * Resets the timer for a new epoch. A single frame is sent first, to probe whether the other node
   * responds.
   */
  void begin() {
    pause = first;
    due = NEVER;
    gapAfter = -1;
    probing = true;
    probed = false;
  }

  /** Returns true while the sender waits for the first ack, or for an ack after a timeout. */
  boolean isProbing() {
    return probing;
  }
}
