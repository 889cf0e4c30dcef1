package io.rankmesh.actor;

/** Why a member did not reply. */
public enum FailureKind {
  /** The member did not reply in time. */
  NO_REPLY,
  /** The request could not be delivered to the member. */
  UNDELIVERABLE,
  /** The actor has terminated. */
  ACTOR_TERMINATED,
  /** The proc of the member was lost. */
  PROC_LOST,
  /** The proc of the member was stopped for a restart, move or drain. */
  STOPPED_ON_REQUEST,
  /** The world was stopped or evicted. */
  WORLD_TERMINATED,
  /** The reply cannot be serialized or deserialized, is too large, or has the wrong type. */
  INVALID_REPLY,
  /** The member has replied, but its reply could not be delivered to the caller. */
  REPLY_LOST
}
