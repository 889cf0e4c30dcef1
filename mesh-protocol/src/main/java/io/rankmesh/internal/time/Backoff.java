package io.rankmesh.internal.time;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** The lengths of successive waits, which double up to a limit. Not thread-safe. */
public final class Backoff {
  private final Duration first;
  private final Duration longest;
  private Duration next;

  public Backoff(Duration first, Duration longest) {
    this.first = first;
    this.longest = longest;
    this.next = first;
  }

  /** Returns the length of the next wait, and doubles that of the one after it. */
  public Duration next() {
    Duration wait = next;
    next = Collections.min(List.of(wait.multipliedBy(2), longest));
    return wait;
  }

  /** Returns what {@link #next} would return. */
  public Duration peek() {
    return next;
  }

  public void reset() {
    next = first;
  }
}
