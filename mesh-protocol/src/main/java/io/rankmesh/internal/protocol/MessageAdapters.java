package io.rankmesh.internal.protocol;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.japi.pf.PFBuilder;
import java.util.function.UnaryOperator;

/**
 * Lets an actor with a sealed protocol receive messages of other protocols at its own reference.
 *
 * <p>Akka's {@code messageAdapter} returns a second reference, which neither the actor's creator
 * nor another node can know. It also wraps a message before the mailbox, whereas these adapters
 * leave a dead letter as it was sent.
 */
public final class MessageAdapters {
  private MessageAdapters() {}

  /**
   * Returns a behaviour that turns each matching message into a command, and passes the others on
   * unchanged. Senders of adapted messages get the actor's reference through {@code unsafeUpcast}.
   *
   * @param adapters adds a case for each foreign type; the first matching case applies
   */
  @SuppressWarnings("unchecked") // a message that is no command remains unhandled
  public static <C> Behavior<C> around(
      Behavior<C> behavior, UnaryOperator<PFBuilder<Object, C>> adapters) {
    return Behaviors.transformMessages(
            Object.class, behavior, cases -> adapters.apply(cases).matchAny(other -> (C) other))
        .narrow();
  }
}
