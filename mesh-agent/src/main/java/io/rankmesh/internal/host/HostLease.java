package io.rankmesh.internal.host;

import java.time.Duration;

/**
 * A host's permission to run ranks that can be restarted elsewhere. The control plane replaces such
 * ranks only after this lease has expired or was released (docs/adr/quorums-and-leases.md).
 * Thread-safe; no method blocks.
 */
public interface HostLease {
  /** The result of {@link #remaining} on a host whose ranks no other node can replace. */
  Duration UNLIMITED = Duration.ofDays(365);

  /**
   * Returns the time until the lease expires, by the monotonic clock; zero if it is not held. The
   * latest result replaces earlier ones, even if it is shorter. Cheap enough to call per message.
   */
  Duration remaining();

  /** Returns the interval at which the lease is renewed. */
  Duration renewalInterval();

  /**
   * Reports whether the host runs any rank, restartable or not. The cluster waits longer for a
   * silent host that does.
   */
  default void setHasRanks(boolean hasRanks) {}

  /** Returns how much longer the hosts that this node has seen downed may run local procs. */
  default Duration timeOfDownedHosts() {
    return Duration.ZERO;
  }

  /** Reports that all ranks of the host have stopped, and that it will start no more. */
  default void release() {}
}
