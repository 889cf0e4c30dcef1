package io.rankmesh.internal.controlplane;

import akka.actor.typed.ActorRef;
import io.rankmesh.internal.protocol.ControlTransport;
import io.rankmesh.internal.protocol.Notification.ReplyInTransit;
import io.rankmesh.internal.protocol.Notification.ReplyReturned;

/** Sends replies that grow with the size of a world to clients that repeat their requests. */
public record LargeReplies(ControlTransport transport) {

  /** Sends a reply, unless an earlier one is in transit. */
  public <T> void send(ActorRef<T> replyTo, T reply) {
    if (!confirmIfInTransit(replyTo)) {
      transport
          .send(replyTo, reply)
          .whenComplete((done, failure) -> {
            if (failure != null) {
              new ReplyReturned(String.valueOf(failure.getMessage())).sendTo(replyTo);
            }
          });
    }
  }

  /** Returns whether an earlier reply is in transit, and tells the client if so. */
  public boolean confirmIfInTransit(ActorRef<?> replyTo) {
    boolean isInTransit = transport.isSendingTo(replyTo);
    if (isInTransit) {
      new ReplyInTransit().sendTo(replyTo);
    }
    return isInTransit;
  }
}
