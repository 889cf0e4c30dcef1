package io.rankmesh.internal.controlplane;

import com.typesafe.config.Config;
import io.rankmesh.internal.controlplane.core.state.Limits;
import io.rankmesh.internal.settings.Settings;
import java.time.Duration;

/**
 * The settings of the control plane, from the section {@code mesh.system}.
 *
 * @param limits timeouts and limits for worlds and procs
 * @param announceInterval interval between requests to a new host to announce itself
 * @param hostReportInterval interval at which the procs of a host are compared with the goals
 * @param spawnReplyTimeout how long a host may take to reply to a start request before it is resent
 * @param restoreTime how long the control plane waits for procs to rejoin after a failover
 * @param subscriptionLease how long a subscription lasts without renewal
 * @param silentCreatorTimeout how long a world outlasts a creator that may only be paused
 * @param slowWriteThreshold how long requests wait for a write before they are served without it
 * @param waitingRequests how many messages are stashed while the control plane loads the stored
 *     state, or until hosts and procs have reported
 */
public record SystemSettings(
    Limits limits,
    Duration announceInterval,
    Duration hostReportInterval,
    Duration spawnReplyTimeout,
    Duration subscriptionLease,
    Duration silentCreatorTimeout,
    Duration restoreTime,
    Duration slowWriteThreshold,
    int waitingRequests) {
  /**
   * Reads {@code mesh.system}.
   *
   * @param root the whole configuration of the actor system
   * @throws IllegalArgumentException naming the path of a bad value
   */
  public static SystemSettings from(Config root) {
    Settings in = Settings.at(root, "mesh.system");
    return new SystemSettings(
        new Limits(
            in.positiveDuration("advanced.stop-margin"),
            in.positiveDuration("world-eviction-timeout"),
            Settings.at(root, "mesh.client").duration("grace-period"),
            in.positiveDuration("advanced.retry-interval"),
            in.integer("max-processes-per-host", 1, 100_000),
            in.positiveDuration("completed-world-retention"),
            in.positiveDurationOrAuto("change-timeout", derivedChangeTimeout(root))),
        in.positiveDuration("advanced.announce-interval"),
        in.positiveDuration("advanced.host-report-interval"),
        in.positiveDuration("advanced.spawn-retry-interval"),
        in.positiveDuration("subscription-lease"),
        in.duration("silent-creator-timeout"),
        in.positiveDuration("advanced.restore-time"),
        in.positiveDuration("advanced.slow-write-threshold"),
        in.integer("advanced.max-waiting-requests", 1, Integer.MAX_VALUE));
  }

  /** Outlasts a host's wait for a proc, so that the error contains the cause that it reports. */
  private static Duration derivedChangeTimeout(Config root) {
    Duration start = Settings.at(root, "mesh.host").duration("proc-start-timeout");
    return Duration.ofSeconds(Math.max(55, start.toSeconds() + 10));
  }
}
