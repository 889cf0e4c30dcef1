package io.rankmesh.internal.messaging;

import java.util.BitSet;

/**
 * Records which requests of one ask have left the {@link Outbox}. When the ask times out, it can
 * thus tell which are certainly undelivered, without waiting for the outbox. Thread-safe.
 */
public final class SentRequests {
  private final BitSet sent = new BitSet();
  private boolean isClosed;

  /**
   * Marks the request to a rank as sent. Returns false if the ask has ended, which forbids that.
   */
  synchronized boolean trySend(int rank) {
    if (!isClosed) {
      sent.set(rank);
    }
    return !isClosed;
  }

  /** Records that the request to a rank is back in the outbox, undelivered. */
  synchronized void onRefused(int rank) {
    sent.clear(rank);
  }

  /** Lets no further request be sent. */
  public synchronized void close() {
    isClosed = true;
  }

  /** Returns whether the request to a rank is on its way, or may have been delivered. */
  public synchronized boolean contains(int rank) {
    return sent.get(rank);
  }
}
