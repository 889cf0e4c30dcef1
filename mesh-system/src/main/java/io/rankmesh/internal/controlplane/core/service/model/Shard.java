package io.rankmesh.internal.controlplane.core.service.model;

import java.util.ArrayList;
import java.util.List;

/** The replicas of one part of a service's data. */
public final class Shard {
  private final int number;
  private final long bytes;
  private final int wantedReplicas;
  private final List<ServiceRank> replicas = new ArrayList<>();
  private final List<Host> faultyHosts = new ArrayList<>();
  private boolean isStored;
  private boolean isResized;

  Shard(int number, long bytes, int wantedReplicas) {
    this.number = number;
    this.bytes = bytes;
    this.wantedReplicas = wantedReplicas;
  }

  public int number() {
    return number;
  }

  /** Returns the largest size that a host has declared for a replica; 0 if none has. */
  public long bytes() {
    return bytes;
  }

  /** Returns what a replica counts for in the balance. An undeclared size weighs 1. */
  public long weight() {
    return Math.max(1, bytes);
  }

  public int wantedReplicas() {
    return wantedReplicas;
  }

  /** Returns whether its number of replicas has changed while the cluster was at rest. */
  public boolean isResized() {
    return isResized;
  }

  void markResized() {
    isResized = true;
  }

  public List<ServiceRank> replicas() {
    return replicas;
  }

  /** Returns the hosts on which a replica has failed to start, or has an overdue load. */
  public List<Host> faultyHosts() {
    return faultyHosts;
  }

  /** Returns whether any host has its files. */
  public boolean isStored() {
    return isStored;
  }

  void markStored() {
    isStored = true;
  }

  public boolean isServing() {
    return replicas.stream().anyMatch(ServiceRank::isServing);
  }

  public boolean servesOnVersionOf(Host host) {
    return replicas.stream().anyMatch(rank -> rank.isServing() && rank.host().hasVersionOf(host));
  }

  /** Returns whether it has had a fault on some host, and serves on none. */
  public boolean isBroken() {
    return !faultyHosts.isEmpty() && !isServing();
  }

  /** Returns whether any of its replicas {@linkplain ServiceRank#isInDoubt is in doubt}. */
  public boolean isInDoubt() {
    for (ServiceRank rank : replicas) {
      if (rank.isInDoubt()) {
        return true;
      }
    }
    return false;
  }
}
