package io.rankmesh.internal.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import io.rankmesh.internal.link.core.InboundPort;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.wire.PayloadCodec;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The port of a node for messages that are addressed to an {@link ActorRef}. The reference travels
 * as the last attachment of the payload.
 */
record ReplyPort(ActorRefResolver resolver, PayloadCodec codec) implements InboundPort {
  private static final PortId ID = WorldId.SYSTEM.proc(0).actor("replies", 0).inbox();

  /** Addresses a message to an actor on another node. */
  Outgoing address(
      ActorRef<?> recipient, Payload message, String lane, Outgoing.Listener listener) {
    List<byte[]> attachments = new ArrayList<>(message.attachments());
    attachments.add(resolver.toSerializationFormat(recipient).getBytes(UTF_8));
    // Replies have their own lanes, so that they never wait for the actors of the other node.
    Target target = new Target(ID, Target.FOR_REPLIES, "replies of " + lane);
    return new Outgoing(target, withAttachments(message, attachments), listener);
  }

  @Override
  public Arrival read(Payload payload) {
    List<byte[]> attachments = payload.attachments();
    int last = attachments.size() - 1;
    ActorRef<Object> recipient = resolver.resolveActorRef(new String(attachments.get(last), UTF_8));
    Object message =
        codec.decode(withAttachments(payload, attachments.subList(0, last)), Object.class);
    return (inbox, headers) -> {
      if (inbox.begin(System.nanoTime())) {
        recipient.tell(message);
      }
      return Optional.empty();
    };
  }

  private static Payload withAttachments(Payload payload, List<byte[]> attachments) {
    return new Payload(payload.serializerId(), payload.manifest(), payload.bytes(), attachments);
  }
}
