package io.rankmesh.internal.diagnostics;

import com.fasterxml.jackson.annotation.JsonTypeName;

/** The state of a proc as seen by its host. */
@JsonTypeName("child-state")
public enum ChildState {
  /** The process is being started. */
  STARTING,
  /** The process is running, but the proc has not joined the mesh yet. */
  RUNNING,
  /** The proc has joined the mesh. */
  READY,
  /** The proc has been asked to stop. */
  STOPPING,
  /** The process exited with code 0, on its own or after a stop request. */
  STOPPED,
  /** The host terminated the process after a stop request, for example with a signal. */
  KILLED,
  /**
   * The proc has failed: its process exited with a non-zero code, on its own or after a stop
   * request; it was killed by a signal that the host did not send; or it did not join in time.
   */
  FAILED;

  /** Returns true if the proc has terminated. */
  public boolean isOver() {
    return this == STOPPED || this == KILLED || this == FAILED;
  }
}
