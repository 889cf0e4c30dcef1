package io.rankmesh.protocol.proc;

import akka.actor.typed.ActorRef;
import akka.annotation.InternalApi;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.admin.ActorChildren;
import io.rankmesh.admin.ActorInfo;
import io.rankmesh.internal.diagnostics.MeshLinks.NodeLinks;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.diagnostics.WorldUsage.Usage;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Queries about the state of a proc. Sent by clients. */
public sealed interface IntrospectMessage extends ProcMessage {
  /**
   * Requests what is known about a proc or actor. The reply is {@link IntrospectReply} from live
   * state.
   */
  @JsonTypeName("introspect.query")
  record Query(MeshName name, ActorRef<IntrospectReply> replyTo) implements IntrospectMessage {}

  /**
   * Requests the state of the links from this proc's node to other nodes. The reply is {@link
   * NodeLinks}.
   *
   * @hidden
   */
  @InternalApi
  @JsonTypeName("introspect.links")
  record Links(ActorRef<NodeLinks> replyTo) implements IntrospectMessage {}

  /**
   * Requests what this proc is doing. Sent by its host; the reply is {@link WorldStacks} even if
   * actors are blocked.
   *
   * @param allFrames whether stacks include the frames of libraries; empty for no
   * @hidden
   */
  @InternalApi
  @JsonTypeName("introspect.stacks")
  record Stacks(RankSet ranks, Optional<Boolean> allFrames, ActorRef<WorldStacks> replyTo)
      implements IntrospectMessage {}

  /**
   * Requests the resource usage of a JVM proc since the previous request. Sent by its host; the
   * reply is {@link ProcUsage} even if actors are blocked.
   *
   * @hidden
   */
  @InternalApi
  @JsonTypeName("introspect.read-usage")
  record ReadUsage(ActorRef<ProcUsage> replyTo) implements IntrospectMessage {}

  /** Reply to an introspection query. */
  @JsonTypeName("introspect.reply")
  sealed interface IntrospectReply extends ProtocolMessage {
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
     * @param failedActorCount number of failed actors. A proc with a failed actor is
     *     <em>poisoned</em>: it creates no further resources.
     */
    @JsonTypeName("introspect.proc-node")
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
      /** Maximum number of listed children, which limits the size of the message. */
      public static final int MAX_CHILDREN = 1000;

      /** Maximum number of actors whose children are listed, which limits the message's size. */
      public static final int MAX_PARENTS = 50;

      public boolean poisoned() {
        return failedActorCount > 0;
      }
    }

    /** A live or terminated actor. */
    @JsonTypeName("introspect.actor-node")
    record ActorNode(ActorInfo info) implements IntrospectReply {}

    /** No proc or actor with this name is known here. */
    @JsonTypeName("introspect.not-found")
    record NotFound(MeshName name, String message) implements IntrospectReply {}
  }

  /**
   * Reply to {@link IntrospectMessage.ReadUsage}.
   *
   * @param values the JVM's HEAP, GC, TRAFFIC and WAIT, as far as they are known
   * @param ofRanks CPU and WAIT of each proc, if several share the JVM
   * @hidden
   */
  @InternalApi
  @JsonTypeName("introspect.proc-usage")
  record ProcUsage(Map<Measure, Double> values, List<Usage> ofRanks) implements ProtocolMessage {
    public ProcUsage {
      ofRanks = List.copyOf(ofRanks);
      values = Map.copyOf(values);
    }
  }
}
