package io.rankmesh.internal.messaging;

import io.rankmesh.actor.FailureCause;
import java.util.Optional;

/** Where an envelope goes next. */
public sealed interface Route {
  /** Returns the node to which an envelope for this rank would go now, if any. */
  default Optional<String> nodeOf(int rank) {
    if (this instanceof ToService service) {
      return service.outbox().nodeOf(rank);
    }
    return this instanceof ToNode to ? Optional.of(to.node()) : Optional.empty();
  }

  /**
   * To a node, which may be this one.
   *
   * @param node {@code akka://mesh@host:port}
   */
  record ToNode(String node) implements Route {}

  /** To a port on this node that the sender has already found. */
  record ToPort(Port port) implements Route {}

  /**
   * To the ranks of a service, wherever and whenever they can take it. Only a {@link Cast} has this
   * route.
   */
  record ToService(Outbox outbox) implements Route {}

  /** Back to the sender, because the receiver is known to be gone. */
  record Back(FailureCause why) implements Route {}
}
