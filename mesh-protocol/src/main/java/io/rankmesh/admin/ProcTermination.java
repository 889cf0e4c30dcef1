package io.rankmesh.admin;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.topology.ProcId;

/** How one proc terminated during a stop. The tail of its output is in its {@link ProcExit}. */
@JsonTypeName("proc-termination")
public record ProcTermination(ProcId proc, ProcExit.Outcome outcome, Step step) {
  /** The escalation step that terminated the proc. */
  @JsonTypeName("proc-termination.step")
  public enum Step {
    /** The proc exited on its own after it was asked to stop. */
    STOPPED,
    /** The host asked the operating system to terminate the process. */
    TERMINATED,
    /** The host killed the process, or abandoned the proc if it is inside the host's JVM. */
    KILLED
  }
}
