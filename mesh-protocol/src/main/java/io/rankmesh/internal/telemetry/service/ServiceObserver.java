package io.rankmesh.internal.telemetry.service;

import io.rankmesh.actor.FailureCause;

/**
 * Receives what one node sees of one service. Its methods are called concurrently, sometimes under
 * a lock, so they must neither block nor throw.
 */
public interface ServiceObserver {
  /** How many of the ranks or shards that an ask needs have answered with a value. */
  enum AskOutcome {
    /** All of them. */
    SUCCESS,
    /** Some of them. */
    PARTIAL,
    /** None, or the ask was aborted before it had their results. */
    FAILURE,
    /** The caller has cancelled the ask. */
    CANCELLED
  }

  /** Called when an ask that this node has sent to the service completes. */
  void onAsk(AskOutcome outcome, long nanos);

  /** A rank has answered a request of this node with a value, this long after it was sent. */
  void onReply(int rank, long nanos);

  /** A request of this node to a rank has ended without a value. */
  void onFailure(int rank, FailureCause cause);

  /** Called when this node hedges a read, that is, repeats it to another replica of a shard. */
  void onHedge();

  /** This node has dropped a message that had waited too long, as its sender or its receiver. */
  void onExpired(int rank);

  /** A member on this node has ended, and will be started again. */
  void onRestart(int rank);

  /** The service has got further replicas, or has given some up. */
  void onReplicasChanged();

  /** A rank now runs on another node than before. */
  void onMove();
}
