package io.rankmesh.internal.proc.messaging;

import akka.actor.DeadLetterSuppression;
import akka.actor.SuppressedDeadLetter;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.UndeliverableReason.NoSuchName;
import io.rankmesh.internal.link.Delivery;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.proc.ProcSettings;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.routing.ReturnedMessage;
import io.rankmesh.protocol.wire.PayloadCodec;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.PortId;

/**
 * A message in the mailbox of an actor that was sent by name on this node. If the actor terminates
 * before it handles the message, Akka publishes the delivery as a dead letter, and the message is
 * returned to its sender.
 */
public final class LocalDelivery extends Delivery implements DeadLetterSuppression {
  private final ActorId sender;
  private final PortId destination;
  private final Object message;
  private final int hopsLeft;

  LocalDelivery(ActorId sender, PortId destination, Object message, int hopsLeft) {
    this.sender = sender;
    this.destination = destination;
    this.message = message;
    this.hopsLeft = hopsLeft;
  }

  /** Starts returning unhandled messages to their senders. Called once for each ActorSystem. */
  public static void returnUnhandled(ActorSystem<?> system) {
    PayloadCodec codec = new PayloadCodec(system);
    Behavior<SuppressedDeadLetter> behavior =
        Behaviors.receive(
            (context, letter) -> {
              if (letter.message() instanceof LocalDelivery delivery) {
                Links.get(context.getSystem()).returnToSender(delivery.returned(codec));
              }
              return Behaviors.same();
            });
    ActorRef<SuppressedDeadLetter> returner =
        system.systemActorOf(behavior, "mesh-unhandled-messages", ProcSettings.AGENT_DISPATCHER);
    Adapter.toClassic(system)
        .eventStream()
        .subscribe(Adapter.toClassic(returner), SuppressedDeadLetter.class);
  }

  private ReturnedMessage returned(PayloadCodec codec) {
    Payload payload;
    try {
      payload = codec.encode(message);
    } catch (IllegalArgumentException e) { // has no serializer, and therefore can't be resent
      payload = new Payload(0, message.getClass().getName(), new byte[0]);
    }
    return new ReturnedMessage(
        new MessageEnvelope(sender, destination, payload, headers(), hopsLeft),
        new NoSuchName(destination.owner()));
  }

  @Override
  public boolean begin() {
    return true;
  }

  @Override
  public Object message() {
    return message;
  }

  @Override
  public String toString() {
    return "delivery of " + message;
  }
}
