package io.rankmesh.internal.link.core;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.Payload;
import java.util.Optional;

/** Receives the envelopes of a link, in two steps: it reads a payload, and then takes envelopes. */
public interface InboundPort {
  /**
   * Returns the body that all receivers of a payload share. Called on {@code
   * mesh.serialization-dispatcher} if the payload is large or {@link #mayBlockInRead}, and
   * otherwise on the link's thread.
   *
   * @throws IllegalArgumentException if that fails; the message is then returned with this error
   */
  MessageBody read(Payload payload);

  /** Returns whether {@link #read} runs code of the application, even for a small payload. */
  default boolean mayBlockInRead() {
    return false;
  }

  /**
   * Takes an envelope. Called on the link's thread, in the order of its lane; must not block. The
   * handler of the message must call {@link DeliveryCounter#begin} first.
   *
   * @param number identifies the message for {@link DeliveryCounter#reject}
   * @return the reason if the port cannot accept the message
   */
  Optional<FailureCause> receive(MessageEnvelope envelope, DeliveryCounter inbox, long number);

  /** Returns true if waiting messages will never be handled. A port does not open again. */
  default boolean isClosed() {
    return false;
  }

  /** Returns why the port takes no more messages. Present if it is closed, or is about to close. */
  default Optional<FailureCause> whyClosed() {
    return Optional.empty();
  }

  /** A port that does not exist, and therefore returns each message with the reason. */
  record Missing(FailureCause why) implements InboundPort {
    @Override
    public MessageBody read(Payload payload) {
      throw new IllegalArgumentException(why.toString());
    }

    @Override
    public Optional<FailureCause> receive(
        MessageEnvelope envelope, DeliveryCounter inbox, long number) {
      return whyClosed();
    }

    @Override
    public boolean isClosed() {
      return true;
    }

    @Override
    public Optional<FailureCause> whyClosed() {
      return Optional.of(why);
    }
  }

  /** Finds the ports of a node. */
  interface Finder {
    /** Returns the port, or a {@link Missing} one if it does not exist. */
    InboundPort find(Target target);
  }
}
