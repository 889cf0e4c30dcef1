package io.rankmesh.internal.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.admin.ProcHealth;
import java.util.Optional;

/**
 * What the control plane stores about a rank. Most ranks of a world share one value.
 *
 * @param hasHost false for a proc that has joined by itself
 * @param movedTo the index of its host in the world; empty for the default, {@code rank /
 *     procsPerHost}
 * @param incarnation its newest incarnation; 0 if there is none
 * @param lostIncarnation its newest incarnation that was lost, not stopped as planned; 0 if there
 *     is none
 * @param exit how its newest incarnation has ended, in the phases {@code ENDED} and {@code FAILED}
 */
@JsonTypeName("assignment")
public record Assignment(
    boolean hasHost,
    Optional<Integer> movedTo,
    long incarnation,
    long lostIncarnation,
    Phase phase,
    Optional<ProcHealth> exit) {
  /**
   * The coarse state of a rank in the store. Hosts and procs report the details again after a
   * takeover.
   */
  @JsonTypeName("assignment.phase")
  public enum Phase {
    PENDING,
    ACTIVE,
    STOPPING,
    ENDED,
    FAILED
  }

  public Assignment withExit(ProcHealth other) {
    return new Assignment(
        hasHost, movedTo, incarnation, lostIncarnation, phase, Optional.of(other));
  }
}
