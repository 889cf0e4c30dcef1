package io.rankmesh.internal.controlplane;

import com.typesafe.config.Config;
import io.rankmesh.internal.controlplane.core.state.Limits;
import io.rankmesh.internal.settings.ProcStartTimeout;
import io.rankmesh.internal.settings.Settings;
import io.rankmesh.internal.settings.ToleratedSilence;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The settings of the control plane, from the section {@code mesh.system}.
 *
 * @param limits timeouts and limits for worlds and procs
 * @param announceInterval interval between requests to a new host to announce itself
 * @param hostReportInterval interval at which the procs of a host are compared with the goals
 * @param spawnReplyTimeout how long a host may take to reply to a start request before it is resent
 * @param takeoverTimeout how long requests wait for procs to rejoin after a takeover
 * @param subscriptionTimeout how long a subscription lasts without renewal
 * @param silentCreatorTimeout how long a world outlasts a creator that may only be paused
 * @param waitingRequests how many messages are stashed while the control plane loads the stored
 *     state, or until hosts and procs have reported
 */
public record SystemSettings(
    Limits limits,
    Duration announceInterval,
    Duration hostReportInterval,
    Duration spawnReplyTimeout,
    Duration subscriptionTimeout,
    Duration silentCreatorTimeout,
    Duration takeoverTimeout,
    int waitingRequests) {
  private static final String EVICTION = "world-eviction-timeout";

  /** The time in which users can still inspect a world that can't recover. */
  private static final Duration AUTO_EVICTION = Duration.ofSeconds(30);

  /**
   * Reads {@code mesh.system}.
   *
   * @param root the whole configuration of the actor system
   * @throws IllegalArgumentException naming the path of a bad value
   */
  public static SystemSettings from(Config root) {
    Settings in = Settings.at(root, "mesh.system");
    Duration silence = ToleratedSilence.from(root);
    Duration outage = Settings.at(root, "mesh").positiveDuration("tolerated-outage");
    return new SystemSettings(
        new Limits(
            in.positiveDuration("advanced.stop-margin"),
            in.positiveDurationOrAuto(EVICTION, AUTO_EVICTION),
            Settings.at(root, "mesh.client").duration("grace-period"),
            in.positiveDuration("advanced.retry-interval"),
            in.positiveDuration("advanced.slow-write-threshold"),
            in.positiveDuration("rebalance-delay"),
            in.integer("max-processes-per-host", 1, 100_000),
            in.positiveDuration("completed-world-retention"),
            in.positiveDurationOrAuto(
                "change-timeout", longest(derivedChangeTimeout(root), silence.plusSeconds(10))),
            in.positiveDurationOrAuto(EVICTION, longest(outage, silence, AUTO_EVICTION)),
            silence,
            outage),
        in.positiveDuration("advanced.announce-interval"),
        in.positiveDuration("advanced.host-report-interval"),
        in.positiveDuration("advanced.spawn-retry-interval"),
        in.positiveDuration("subscription-timeout"),
        in.duration("silent-creator-timeout"),
        in.positiveDuration("advanced.takeover-timeout"),
        in.integer("advanced.max-waiting-requests", 1, Integer.MAX_VALUE));
  }

  /**
   * Returns the shortest time for which a silent creator keeps its worlds after its last renewal.
   * That is the tolerated silence plus one renewal interval.
   */
  Duration leastCreatorSilence() {
    return limits.toleratedSilence().plus(subscriptionTimeout.dividedBy(4));
  }

  Duration longestCreatorSilence() {
    return longest(silentCreatorTimeout, leastCreatorSilence());
  }

  private static Duration longest(Duration... times) {
    return Collections.max(List.of(times));
  }

  /**
   * Returns the default timeout of a restart, move or drain. It outlasts a host's wait for a proc,
   * so that the error has the cause that the host reports.
   */
  private static Duration derivedChangeTimeout(Config root) {
    Duration start = ProcStartTimeout.from(root);
    return Duration.ofSeconds(Math.max(55, start.toSeconds() + 10));
  }
}
