package io.rankmesh.internal.link.core;

/** Decides when a sender without progress probes the other node, with exponential backoff. */
final class ProbeTimer {
  private static final long LONGEST = 5; // the longest pause, as a multiple of the first

  private final long first;
  private long pause;
  private long due;

  ProbeTimer(long first) {
    this.first = first;
  }

  /** Starts the initial pause, after progress or when there is something new to wait for. */
  void restart(long now) {
    pause = first;
    due = now + pause;
  }

  /** Delays the next probe, because the other node has just responded. */
  void postpone(long now) {
    due = now + pause;
  }

  /** Returns the earliest time of the next probe. */
  long next(long now) {
    return now - due < 0 ? due : now;
  }

  /** Returns true if a probe is due, and starts a longer pause. */
  boolean isDue(long now) {
    if (now - due < 0) {
      return false;
    }
    pause = Math.min(2 * pause, LONGEST * first);
    due = now + pause;
    return true;
  }
}
