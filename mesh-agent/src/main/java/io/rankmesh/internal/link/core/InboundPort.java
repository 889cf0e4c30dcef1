package io.rankmesh.internal.link.core;

import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.Labels;
import java.util.Optional;

/** Receives messages of a link, in two steps: it reads a message, and then delivers it. */
public interface InboundPort {
  /**
   * Deserializes a message. Called on {@code mesh.serialization-dispatcher} if the message is
   * large, and otherwise on the link's thread. The message may never be delivered.
   *
   * @throws IllegalArgumentException if the bytes are not a message of the port's type; the message
   *     is then returned with this error
   */
  Arrival read(Payload payload);

  /** Returns true if waiting messages will never be handled. */
  default boolean isClosed() {
    return false;
  }

  /** Returns why the port takes no more messages, if it is not just that the actor is gone. */
  default Optional<UndeliverableReason> whyClosed() {
    return Optional.empty();
  }

  /** Returns true if further messages must wait in the link, because the node is about to exit. */
  default boolean isPaused() {
    return false;
  }

  /** Returns a port that does not exist, and therefore returns each message with the reason. */
  static InboundPort missing(UndeliverableReason why) {
    return payload -> Arrival.rejected(why);
  }

  /** A message that has been read. */
  interface Arrival {
    /**
     * Delivers the message. Called on the link's thread, in the order of its lane; must not block.
     * The handler of the message must call {@link Inbox#begin} first.
     *
     * @return the reason if the port cannot accept the message
     */
    Optional<UndeliverableReason> deliver(Inbox inbox, Labels headers);

    /** Returns a message that is returned to its sender. */
    static Arrival rejected(UndeliverableReason why) {
      return (inbox, headers) -> Optional.of(why);
    }
  }

  /** Finds the ports of a node. */
  interface Directory {
    /** Returns the port, or a {@link #missing} one if it does not exist. */
    InboundPort find(Target target);
  }
}
