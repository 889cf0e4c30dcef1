package io.rankmesh.admin;

import io.rankmesh.topology.ProcId;

/** The end of one proc. The last lines of its output are in the report of its exit. */
public record ProcTermination(ProcId proc, ProcExit.Outcome outcome, Step step) {
  /** The step that ended a proc. */
  public enum Step {
    /** The proc ended by itself after it was notified to stop. */
    STOPPED,
    /** The host asked the operating system to terminate the process. */
    TERMINATED,
    /** The host killed the process, or gave up the proc if it is inside the host's JVM. */
    KILLED
  }
}
