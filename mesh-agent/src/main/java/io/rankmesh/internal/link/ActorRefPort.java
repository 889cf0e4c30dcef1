package io.rankmesh.internal.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import akka.actor.ActorPath;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.internal.link.core.DeliveryCounter;
import io.rankmesh.internal.link.core.InboundPort;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.wire.PayloadCodec;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The port on which a node receives internal messages that are addressed to an {@link ActorRef}.
 * The reference travels as the last attachment of the payload.
 */
record ActorRefPort(ActorRefResolver resolver, PayloadCodec codec) implements InboundPort {
  static final PortId ID = WorldId.SYSTEM.proc(0).actor("refs", 0).inbox();

  private record Addressed(ActorRef<Object> recipient, Object message) {}

  /** Addresses a message to an actor on another node. */
  Outgoing address(ActorPath recipient, Payload message, String lane, Outgoing.Listener listener) {
    List<byte[]> attachments = new ArrayList<>(message.attachments());
    attachments.add(recipient.toSerializationFormat().getBytes(UTF_8));
    MessageBody body =
        MessageBody.serialized(Object.class, withAttachments(message, attachments), this::decode);
    Target target = new Target(ID, Target.FOR_REPLIES, lane);
    return new Outgoing(MessageEnvelope.of(ID.owner(), ID, body), target, listener);
  }

  @Override
  public MessageBody read(Payload payload) {
    return MessageBody.of(decode(payload));
  }

  private Addressed decode(Payload payload) {
    List<byte[]> attachments = payload.attachments();
    int last = attachments.size() - 1;
    return new Addressed(
        resolver.resolveActorRef(new String(attachments.get(last), UTF_8)),
        codec.decode(withAttachments(payload, attachments.subList(0, last)), Object.class));
  }

  @Override
  public Optional<FailureCause> receive(
      MessageEnvelope envelope, DeliveryCounter inbox, long number) {
    if (envelope.body().message() instanceof Addressed addressed
        && inbox.begin(System.nanoTime())) {
      addressed.recipient().tell(addressed.message());
    }
    return Optional.empty();
  }

  private static Payload withAttachments(Payload payload, List<byte[]> attachments) {
    return new Payload(payload.serializerId(), payload.manifest(), payload.bytes(), attachments);
  }
}
