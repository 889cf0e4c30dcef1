package io.rankmesh.internal.downing;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides when the local procs and the control plane of a removed node have stopped, in a cluster
 * with Akka's split brain resolver (docs/adr/0008). The resolver stops the ActorSystem of such a
 * host within its removal margin. A paused host can't stop, so the lease that this node has last
 * confirmed must also have expired. Times are monotonic, in nanoseconds. Thread-safe.
 */
final class RemovalMargin {
  private final Duration margin;
  private final Duration leaseExpiry;
  private final long startedNs;
  private long takeoverNs;
  private long hostsStoppedNs;
  private final Map<String, Long> confirmedNs = new HashMap<>();
  private final Map<String, Long> removedNs = new HashMap<>();

  /**
   * @param margin Akka's {@code down-removal-margin}
   * @param leaseExpiry how long a host may run ranks after a renewal of its lease
   */
  RemovalMargin(Duration margin, Duration leaseExpiry, long nowNs) {
    this.margin = margin;
    this.leaseExpiry = leaseExpiry;
    this.startedNs = nowNs;
    this.takeoverNs = nowNs;
    this.hostsStoppedNs = nowNs;
  }

  /** Records that this node has confirmed the lease of a host. */
  synchronized void confirmed(String host, long nowNs) {
    confirmedNs.put(host, nowNs);
  }

  /**
   * Records the removal of a node, so that a control plane that starts here later does not wait for
   * the whole margin again.
   */
  synchronized void removed(String node, long nowNs) {
    long keptNs = margin.plus(leaseExpiry).multipliedBy(2).toNanos();
    confirmedNs.values().removeIf(at -> nowNs - at > keptNs);
    removedNs.values().removeIf(at -> nowNs - at > keptNs);
    removedNs.putIfAbsent(node, nowNs);
  }

  /** Records that a node that may run the control plane is downed. */
  synchronized void predecessorDowned(long nowNs) {
    takeoverNs = nowNs + margin.toNanos();
  }

  /** Records that a host is downed. Another node may just have renewed its lease. */
  synchronized void hostDowned(long nowNs) {
    if (!margin.isZero()) {
      hostsStoppedNs = nowNs + Math.max(margin.toNanos(), leaseExpiry.toNanos());
    }
  }

  /** Returns how much longer any downed host may run local procs. */
  synchronized Duration untilHostsStopped(long nowNs) {
    return Duration.ofNanos(Math.max(0, hostsStoppedNs - nowNs));
  }

  /** Returns how much longer a control plane may run on a downed node. */
  synchronized Duration untilTakeover(long nowNs) {
    return Duration.ofNanos(Math.max(0, takeoverNs - nowNs));
  }

  /**
   * Returns how much longer the local procs of a removed host may run; empty if the cluster has no
   * margin to rely on.
   */
  synchronized Optional<Duration> left(String host, long nowNs) {
    Duration ofMargin = margin.minusNanos(nowNs - removedNs.getOrDefault(host, nowNs));
    Duration ofLease = leaseExpiry.minusNanos(nowNs - confirmedNs.getOrDefault(host, startedNs));
    return Optional.of(Collections.max(List.of(Duration.ZERO, ofMargin, ofLease)))
        .filter(any -> !margin.isZero());
  }
}
