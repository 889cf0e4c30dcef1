package io.rankmesh.internal.controlplane.simulation;

/** What may go wrong in a history. The fewer faults it has, the stricter are its checks. */
enum FaultLevel {
  /** The control plane moves, and clients are killed. */
  TAKEOVERS(0),
  /** Some ranks also crash each time. */
  CRASHES(0.12),
  /** Any process may also be killed or paused, and the network may be partitioned. */
  ALL(0.02);

  /** The probability that a rank crashes each time. */
  final double crashing;

  FaultLevel(double crashing) {
    this.crashing = crashing;
  }

  static FaultLevel any(VirtualClock clock) {
    return clock.chance(0.6) ? ALL : clock.chance(0.7) ? TAKEOVERS : CRASHES;
  }
}
