package io.rankmesh.internal.proc;

import akka.actor.typed.Behavior;
import akka.japi.function.Function;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.util.Objects;

/**
 * A service as one node has declared it. It never leaves that node, so its behaviour may use any of
 * the node's objects.
 *
 * @param name the name of the service's world, and of the member on each rank
 * @param behavior creates the behaviour for each start of a member, on the member's thread
 */
public record ServiceDeclaration<M>(
    WorldId name, Shape shape, Class<M> messages, Function<SpawnContext, Behavior<M>> behavior) {
  /** The most ranks of a service. A single node must be able to run all of them. */
  private static final int MAX_RANKS = 10_000;

  public ServiceDeclaration {
    Objects.requireNonNull(messages, "messages");
    Objects.requireNonNull(behavior, "behavior");
    if (name.isReserved() || name.name().equals(ProcMessage.AGENT_NAME)) {
      throw new IllegalArgumentException(
          "service "
              + name
              + ": the name is reserved; choose one other than system, user or proc_agent that does not start with \"host\"");
    }
    if (!shape.isKnown() || shape.size() > MAX_RANKS) {
      throw new IllegalArgumentException(
          "service %s: its shape must have 1 to %s ranks, was %s"
              .formatted(name, MAX_RANKS, shape));
    }
  }

  /** Throws IllegalArgumentException if a later declaration has another shape or message type. */
  public void requireSameAs(ServiceDeclaration<?> later) {
    if (!shape.equals(later.shape) || !messages.equals(later.messages)) {
      throw new IllegalArgumentException(
          "service %s: this node has already declared it with the shape %s and messages of %s; choose another name"
              .formatted(name, shape, messages.getName()));
    }
  }
}
