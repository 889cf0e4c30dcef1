package io.rankmesh.topology;

import com.fasterxml.jackson.annotation.JsonTypeName;

/**
 * Identifies one incarnation of a proc. It distinguishes a restarted proc from its predecessor,
 * even when rank, host and port are the same.
 *
 * @param number the incarnation number, which increases each time the rank is started. The control
 *     plane assigns it in SpawnProc. A host uses its start time in epoch milliseconds.
 * @param nodeUid the unique id that Akka assigned to the proc's actor system
 */
@JsonTypeName("incarnation")
public record Incarnation(long number, long nodeUid) {
  public Incarnation {
    if (number < 0) {
      throw new IllegalArgumentException("the incarnation number must be >= 0, was " + number);
    }
  }

  /**
   * Returns true if this incarnation started after {@code other}. Two incarnations with the same
   * incarnation number are not ordered.
   */
  public boolean isNewerThan(Incarnation other) {
    return number > other.number;
  }
}
