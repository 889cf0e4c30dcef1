package io.rankmesh.admin;

import com.fasterxml.jackson.annotation.JsonTypeName;

/** A signal that can be sent to ranks. LOCAL procs ignore all but {@link #KILL}. */
@JsonTypeName("signal")
public enum Signal {
  /**
   * SIGUSR1 for the rank's own process, but not for its children. A JVM proc ignores it unless its
   * code has installed a handler.
   */
  USR1,
  /** SIGUSR2, like {@link #USR1}. */
  USR2,
  /** Suspends a program and its descendants. Other procs ignore it. */
  STOP,
  /** Resumes a program and its descendants. Other procs ignore it. */
  CONT,
  /** Kills the rank's process and its descendants. Aborts the actors of a LOCAL proc. */
  KILL
}
