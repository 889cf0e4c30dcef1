package io.rankmesh.internal.proc.messaging;

import akka.Done;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.CannotDeserialize;
import io.rankmesh.actor.UndeliverableReason.SenderTerminated;
import io.rankmesh.internal.cast.CastHolds;
import io.rankmesh.internal.cast.Held;
import io.rankmesh.internal.link.Link;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.link.core.Holds.Running;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.routing.ReturnedMessage;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A message by name whose outcome is not known yet. Reports the outcome to the sender. A message to
 * the inbox of an actor that is restarting waits in the node's {@link CastHolds}.
 */
final class SentMessage implements Outgoing.Listener, Held {
  private final Router router;
  private final Links links;
  private final CastHolds holds;
  private final MessageEnvelope envelope;
  private final Optional<CompletableFuture<Done>> outcome;
  private final long number;

  // Handed from thread to thread with the message.
  private MessageBody body;
  private boolean isInFlight;

  /**
   * @param outcome present if the sender waits
   */
  SentMessage(Router router, MessageEnvelope envelope, Optional<CompletableFuture<Done>> outcome) {
    this.router = router;
    this.links = router.links;
    this.holds = router.casts.holds();
    this.envelope = envelope;
    this.outcome = outcome;
    this.number = router.casts.nextNumber();
    this.body = envelope.body();
  }

  MessageEnvelope envelope() {
    return envelope;
  }

  /** Returns the proc of the destination. */
  ProcId proc() {
    return actor().owner();
  }

  private ActorId actor() {
    return envelope.destination().owner();
  }

  /** Clients and other ports have no successors, so messages to them are never held. */
  private boolean isForInbox() {
    return envelope.destination().index() == PortId.INBOX && actor().pid() == 0;
  }

  /** Returns the serialized form of a message to another node. */
  Payload payload() {
    return body.payload().orElseThrow();
  }

  /** Sends the message, or holds it. */
  void post(Link link, Target target) {
    if (target.isInbox() && isForInbox()) {
      isInFlight = holds.flights().tryAdd(actor(), target.incarnation());
      if (!isInFlight || holds.contains(actor())) {
        postOrHold(link, target);
        return;
      }
    }
    link.post(new Outgoing(target, payload(), envelope.headers(), this));
  }

  /**
   * The hold may have ended, or not have begun although an earlier incarnation is addressed too.
   */
  private void postOrHold(Link link, Target target) {
    if (isInFlight) {
      arrive();
    } else if (!holds.begin(actor(), () -> router.poll(actor()))) {
      returnToSender(new SenderTerminated());
      return;
    }
    if (!joinHold()) {
      post(link, target);
    }
  }

  /** Adds the message to the hold of its actor. Returns false if there is none. */
  boolean joinHold() {
    return isForInbox()
        && holds.contains(actor())
        && (!serialize() || holds.add(actor(), number, this, payload().size()));
  }

  /** A successor may be on another node. Returns the message to its sender if this fails. */
  private boolean serialize() {
    try {
      body = body.payload().isPresent() ? body : router.serialize(body.message());
      return true;
    } catch (IllegalArgumentException e) {
      returnToSender(new CannotDeserialize(actor() + " is restarting, and " + e.getMessage()));
      return false;
    }
  }

  @Override
  public void resend(int rank, Running proc) {
    router.forgetBefore(proc(), proc.incarnation());

    if (proc.node().equals(links.self())) {
      router.enqueue(this, proc.incarnation());
    } else {
      isInFlight = true;
      holds.flights().add(actor(), proc.incarnation());
      Target target = new Target(envelope.destination(), proc.incarnation());
      links.to(proc.node()).post(new Outgoing(target, payload(), envelope.headers(), this));
    }
  }

  @Override
  public void abandon(int rank, UndeliverableReason why) {
    returnToSender(why);
  }

  @Override
  public boolean isAwaited() {
    return outcome.isPresent();
  }

  @Override
  public void onBegun() {
    arrive();
    outcome.ifPresent(future -> links.outcomes().complete(future, List.of()));
  }

  /**
   * The message is on hold before it stops being in flight, so that the hold does not end early.
   */
  @Override
  public void onReturned(Outgoing message, UndeliverableReason why) {
    boolean wasInFlight = isInFlight;
    isInFlight = false;
    onRejected(why);
    if (wasInFlight) {
      holds.flights().remove(actor());
    }
  }

  private void arrive() {
    if (isInFlight) {
      isInFlight = false;
      holds.flights().remove(actor());
    }
  }

  /** Holds the message if its actor has a successor, and otherwise returns it. */
  void onRejected(UndeliverableReason reported) {
    UndeliverableReason why = isForInbox() ? reported.forActor(actor()) : reported;
    if (!isForInbox() || !holds.awaitsSuccessor(actor(), why)) {
      returnToSender(why);
    } else if (serialize()) {

      if (!holds.addRejected(actor(), number, this, payload().size(), () -> router.poll(actor()))) {
        returnToSender(why);
      }
    }
  }

  void returnToSender(UndeliverableReason why) {
    ReturnedMessage returned = new ReturnedMessage(envelope, why);
    links.returnToSender(returned);
    outcome.ifPresent(future -> links.outcomes().complete(future, List.of(returned)));
  }
}
