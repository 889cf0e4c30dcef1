package io.rankmesh.service;

import akka.annotation.ApiMayChange;
import akka.annotation.InternalApi;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;

/** What the member on a rank of a service does, according to the control plane. */
@ApiMayChange
public enum MemberState {
  SERVING,
  /** Its preparation or its start is in progress, or waits for its turn. */
  LOADING,
  /** It keeps failing, hangs, or is stuck while it should stop. */
  FAILING,
  /** Its rank is not running, or its node is unreachable. */
  MISSING;

  /**
   * Returns the state of the member on a proc that has joined.
   *
   * @hidden
   */
  @InternalApi
  public static MemberState of(ProcInfo proc) {
    if (!(proc.health() instanceof ProcHealth.Alive)) {
      return MISSING;
    }
    if (proc.isLoading()) {
      return LOADING;
    }
    return proc.failure().isPresent() ? FAILING : SERVING;
  }
}
