package io.rankmesh.internal.proc.messaging;

import akka.actor.DeadLetterSuppression;
import akka.actor.SuppressedDeadLetter;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.NoSuchName;
import io.rankmesh.internal.link.Delivery;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.proc.ProcSettings;
import io.rankmesh.topology.Labels;

/**
 * A message in the mailbox of an actor that was sent by name on this node. If the actor terminates
 * before it handles the message, Akka publishes the delivery as a dead letter, and the message is
 * returned to its sender. Dead letters are best effort, so the port also keeps the deliveries whose
 * senders wait, and returns them when it closes.
 */
public final class LocalDelivery extends Delivery implements DeadLetterSuppression {
  private final SentMessage sent;
  private final Object message;
  private final LocalPort<?> port;

  LocalDelivery(SentMessage sent, Object message, LocalPort<?> port) {
    this.sent = sent;
    this.message = message;
    this.port = port;
  }

  /**
   * Starts returning unhandled messages to their senders, and logging the returned messages whose
   * listener has terminated. Called once for each ActorSystem.
   */
  public static void returnUnhandled(ActorSystem<?> system) {
    Behavior<SuppressedDeadLetter> behavior =
        Behaviors.receive(
            (context, letter) -> {
              if (letter.message() instanceof LocalDelivery delivery) {
                delivery.abandon();
              } else if (letter.message() instanceof Undeliverable returned) {
                Links.get(context.getSystem()).lost(returned);
              }
              return Behaviors.same();
            });
    ActorRef<SuppressedDeadLetter> returner =
        system.systemActorOf(behavior, "mesh-unhandled-messages", ProcSettings.AGENT_DISPATCHER);
    Adapter.toClassic(system)
        .eventStream()
        .subscribe(Adapter.toClassic(returner), SuppressedDeadLetter.class);
  }

  /** Enqueues the message, or returns it to its sender. */
  void enqueue() {
    if (sent.isAwaited()) {
      port.awaited.add(this);
    }
    port.hand(message, this).ifPresent(this::returnToSender);
  }

  /** Returns the message, because its receiver has terminated. */
  void abandon() {
    returnToSender(port.whyClosed().orElseGet(() -> new NoSuchName(port.id().owner())));
  }

  private void returnToSender(UndeliverableReason why) {
    if (settle()) {
      sent.returnToSender(why);
    }
  }

  @Override
  public boolean begin() {
    boolean begins = settle();
    if (begins) {
      sent.onBegun();
    }
    return begins;
  }

  /** Returns false if the message already has an outcome. */
  private boolean settle() {
    return !sent.isAwaited() || port.awaited.remove(this);
  }

  @Override
  public Labels headers() {
    return sent.envelope().headers();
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
