package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.internal.controlplane.core.state.Limits;
import java.time.Duration;

/**
 * Durations in milliseconds, as configured or as measured for pauses and partitions, in a mesh that
 * tolerates about 10 s of silence.
 */
final class Times {
  /** The interval of the cluster's checks. */
  static final long TICK = 500;

  static final long DETECTION_LEAST = 3_600;
  static final long DETECTION_MOST = 6_200;

  /** The time from unreachable to removed: stable-after and the time that the leader needs. */
  static final long REMOVAL_LEAST = 7_000;

  static final long REMOVAL_MOST = 9_000;

  /** The time after its removal in which messages of a node are still accepted. */
  static final long QUARANTINE = 5_000;

  /** The time from the removal of the oldest node to the start of the next control plane. */
  static final long MARGIN = 7_000;

  /** The maximum time for which a removed node still acts, without pauses. */
  static final long SELF_END_MOST = 5_000;

  /** The duration of a host's lease, which is the tolerated silence. */
  static final long HOST_LEASE = DETECTION_LEAST + REMOVAL_LEAST;

  /** The maximum time from the end of a host until its guard has killed its programs. */
  static final long GUARD_MOST = 4_000;

  /** The maximum time from a decision to the arrival of its command, without faults. */
  static final long IN_TRANSIT_MOST = 5_000;

  /** The time for which hosts wait for a sole control-plane node. */
  static final long TOLERATED_OUTAGE = 600_000;

  static final long RESTART_WINDOW = 300_000;
  static final long TAKEOVER_TIMEOUT = 5_000;
  static final long SPAWN_ANSWER = 2_000;
  static final long ANNOUNCE = 500;
  static final long HOST_REPORT = 10_000;
  static final long SUBSCRIPTION_TIMEOUT = 20_000;
  static final long RENEWAL = 5_000;
  static final long SLOW_WRITE = 2_000;
  static final long JOIN_INTERVAL = 250;
  static final long JOIN_INTERVAL_MOST = 5_000;

  /** The interval at which a host repeats a report until it is acknowledged. */
  static final long RETRY = 1_000;

  static final long PROC_START = 45_000;

  static final long KILL_AFTER = 3_000;

  static final long EVICTION = 30_000;

  /**
   * The time for which a world may lack a rank that can restart; short, to keep histories short.
   */
  static final long RECOVERY = 45_000;

  static final long CLOCK_SKEW_MOST = 4_000;

  static final Limits LIMITS =
      new Limits(
          Duration.ofSeconds(6),
          Duration.ofMillis(EVICTION),
          Duration.ofSeconds(5),
          Duration.ofSeconds(1),
          Duration.ofMillis(SLOW_WRITE),
          Duration.ofSeconds(10),
          2_000,
          Duration.ofHours(1),
          Duration.ofSeconds(55),
          Duration.ofMillis(RECOVERY),
          Duration.ofMillis(HOST_LEASE),
          Duration.ofMillis(TOLERATED_OUTAGE));

  /** The time from the last message of a node to its removal, if there is a majority. */
  static final long SILENCE_TO_REMOVAL = DETECTION_MOST + REMOVAL_MOST + 2 * TICK;

  private Times() {}
}
