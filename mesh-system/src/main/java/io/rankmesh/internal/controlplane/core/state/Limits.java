package io.rankmesh.internal.controlplane.core.state;

import java.time.Duration;

/**
 * The timeouts and limits for the decisions of the control plane.
 *
 * @param stopGrace minimum time that the control plane waits for a stopping world
 * @param stopMargin the time that hosts get in addition to the procs' own timeout, to terminate and
 *     kill
 * @param worldEviction how long a world may be unhealthy because of its procs
 * @param procStop the default stop timeout of procs. It applies to evicted worlds, and to all procs
 *     when the proc that manages the system is lost.
 * @param retry interval at which an expired deadline is checked again after a takeover, until hosts
 *     and procs have reported
 * @param processesPerHost how many procs of a world a host may run as separate processes
 * @param worldRetention how long a world is kept after all its programs have exited
 */
public record Limits(
    Duration stopGrace,
    Duration stopMargin,
    Duration worldEviction,
    Duration procStop,
    Duration retry,
    int processesPerHost,
    Duration worldRetention) {
  /** Returns how long the control plane waits for a world whose procs have this stop timeout. */
  public Duration grace(Duration procTimeout) {
    Duration least = procTimeout.plus(stopMargin);
    return least.compareTo(stopGrace) > 0 ? least : stopGrace;
  }
}
