package io.rankmesh.protocol.proc;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.Status;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Rank;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The state of a resource.
 *
 * @param actor empty when the actor was never started
 * @param timestamp time of the last change on the proc's clock
 */
public record ResourceState(
    ResourceName name, Status status, Optional<ActorState> actor, Instant timestamp)
    implements MeshSerializable {
  /** The actor of a resource. */
  public record ActorState(
      ActorId actorId, Rank createRank, List<ActorSupervisionEvent> supervisionEvents) {}
}
