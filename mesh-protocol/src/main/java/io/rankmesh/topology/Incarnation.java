package io.rankmesh.topology;

/**
 * Identifies one incarnation of a proc. It distinguishes a restarted proc from its predecessor,
 * even when rank, host and port are the same.
 *
 * @param start increases with every start of a rank. The control plane assigns it in SpawnProc. A
 *     proc that joins on its own uses its start time in epoch milliseconds.
 * @param nodeUid the unique id that Akka assigned to the proc's actor system
 */
public record Incarnation(long start, long nodeUid) {
  public Incarnation {
    if (start < 0) {
      throw new IllegalArgumentException("start must be >= 0, was " + start);
    }
  }

  /**
   * Returns true if this incarnation started after {@code other}. Two incarnations with the same
   * start are not ordered.
   */
  public boolean isNewerThan(Incarnation other) {
    return start > other.start;
  }
}
