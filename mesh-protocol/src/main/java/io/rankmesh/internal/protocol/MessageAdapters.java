package io.rankmesh.internal.protocol;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/**
 * Lets one actor with a sealed protocol receive messages of other protocols at its own reference.
 * Only {@link #add} gives that reference another type, so each type that a sender can send has an
 * adapter. Thread-safe.
 *
 * <p>Akka's {@code messageAdapter} returns a second reference, which neither the actor's creator
 * nor another node can know. It also wraps a message before the mailbox, whereas these adapters
 * leave a dead letter as it was sent.
 *
 * @param <C> the commands of the actor
 */
public final class MessageAdapters<C> {
  private final List<Adapter<?, C>> adapters = new CopyOnWriteArrayList<>();

  private record Adapter<M, C>(Class<M> type, Function<M, C> toCommand) {
    C adapt(Object message) {
      return toCommand.apply(type.cast(message));
    }
  }

  /** Returns the behaviour to spawn, which turns the messages of the added types into commands. */
  public Behavior<C> around(Behavior<C> behavior) {
    return Behaviors.transformMessages(Object.class, behavior, cases -> cases.matchAny(this::adapt))
        .narrow();
  }

  /**
   * Adds an adapter, and returns the actor as a receiver of its type. The first adapter that
   * matches a message applies.
   */
  public <M> ActorRef<M> add(ActorRef<C> actor, Class<M> type, Function<M, C> toCommand) {
    adapters.add(new Adapter<>(type, toCommand));
    return actor.unsafeUpcast();
  }

  @SuppressWarnings("unchecked") // a message that is no command remains unhandled
  private C adapt(Object message) {
    for (Adapter<?, C> adapter : adapters) {
      if (adapter.type().isInstance(message)) {
        return adapter.adapt(message);
      }
    }
    return (C) message;
  }
}
