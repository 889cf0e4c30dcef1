package io.rankmesh.internal.controlplane.core.allocation;

/** A condition that a host must meet to take a rank. */
interface Rule {

  /**
   * Returns whether the rank may start on the host, or move there. The rank does not count among
   * the host's {@link Host#ranks} yet. A plan may ask this millions of times, so it must be quick,
   * and it must change nothing.
   */
  Ruling check(ServiceRank rank, Host host);
}
