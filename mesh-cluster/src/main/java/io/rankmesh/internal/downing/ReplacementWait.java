package io.rankmesh.internal.downing;

import java.time.Duration;

/**
 * How much longer the local procs of a removed host may run, and what they are waited for now.
 *
 * @param left zero once they may be replaced
 */
public record ReplacementWait(Duration left, Cause cause) {

  /** Why the procs of a removed host may still be running. */
  public enum Cause {
    MARGIN("the split brain resolver may not have stopped the host yet"),
    CONFIRMED_LEASE("the host may be paused, and its last lease has not expired yet"),
    UNKNOWN_LEASE(
        "the host may be paused, and nodes that are lost or silent may have renewed its lease");

    private final String text;

    Cause(String text) {
      this.text = text;
    }

    /** Returns the cause as a clause for the log. */
    public String text() {
      return text;
    }
  }
}
