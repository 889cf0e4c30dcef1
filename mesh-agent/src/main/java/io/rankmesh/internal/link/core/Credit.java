package io.rankmesh.internal.link.core;

import io.rankmesh.internal.link.core.Destinations.Destination;

/**
 * Flow control: the receiver's limit on the bytes of sent messages that it has not started to
 * handle. The message that reaches the limit may exceed it, so any size fits. Beyond the limit,
 * each destination can still use a small share, so that a slow or large message to one destination
 * does not stop the others.
 */
final class Credit {
  private static final int SHARES = 64;

  /**
   * The most envelopes that may be sent and not yet handled. The limit in bytes is not enough,
   * because a cast's envelopes share one payload.
   */
  private static final int MAX_ENVELOPES = 1 << 19;

  private static final int SHARE_OF_ENVELOPES = 256;

  private long limit;
  private long used;
  private int envelopes;

  Credit(long limit) {
    this.limit = limit;
  }

  void setLimit(long bytes) {
    limit = bytes;
  }

  boolean admits(Outgoing message) {
    return fits(message.destination(), limit / SHARES, SHARE_OF_ENVELOPES);
  }

  /**
   * Returns whether an envelope may travel with the others of its cast. Its destination gets twice
   * the usual share, because equally fast receivers acknowledge at different times.
   */
  boolean admitsWithOthers(Outgoing message) {
    return fits(
        message.destination(), 2 * (limit / SHARES) + message.size(), 2 * SHARE_OF_ENVELOPES);
  }

  private boolean fits(Destination destination, long shareOfBytes, int shareOfEnvelopes) {
    return (used < limit || destination.sentBytes <= shareOfBytes)
        && (envelopes < MAX_ENVELOPES || destination.sent < shareOfEnvelopes);
  }

  /**
   * Counts an envelope against the limit until {@link #release}. Envelopes that are sent together
   * count their shared payload once.
   */
  void charge(Outgoing message) {
    used += message.transfer().charged++ == 0 ? message.size() : 0;
    add(message, 1);
  }

  void release(Outgoing message) {
    used -= --message.transfer().charged == 0 ? message.size() : 0;
    add(message, -1);
  }

  private void add(Outgoing message, int sign) {
    envelopes += sign;
    message.destination().sent += sign;
    message.destination().sentBytes += sign * message.size();
  }
}
