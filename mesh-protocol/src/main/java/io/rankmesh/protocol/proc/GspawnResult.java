package io.rankmesh.protocol.proc;

import akka.actor.typed.ActorRef;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Rank;
import java.time.Instant;

/** Reply to Gspawn. */
public sealed interface GspawnResult extends MeshSerializable {
  /**
   * The actor is running.
   *
   * @param rank the rank of the proc in its world
   * @param reference accepts the message type that the actor type was registered with
   * @param startedAt start time on the proc's clock. Earlier failures belong to previous actors of
   *     the same name.
   */
  record Success(Rank rank, ActorId actorId, ActorRef<?> reference, Instant startedAt)
      implements GspawnResult {}

  /**
   * No actor was started.
   *
   * @param text begins with the name of the actor and the reason
   * @param isProcStopping whether the proc had begun to stop, and so starts no actor at all
   */
  record Error(Rank rank, String text, boolean isProcStopping) implements GspawnResult {}
}
