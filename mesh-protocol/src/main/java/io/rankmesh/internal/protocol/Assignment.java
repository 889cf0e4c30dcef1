package io.rankmesh.internal.protocol;

import io.rankmesh.admin.ProcHealth;
import java.util.Optional;

/**
 * What the control plane stores about a rank. Most ranks of a world share one value.
 *
 * @param hasHost false for a proc that has joined by itself
 * @param movedTo its host rank, unless that is the one that its number determines
 * @param start its newest start; 0 if there is none
 * @param lostStart its newest start that was lost, not stopped as planned; 0 if there is none
 * @param exit how its newest start has ended, in the phases {@code ENDED} and {@code FAILED}
 */
public record Assignment(
    boolean hasHost,
    Optional<Integer> movedTo,
    long start,
    long lostStart,
    Phase phase,
    Optional<ProcHealth> exit) {
  /** The state of the rank, without what hosts and procs report again after a takeover. */
  public enum Phase {
    PENDING,
    ACTIVE,
    STOPPING,
    ENDED,
    FAILED
  }

  public Assignment withExit(ProcHealth other) {
    return new Assignment(hasHost, movedTo, start, lostStart, phase, Optional.of(other));
  }
}
