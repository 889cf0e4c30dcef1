package io.rankmesh.protocol.proc;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.admin.ActorChildren;
import io.rankmesh.admin.ActorInfo;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.ProcId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reply to an introspection query. */
public sealed interface IntrospectReply extends MeshSerializable {
  /**
   * The current state of a proc.
   *
   * @param actorCount number of live actors, including those of the mesh itself
   * @param children live and terminated actors; at most {@value #MAX_CHILDREN}
   * @param systemChildren the children that belong to the mesh itself
   * @param stoppedChildren terminated actors that the proc still remembers
   * @param childrenOfActors the children that actors have spawned themselves, for at most {@value
   *     #MAX_PARENTS} parents; set when there are any
   * @param stoppedRetentionCap maximum number of terminated actors that the proc remembers
   * @param failedActorCount number of failed actors; the proc is poisoned if it is more than 0
   */
  record ProcNode(
      ProcId proc,
      int actorCount,
      List<ActorId> children,
      List<ActorId> systemChildren,
      List<ActorId> stoppedChildren,
      Optional<Map<ActorId, ActorChildren>> childrenOfActors,
      int stoppedRetentionCap,
      int failedActorCount,
      Instant asOf)
      implements IntrospectReply {
    /** Limits the size of the message. */
    public static final int MAX_CHILDREN = 1000;

    /** Limits the size of the message. */
    public static final int MAX_PARENTS = 50;

    public boolean poisoned() {
      return failedActorCount > 0;
    }
  }

  /** A live or terminated actor. */
  record ActorNode(ActorInfo info) implements IntrospectReply {}

  /** No proc or actor with this name is known here. The error code is {@code not_found}. */
  record NotFound(MeshName name, String message) implements IntrospectReply {
    /** The machine-readable error code. */
    public static final String CODE = "not_found";
  }
}
