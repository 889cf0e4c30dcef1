package io.rankmesh.internal.controlplane.core.state;

import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.protocol.system.WorldRequest.Recovery;
import java.time.Duration;

/**
 * The timeouts and limits for the decisions of the control plane.
 *
 * @param stopMargin how long the control plane waits for hosts after the grace period of a world
 * @param worldEviction how long a world may be unhealthy because of its procs
 * @param gracePeriod the grace period of a world that nobody has created
 * @param retry interval at which an expired deadline is checked again after a takeover, until hosts
 *     and procs have reported
 * @param processesPerHost how many procs of a world a host may run as separate processes
 * @param worldRetention how long a world is kept after all its programs have exited
 * @param changeTimeout how long a change may make no progress, apart from grace periods
 */
public record Limits(
    Duration stopMargin,
    Duration worldEviction,
    Duration gracePeriod,
    Duration retry,
    int processesPerHost,
    Duration worldRetention,
    Duration changeTimeout) {
  /** Returns how long a world may lack a rank. Before a joint restart, the other ranks stop. */
  public Duration recoveryTime(WorldRequest world) {
    boolean isJoint = world.recovery() instanceof Recovery.Respawn respawn && respawn.isJoint();
    return isJoint ? worldEviction.plus(world.gracePeriod()) : worldEviction;
  }

  /** Returns how long the control plane waits for procs that have this grace period. */
  public Duration stopTimeout(Duration gracePeriodOfProcs) {
    return gracePeriodOfProcs.plus(stopMargin);
  }
}
