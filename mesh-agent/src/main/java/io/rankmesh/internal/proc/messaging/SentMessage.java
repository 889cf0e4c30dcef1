package io.rankmesh.internal.proc.messaging;

import akka.Done;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.internal.link.LinkedProc;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.routing.ReturnedMessage;
import io.rankmesh.topology.ProcId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A message by name whose outcome is not known yet. Reports the outcome to the sender.
 *
 * @param outcome present if the sender waits
 */
record SentMessage(
    Links links,
    LinkedProc sender,
    MessageEnvelope envelope,
    Optional<CompletableFuture<Done>> outcome)
    implements Outgoing.Listener {
  /** Returns the proc of the destination. */
  ProcId proc() {
    return envelope.destination().owner().owner();
  }

  /** Returns the serialized form of a message to another node. */
  Payload payload() {
    return envelope.body().payload().orElseThrow();
  }

  @Override
  public boolean isAwaited() {
    return outcome.isPresent();
  }

  @Override
  public void onBegun() {
    outcome.ifPresent(future -> links.outcomes().complete(future, List.of()));
  }

  @Override
  public void onReturned(Outgoing message, UndeliverableReason why) {
    returnToSender(why);
  }

  void returnToSender(UndeliverableReason why) {
    ReturnedMessage returned = new ReturnedMessage(envelope, why);
    if (links.local(sender.id()) == sender) {
      links.returnToSender(returned);
    } else { // a later proc of its name must not get it
      links.lost(returned);
    }
    outcome.ifPresent(future -> links.outcomes().complete(future, List.of(returned)));
  }
}
