package io.rankmesh.internal.telemetry.service;

import io.rankmesh.service.MemberState;
import io.rankmesh.service.ShardHealth;
import io.rankmesh.topology.WorldId;

/** A service as one node sees it now. Its methods are thread-safe, and send no message. */
public interface ObservedService {
  WorldId id();

  /** Returns the first number above all ranks. It grows with the number of replicas. */
  int size();

  /** Returns whether the service has a rank. Its shards may differ in their replicas. */
  boolean hasRank(int rank);

  /** Returns whether no message waits for a replica, for example because it is new. */
  boolean isDispensable(int rank);

  int countShards(ShardHealth health);

  MemberState state(int rank);

  /**
   * Returns how many messages this node has sent to the member on a rank that are not yet known to
   * have been delivered.
   */
  int waitingMessages(int rank);
}
