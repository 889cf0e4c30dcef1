package io.rankmesh.protocol.proc;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.topology.ActorId;
import java.time.Duration;

/** Reply to StopActor. */
public sealed interface StopActorResult extends MeshSerializable {
  ActorId actor();

  /** The actor has stopped in time. */
  record Success(ActorId actor) implements StopActorResult {}

  /** The actor was interrupted after its timeout, and has stopped. */
  record Aborted(ActorId actor) implements StopActorResult {}

  /** The actor was interrupted after this time, but is still running. */
  record Timeout(ActorId actor, Duration after) implements StopActorResult {}

  /** No such actor is running on this proc. */
  record NotFound(ActorId actor) implements StopActorResult {}
}
