package io.rankmesh.protocol.system;

import com.fasterxml.jackson.annotation.JsonTypeName;

/** How the lifecycles of a proc and the system depend on each other. */
@JsonTypeName("proc-lifecycle")
public enum ProcLifecycle {
  /**
   * The loss of the proc has no consequences. A proc that joins with this lifecycle can be reached
   * by name, but is not supervised and not a member of a world. A world of such procs is never
   * evicted.
   */
  DETACHED,
  /** The proc is supervised and a member of its world. */
  MANAGED_BY_SYSTEM,
  /** The proc is supervised. The whole system stops when the proc exits. */
  MANAGING_SYSTEM
}
