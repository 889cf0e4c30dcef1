package io.rankmesh.internal.protocol;

import akka.actor.DeadLetterSuppression;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.PortId;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * An envelope that is returned to its sender. The mesh logs and drops it if the sender has no
 * listener, or the listener has terminated. Akka therefore need not log it as a dead letter.
 *
 * @param receiver what the text calls the receiver; empty for the name of its actor or port
 */
public record ReturnedMessage(
    MessageEnvelope envelope, FailureCause cause, Optional<String> receiver)
    implements Undeliverable, DeadLetterSuppression {

  public ReturnedMessage(MessageEnvelope envelope, FailureCause cause) {
    this(envelope, cause, Optional.empty());
  }

  public ReturnedMessage withReceiver(String name) {
    return new ReturnedMessage(envelope, cause, Optional.of(name));
  }

  @Override
  public ActorId sender() {
    return envelope.sender();
  }

  @Override
  public PortId destination() {
    return envelope.destination();
  }

  @Override
  public Object message() {
    return envelope.body().message();
  }

  @Override
  public Class<?> messageType() {
    return envelope.body().type();
  }

  @Override
  public OptionalLong sizeBytes() {
    return envelope.body().size() == 0 && envelope.body().payload().isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(envelope.body().size());
  }

  @Override
  public String toString() {
    PortId port = destination();
    return "%s: a %s from %s was returned: %s"
        .formatted(
            receiver.orElse((port.index() == PortId.INBOX ? port.owner() : port).toString()),
            envelope.body(),
            sender(),
            cause);
  }
}
