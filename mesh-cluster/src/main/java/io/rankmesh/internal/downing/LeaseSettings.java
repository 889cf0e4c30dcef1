package io.rankmesh.internal.downing;

import com.fasterxml.jackson.annotation.JsonTypeName;
import com.typesafe.config.Config;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.settings.DowningProviders;
import io.rankmesh.internal.settings.Settings;
import io.rankmesh.internal.store.core.Voters;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The settings of leases, derived from the cluster settings.
 *
 * @param duration how long a renewal lasts: as long as a silent node may stay a member
 * @param outage how long hosts may extend each other's leases without the control plane
 * @param majority how many control plane nodes must grant a lease, regardless of how many are
 *     members; those that have left may create another cluster
 * @param longestInterval the most time between two renewals of this node's own lease
 */
@JsonTypeName("lease-settings")
public record LeaseSettings(
    Duration duration, Duration outage, int majority, Duration longestInterval) {
  private static final int RENEWALS = 10;
  private static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(1);

  /** Covers the periodic tasks with which Akka detects, downs and removes a node. */
  private static final Duration REMOVAL_TIME = Duration.ofSeconds(6);

  /** Creates settings with at least one renewal per second. */
  public LeaseSettings(Duration duration, Duration outage, int majority) {
    this(duration, outage, majority, DEFAULT_INTERVAL);
  }

  /**
   * Reads the settings.
   *
   * @throws IllegalArgumentException if a value is invalid; the message names its path
   */
  public static LeaseSettings from(Config config) {
    boolean isControlPlane = config.getStringList("akka.cluster.roles").contains(MeshRoles.SYSTEM);
    return new LeaseSettings(
        duration(config),
        Settings.at(config, "mesh").positiveDuration("tolerated-outage"),
        isControlPlane ? Voters.majority(config.getInt("mesh.control-plane-nodes")) : 1,
        longestInterval(config));
  }

  /**
   * Returns how long a lease lasts after a renewal. Under Akka's split brain resolver, the
   * surviving side of a partition may be unable to renew its leases until the other side is
   * removed, so a lease must last that long. The resolver decides after {@code stable-after}, or up
   * to three quarters of it later if further nodes fall silent.
   */
  private static Duration duration(Config config) {
    Duration stableAfter = config.getDuration("akka.cluster.split-brain-resolver.stable-after");
    Duration silence =
        config
            .getDuration("akka.cluster.failure-detector.acceptable-heartbeat-pause")
            .plus(stableAfter);
    return DowningProviders.isOfMesh(config)
        ? silence
        : silence.plus(stableAfter.multipliedBy(3).dividedBy(4)).plus(REMOVAL_TIME);
  }

  /**
   * Returns the longest interval between renewals of a lease. In an application's cluster, it is at
   * least Akka's heartbeat interval, so that slowing down heartbeats to save traffic also slows
   * down renewals.
   */
  private static Duration longestInterval(Config config) {
    if (DowningProviders.isOfMesh(config)) {
      return DEFAULT_INTERVAL;
    }
    Duration heartbeat = config.getDuration("akka.cluster.failure-detector.heartbeat-interval");
    return Collections.max(List.of(heartbeat, DEFAULT_INTERVAL));
  }

  /**
   * Returns how long a removed host may still run ranks: the duration of its lease, plus a margin
   * for killing them.
   */
  public Duration expiry() {
    return duration.plus(duration.dividedBy(RENEWALS));
  }

  /**
   * Returns how long a host that is no longer a member may still hold its lease.
   *
   * @param isRemoved whether this cluster has removed the host. Otherwise the host belongs to a
   *     former cluster, where the hosts may be extending their leases.
   */
  public Duration afterLoss(boolean isRemoved) {
    return isRemoved ? expiry() : expiry().plus(outage);
  }

  /** Returns the interval between renewals. */
  Duration interval() {
    return min(duration.dividedBy(RENEWALS), longestInterval);
  }

  /**
   * Returns the stricter of these settings and the others: the shorter {@link #duration} and {@link
   * #outage}, and the larger majority.
   */
  LeaseSettings atMost(LeaseSettings other) {
    return new LeaseSettings(
        min(duration, other.duration),
        min(outage, other.outage),
        Math.max(majority, other.majority),
        longestInterval);
  }

  private static Duration min(Duration a, Duration b) {
    return a.compareTo(b) <= 0 ? a : b;
  }
}
