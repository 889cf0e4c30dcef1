package io.rankmesh.actor;

/** The kind of reason why a member has no answer. */
public enum FailureKind {
  /** The member did not answer in time. */
  NO_REPLY,
  /** The question could not be delivered to the member. */
  UNDELIVERABLE,
  /** The actor has terminated. */
  ACTOR_TERMINATED,
  /** The proc of the member was lost. */
  PROC_LOST,
  /** The world was stopped or evicted. */
  WORLD_TERMINATED,
  /** The answer can't be serialized or has the wrong type. */
  INVALID_REPLY
}
