package io.rankmesh.internal.link.core;

import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.internal.link.core.Frame.Target;
import io.rankmesh.protocol.routing.Payload;
import java.util.Optional;

/** Receives messages of a link. */
public interface InboundPort {
  /**
   * Accepts the next message. Its handler must call {@link Inbox#begin} first.
   *
   * @return the reason if the port cannot accept the message, for example because the bytes are not
   *     a message of the port's type
   */
  Optional<UndeliverableReason> take(Payload payload, Inbox inbox);

  /** Returns true if waiting messages will never be handled. */
  default boolean isClosed() {
    return false;
  }

  /** Returns a port that does not exist, and therefore returns each message with the reason. */
  static InboundPort missing(UndeliverableReason why) {
    return (payload, inbox) -> Optional.of(why);
  }

  /** Finds the ports of a node. */
  interface Directory {
    /** Returns the port, or a {@link #missing} one if it does not exist. */
    InboundPort find(Target target);
  }
}
