package io.rankmesh.protocol.proc;

import akka.actor.typed.ActorRef;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import io.rankmesh.actor.Status;
import io.rankmesh.internal.protocol.Timeouts;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Rank;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.ValueOverlay;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Messages that manage actors as named resources. A resource is created once, and its state remains
 * available after its actor has stopped.
 *
 * <p>An actor that was started with {@link MeshAgentMessage.Gspawn}, such as a member of an actor
 * mesh, can be managed in the same way. Its state is available until another actor takes its name.
 */
public sealed interface ResourceMessage extends ProcMessage {
  /**
   * Creates a resource if the name is not in use. The reply is the {@link ResourceState}
   * afterwards. If the actor fails to start, the reply is a state and not an error. A repetition
   * changes nothing.
   *
   * @param rank the rank that the creator assigns to this proc; if empty, the reply is a Failed
   *     state
   */
  @JsonTypeName("resource.create-or-update")
  record CreateOrUpdate(
      ResourceName name, Optional<Rank> rank, ActorSpec spec, ActorRef<ResourceState> replyTo)
      implements ResourceMessage {}

  /**
   * The actor to start.
   *
   * @param actorType name under which the type is registered
   * @param params serialized parameters of the type
   * @param shape shape of the world, from which the actor derives its coordinates
   */
  @JsonTypeName("resource.actor-spec")
  record ActorSpec(String actorType, Payload params, Shape shape) {}

  /**
   * Stops a resource. There is no reply. Has no effect if the resource is unknown, has stopped or
   * failed to start.
   */
  @JsonTypeName("resource.stop")
  record Stop(ResourceName name, String reason) implements ResourceMessage {}

  /**
   * Stops every actor and then the proc. There is no reply; watch the exit of the proc instead.
   *
   * @param timeout how long the actors may take; by default {@code mesh.proc.stop-actor-timeout}
   */
  @JsonTypeName("resource.stop-all")
  record StopAll(String reason, Optional<Duration> timeout) implements ResourceMessage {
    public StopAll {
      timeout.ifPresent(Timeouts::check);
    }

    public StopAll(String reason) {
      this(reason, Optional.empty());
    }
  }

  /**
   * Requests the status of a resource. The immediate reply is {@link RankStatus}, which is empty
   * for an unknown name.
   */
  @JsonTypeName("resource.get-rank-status")
  record GetRankStatus(ResourceName name, ActorRef<RankStatus> replyTo)
      implements ResourceMessage {}

  /**
   * Requests the state of a resource. The immediate reply is {@link ResourceState}; the status of
   * an unknown name is NotExist.
   */
  @JsonTypeName("resource.get-state")
  record GetState(ResourceName name, ActorRef<ResourceState> replyTo) implements ResourceMessage {}

  /**
   * Same as {@link GetState}, and sets the lifetime of a running actor to {@code expiresAfter} from
   * now, measured on the receiver's clock from the arrival of this message.
   *
   * <p>The owner of an actor mesh sends this message periodically to all members. The next message
   * makes up for a lost one, and a repetition is harmless.
   *
   * @param spawnId if present, the lifetime of an actor from another spawn does not change
   */
  @JsonTypeName("resource.keepalive-get-state")
  record KeepaliveGetState(
      ResourceName name,
      Optional<String> spawnId,
      Duration expiresAfter,
      ActorRef<ResourceState> replyTo)
      implements ResourceMessage {
    public KeepaliveGetState {
      requireNotNegative(expiresAfter);
    }

    static void requireNotNegative(Duration expiresAfter) {
      if (expiresAfter.isNegative()) {
        throw new IllegalArgumentException("expiresAfter must be >= 0, was " + expiresAfter);
      }
    }
  }

  /** The name of a resource on a proc. The resource's actor has the same name. */
  @JsonTypeName("resource.name")
  record ResourceName(@JsonValue String value) implements Comparable<ResourceName> {
    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public ResourceName {
      if (!ActorId.isActorName(value)) {
        throw new IllegalArgumentException(
            "resource name must match [A-Za-z_][A-Za-z0-9_-]*, was \"" + value + "\"");
      }
    }

    @Override
    public int compareTo(ResourceName other) {
      return value.compareTo(other.value);
    }

    @Override
    public String toString() {
      return value;
    }
  }

  /**
   * The state of a resource.
   *
   * @param actor empty when the actor was never started
   * @param timestamp time of the last change on the proc's clock
   */
  @JsonTypeName("resource.resource-state")
  record ResourceState(
      ResourceName name, Status status, Optional<ActorState> actor, Instant timestamp)
      implements ProtocolMessage {
    /** The actor of a resource. */
    @JsonTypeName("resource.resource-state.actor-state")
    public record ActorState(
        ActorId actorId, Rank createRank, List<ActorSupervisionEvent> supervisionEvents) {}
  }

  /** The status of a resource on one rank. Empty when the resource is unknown. */
  @JsonTypeName("resource.rank-status")
  record RankStatus(ValueOverlay<Status> overlay) implements ProtocolMessage {}
}
