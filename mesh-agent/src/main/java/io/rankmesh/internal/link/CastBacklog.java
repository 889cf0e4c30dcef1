package io.rankmesh.internal.link;

import io.rankmesh.internal.link.core.LinkSettings;

/** Bounds the casts in the mailbox of one actor. Thread-safe. */
public final class CastBacklog {
  private int casts;
  private long bytes;
  private boolean isLagging;

  /**
   * Counts a cast for the mailbox. Returns false if the mailbox is full, or the actor lags behind.
   *
   * @param size of the serialized message, in bytes
   */
  public synchronized boolean add(long size, LinkSettings limits) {
    if (isLagging || casts >= limits.maxCastLoad() || bytes >= limits.queueBytes()) {
      return false;
    }
    casts++;
    bytes += charge(size, limits);
    return true;
  }

  /** Counts a cast that has left the mailbox. */
  public synchronized void remove(long size, LinkSettings limits) {
    casts--;
    bytes -= charge(size, limits);
    isLagging &= casts > 0;
  }

  /** Refuses further casts until the mailbox is empty, because the actor has held up others. */
  public synchronized void markLagging() {
    isLagging = casts > 0;
  }

  public synchronized boolean isLagging() {
    return isLagging;
  }

  public synchronized boolean isEmpty() {
    return casts == 0;
  }

  /** No single cast fills the mailbox, so that others can wait behind one of any size. */
  private static long charge(long size, LinkSettings limits) {
    return Math.min(size, limits.queueBytes() / 4);
  }
}
