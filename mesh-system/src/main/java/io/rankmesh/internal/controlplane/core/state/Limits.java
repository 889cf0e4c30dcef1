package io.rankmesh.internal.controlplane.core.state;

import java.time.Duration;
import java.time.Instant;

/**
 * The timeouts and limits for the decisions of the control plane.
 *
 * @param stopMargin how long the control plane waits for hosts after the grace period of a world
 * @param worldEviction how long a world may lack a rank that is lost for good
 * @param gracePeriod the grace period of a world that nobody has created
 * @param retry interval at which an expired deadline is checked again after a takeover, until hosts
 *     and procs have reported
 * @param slowWrite how long a write of the state may wait before it counts as overdue
 * @param rebalanceDelay how long no host must have joined before services spread
 * @param processesPerHost how many procs of a world a host may run as separate processes
 * @param worldRetention how long a world is kept after all its programs have exited
 * @param changeTimeout how long a change may make no progress, apart from grace periods
 * @param worldRecovery how long a world may lack a rank that can still restart
 * @param toleratedSilence how long a node, proc or client may be silent without losing work
 * @param toleratedOutage how long hosts keep their ranks without a control plane
 */
public record Limits(
    Duration stopMargin,
    Duration worldEviction,
    Duration gracePeriod,
    Duration retry,
    Duration slowWrite,
    Duration rebalanceDelay,
    int processesPerHost,
    Duration worldRetention,
    Duration changeTimeout,
    Duration worldRecovery,
    Duration toleratedSilence,
    Duration toleratedOutage) {
  /** Returns how long a host is silent until it is removed and its lease has expired. */
  public Duration hostLossTime() {
    return toleratedSilence.multipliedBy(21).dividedBy(10);
  }

  /**
   * Returns whether a node has been unreachable for so long that it must have fallen silent rather
   * than exited. The threshold is half the tolerated silence: an exit is detected within seconds,
   * whereas a silent node stays unreachable for at least two thirds of that time.
   */
  public boolean isSilence(Instant unreachableSince, Instant now) {
    return !unreachableSince.plus(toleratedSilence.dividedBy(2)).isAfter(now);
  }

  /** Returns how long the control plane waits for procs that have this grace period. */
  public Duration stopTimeout(Duration gracePeriodOfProcs) {
    return gracePeriodOfProcs.plus(stopMargin);
  }
}
