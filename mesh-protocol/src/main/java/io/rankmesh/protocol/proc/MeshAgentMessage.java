package io.rankmesh.protocol.proc;

import akka.actor.typed.ActorRef;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.internal.protocol.Timeouts;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.proc.ResourceMessage.KeepaliveGetState;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Rank;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * Messages that configure a proc's agent, and start and stop actors by type name.
 *
 * <p>Each spawn of an actor mesh has a unique id. A request with a spawn id does not affect an
 * actor of the same name from another spawn. A request without one applies to any actor of the
 * name.
 */
public sealed interface MeshAgentMessage extends ProcMessage {
  /**
   * Makes an agent part of a mesh. An agent can be configured only once. The reply is a {@link
   * ConfigureReply}: the rank, or a refusal when the agent was configured before.
   *
   * @param rank the rank of the proc in the mesh
   * @param forwarder the control plane that resolves the addresses that are not in {@code
   *     addressBook}
   * @param supervisor receives supervision events
   * @param addressBook procs that can be reached directly
   * @param recordSupervisionEvents whether events are kept when there is no supervisor
   */
  @JsonTypeName("agent.configure")
  record Configure(
      Rank rank,
      ProcAddress forwarder,
      Optional<ActorRef<ActorSupervisionEvent>> supervisor,
      Map<ProcId, ProcAddress> addressBook,
      boolean recordSupervisionEvents,
      ActorRef<ConfigureReply> replyTo)
      implements MeshAgentMessage {}

  /**
   * Requests whether this agent is configured, and its rank. The reply is {@link ConfigureReply}.
   */
  @JsonTypeName("agent.status")
  record Status(ActorRef<ConfigureReply> replyTo) implements MeshAgentMessage {}

  /**
   * Starts an actor of a type under a name. Sent by clients; the reply is {@link GspawnResult}. A
   * name that is in use is an error, so a repetition never starts a second actor.
   *
   * @param actorType name under which the type is registered, or its qualified name, {@code
   *     com.example.Greeter#greeter}
   * @param actorName name of the new actor, {@code [A-Za-z_][A-Za-z0-9_-]*}
   * @param params serialized parameters of the type
   * @param shape shape of the world, from which the actor derives its coordinates
   * @param members ranks of the actor mesh; empty for all ranks of the world
   * @param expiresAfter lifetime of the actor unless {@link KeepaliveGetState} extends it, measured
   *     on the receiver's clock from the start of the actor. Empty when the actor runs until it is
   *     stopped.
   * @param spawnId the same for all members of an actor mesh, also after they restart
   */
  @JsonTypeName("agent.gspawn")
  record Gspawn(
      String actorType,
      String actorName,
      Payload params,
      Shape shape,
      Optional<Slice> members,
      Optional<Duration> expiresAfter,
      Optional<String> spawnId,
      ActorRef<GspawnResult> replyTo)
      implements MeshAgentMessage {
    public Gspawn {
      expiresAfter.ifPresent(KeepaliveGetState::requireNotNegative);
    }

    /** Creates a request for a mesh on all ranks. */
    public Gspawn(
        String actorType,
        String actorName,
        Payload params,
        Shape shape,
        Optional<Duration> expiresAfter,
        Optional<String> spawnId,
        ActorRef<GspawnResult> replyTo) {
      this(actorType, actorName, params, shape, Optional.empty(), expiresAfter, spawnId, replyTo);
    }
  }

  /**
   * Stops one actor after the messages in its mailbox. Sent by clients; the reply is {@link
   * StopActorResult}.
   *
   * <p>The agent interrupts the actor when {@code timeout} has expired, and replies when the actor
   * has stopped. If the actor does not stop even then, the agent replies a while later. If the
   * actor does not exist or belongs to another spawn, the agent replies NotFound immediately. The
   * agent handles other messages in the meantime.
   */
  @JsonTypeName("agent.stop-actor")
  record StopActor(
      ActorId actor,
      Optional<String> spawnId,
      Duration timeout,
      String reason,
      ActorRef<StopActorResult> replyTo)
      implements MeshAgentMessage {
    public StopActor {
      Timeouts.check(timeout);
    }
  }

  /** Reply to Configure and Status. */
  @JsonTypeName("agent.configure-reply")
  sealed interface ConfigureReply extends ProtocolMessage {
    /** The agent is configured and has this rank. */
    @JsonTypeName("agent.configure-reply.configured")
    record Configured(Rank rank) implements ConfigureReply {}

    /** After Configure: the agent was already configured. After Status: the agent has no rank. */
    @JsonTypeName("agent.configure-reply.not-configured")
    record NotConfigured(Refusal refusal) implements ConfigureReply {}
  }

  /** Reply to Gspawn. */
  @JsonTypeName("agent.gspawn-result")
  sealed interface GspawnResult extends ProtocolMessage {
    /**
     * The actor is running.
     *
     * @param rank the rank of the proc in its world
     * @param reference accepts the message type that the actor type was registered with
     * @param startedAt start time on the proc's clock. Earlier failures belong to previous actors
     *     of the same name.
     */
    @JsonTypeName("agent.gspawn-result.success")
    record Success(Rank rank, ActorId actorId, ActorRef<?> reference, Instant startedAt)
        implements GspawnResult {}

    /**
     * No actor was started.
     *
     * @param text begins with the name of the actor and the reason
     * @param isProcStopping whether the proc had begun to stop, and so starts no actor at all
     */
    // Named as in hyperactor. It shadows java.lang.Error, but is always used qualified.
    @SuppressWarnings("AvoidCommonTypeNames")
    @JsonTypeName("agent.gspawn-result.error")
    record Error(Rank rank, String text, boolean isProcStopping) implements GspawnResult {}
  }

  /** Reply to StopActor. */
  @JsonTypeName("agent.stop-actor-result")
  sealed interface StopActorResult extends ProtocolMessage {
    ActorId actor();

    /** The actor has stopped in time. */
    @JsonTypeName("agent.stop-actor-result.success")
    record Success(ActorId actor) implements StopActorResult {}

    /** The actor was interrupted after its timeout, and has stopped. */
    @JsonTypeName("agent.stop-actor-result.aborted")
    record Aborted(ActorId actor) implements StopActorResult {}

    /** The actor was interrupted after this time, but is still running. */
    @JsonTypeName("agent.stop-actor-result.timeout")
    record Timeout(ActorId actor, Duration after) implements StopActorResult {}

    /** No such actor is running on this proc. */
    @JsonTypeName("agent.stop-actor-result.not-found")
    record NotFound(ActorId actor) implements StopActorResult {}
  }
}
