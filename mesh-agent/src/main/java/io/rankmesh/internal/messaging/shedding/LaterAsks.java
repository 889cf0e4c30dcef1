package io.rankmesh.internal.messaging.shedding;

/**
 * How long a caller's sessions have lately gone on after their first ask. A shard that gets only
 * that ask can't know, and would leave no time for the later ones. Thread-safe.
 */
public final class LaterAsks {
  private final Samples durations = new Samples(16);

  /** Records the time from the end of a session's first ask to that of a later one. */
  public synchronized void add(long duration, long now) {
    durations.add(duration, now);
  }

  /** Returns how much of its timeout a first ask should leave. */
  public synchronized long reserve(long timeout, long now) {
    durations.forgetBefore(now - AskKind.MEMORY * timeout);
    return durations.max();
  }
}
