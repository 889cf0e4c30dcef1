package io.rankmesh.protocol.proc;

import akka.actor.typed.ActorRef;
import io.rankmesh.admin.NodeLinks;
import io.rankmesh.admin.WorldStacks;
import io.rankmesh.topology.MeshName;

/** Queries about the state of a proc. Sent by clients. */
public sealed interface IntrospectMessage extends ProcMessage {
  /**
   * Requests what is known about a proc or actor. The reply is {@link IntrospectReply} from live
   * state.
   */
  record Query(MeshName name, ActorRef<IntrospectReply> replyTo) implements IntrospectMessage {}

  /**
   * Requests the state of the links from this proc's node to other nodes. The reply is {@link
   * NodeLinks}.
   */
  record Links(ActorRef<NodeLinks> replyTo) implements IntrospectMessage {}

  /**
   * Requests what this proc is doing. Sent by its host; the reply is {@link WorldStacks} even if
   * actors are blocked.
   */
  record Stacks(ActorRef<WorldStacks> replyTo) implements IntrospectMessage {}

  /**
   * Requests the resource usage of a JVM proc since the previous request. Sent by its host; the
   * reply is {@link ProcUsage} even if actors are blocked.
   */
  record ReadUsage(ActorRef<ProcUsage> replyTo) implements IntrospectMessage {}
}
