package io.rankmesh.internal.link;

import akka.actor.ActorIdentity;
import akka.actor.Identify;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import io.rankmesh.internal.link.LinkMessage.AckMessage;
import io.rankmesh.internal.link.LinkMessage.FrameMessage;
import io.rankmesh.internal.link.core.Frame;
import io.rankmesh.internal.link.core.LinkAck;
import io.rankmesh.internal.wire.TypedSelection;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link LinkEndpoint} of another node, and sends a link's frames to it. Not thread-safe.
 *
 * <p>Frames go only to the endpoint's reference. A selection would copy them, and Artery could
 * reorder the two kinds of message. The node may have been restarted, so each probe and the first
 * frame of each epoch also check the reference with an {@link Identify}. That check avoids the
 * selection too, which would make Artery reconnect to a node that it has quarantined.
 */
final class RemoteEndpoint {
  private static final Identify LOOKUP = new Identify("lookup");
  private static final Identify CHECK = new Identify("check");

  private final TypedSelection<FrameMessage> selection;
  private final String ackTo;
  private final akka.actor.ActorRef identityTo;
  private @Nullable ActorRef<FrameMessage> endpoint;

  /**
   * The first frame that was sent since the last ack. It is sent again as soon as a new endpoint is
   * found, so that the link need not wait for its next probe.
   */
  private @Nullable Frame unanswered;

  RemoteEndpoint(
      ActorSystem<?> system,
      String node,
      ActorRef<AckMessage> ackTo,
      ActorRef<ActorIdentity> identityTo) {
    this.selection = new TypedSelection<>(system, node + LinkEndpoint.PATH);
    this.ackTo = ActorRefResolver.get(system).toSerializationFormat(ackTo);
    this.identityTo = Adapter.toClassic(identityTo);
  }

  /** Sends a frame. It may be lost while the endpoint is unknown; the link then retransmits it. */
  void send(Frame frame) {
    if (unanswered == null) {
      unanswered = frame;
    }
    if (endpoint != null) {
      boolean mayBeFirst = frame.number() == 1 || frame.chunks().isEmpty();
      endpoint.tell(new FrameMessage(frame, mayBeFirst ? ackTo : ""));
    }
    if (frame.chunks().isEmpty() ? frame.ackRequested() : frame.number() == 1) {
      identify();
    }
  }

  private void identify() {
    if (endpoint == null) {
      selection.toClassic().tell(LOOKUP, identityTo);
    } else {
      Adapter.toClassic(endpoint).tell(CHECK, identityTo);
    }
  }

  void onAck(LinkAck ack) {
    if (unanswered != null && unanswered.epoch() == ack.epoch()) {
      unanswered = null;
    }
  }

  /** Forgets a frame of an earlier epoch, whose messages were returned or queued again. */
  void onEpoch(long epoch) {
    if (unanswered != null && unanswered.epoch() != epoch) {
      unanswered = null;
    }
  }

  void onIdentity(ActorIdentity identity) {
    Optional<ActorRef<FrameMessage>> found = identity.getActorRef().map(Adapter::toTyped);
    if (identity.correlationId().equals(CHECK.messageId())) {
      if (found.isEmpty()) {
        selection.toClassic().tell(LOOKUP, identityTo);
      }
    } else if (found.isPresent() && !found.get().equals(endpoint)) {
      endpoint = found.get();
      if (unanswered != null) {
        endpoint.tell(new FrameMessage(unanswered, ackTo));
      }
    }
  }
}
