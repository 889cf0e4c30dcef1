package io.rankmesh;

/** Determines what happens to an actor mesh when a member fails. */
public enum FailurePolicy {
  /** Stops the other members. The actor mesh then fails, and its owner is notified. */
  FAIL_MESH,
  /** Keeps the other members running. The actor mesh fails when all members have failed. */
  FAIL_RANK,
  /**
   * Restarts the failed member while the others keep running. If its proc is lost, the member
   * restarts as soon as its rank has a new proc. If a member fails too often, the other members are
   * stopped and the actor mesh fails, as with {@link #FAIL_MESH}.
   */
  REPLACE_RANK
}
