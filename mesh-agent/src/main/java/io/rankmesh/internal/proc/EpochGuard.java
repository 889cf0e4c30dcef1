package io.rankmesh.internal.proc;

import io.rankmesh.protocol.Epoch;

/**
 * Tracks the newest epoch of the control plane. Commands of older epochs are stale and must be
 * ignored.
 */
public final class EpochGuard {
  private Epoch newest;

  /** Creates a guard that knows no control plane yet. */
  public EpochGuard() {
    this(new Epoch(0));
  }

  /** Creates a guard for which epochs older than the given one are stale. */
  public EpochGuard(Epoch newest) {
    this.newest = newest;
  }

  /** Makes an epoch the newest known one, unless it is stale. */
  public void observe(Epoch epoch) {
    newest = isStale(epoch) ? newest : epoch;
  }

  /** Forgets all epochs, because those of another mesh are not comparable with them. */
  public void reset() {
    newest = new Epoch(0);
  }

  /** Returns true if a newer control plane has taken over. */
  public boolean isStale(Epoch epoch) {
    return epoch.compareTo(newest) < 0;
  }

  /** Returns the reason why a message of a stale epoch is ignored, for logs and replies. */
  public String whyStale(Epoch epoch) {
    return "it is from epoch " + epoch + ", but the control plane is now in epoch " + newest;
  }

  public Epoch newest() {
    return newest;
  }
}
