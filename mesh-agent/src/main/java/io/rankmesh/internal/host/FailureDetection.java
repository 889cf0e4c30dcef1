package io.rankmesh.internal.host;

import java.time.Duration;

/**
 * How long a host may be silent before the cluster considers it lost. The host applies the same
 * limits to its JVM procs.
 *
 * @param unreachableAfter duration of silence after which a node counts as unreachable
 * @param removedAfter minimum duration of silence after which a node is removed; its ranks then
 *     start elsewhere
 */
public record FailureDetection(Duration unreachableAfter, Duration removedAfter) {
  private static final int CHECKS = 2;
  private static final int RENEWALS = 10;
  private static final Duration MAX_RENEWAL_INTERVAL = Duration.ofSeconds(1);

  /** Returns the interval at which the host checks its procs. */
  Duration interval() {
    return unreachableAfter.dividedBy(CHECKS);
  }

  /** Returns the interval at which the host passes the deadline of its lease to the guard. */
  Duration renewalInterval() {
    Duration interval = removedAfter.dividedBy(RENEWALS);
    return interval.compareTo(MAX_RENEWAL_INTERVAL) < 0 ? interval : MAX_RENEWAL_INTERVAL;
  }
}
