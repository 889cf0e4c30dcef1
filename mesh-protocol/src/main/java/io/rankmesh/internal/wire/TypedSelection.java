package io.rankmesh.internal.wire;

import akka.actor.ActorSelection;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.pattern.Patterns;
import io.rankmesh.internal.concurrent.Background;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * An {@link ActorSelection} for messages of one type. Each message goes to the actor that has the
 * path when the message arrives. It is not ordered with messages to that actor's {@link ActorRef}.
 *
 * <p>Use this class instead of resolving a path to a reference without a uid. If a message to such
 * a reference arrives before the actor has started, Artery enters a missing actor into its
 * compression table, and turns the sender's later messages into dead letters.
 *
 * @param path such as {@code akka://mesh@127.0.0.1:25520/system/mesh-host}
 */
public record TypedSelection<T>(ActorSystem<?> system, String path) {
  /** Returns the path at which any node can select an actor. */
  public static String pathOf(ActorSystem<?> system, ActorRef<?> actor) {
    return actor.path().toStringWithAddress(system.address());
  }

  /** Returns a new selection, because an old one may cache an association that Artery removed. */
  public ActorSelection toClassic() {
    return system.classicSystem().actorSelection(path);
  }

  public void tell(T message) {
    toClassic().tell(message, akka.actor.ActorRef.noSender());
  }

  /** Sends a request. Fails with a {@code TimeoutException} if no reply arrives in time. */
  @SuppressWarnings("unchecked") // only the ActorRef<R> can complete the ask
  public <R> CompletableFuture<R> ask(Function<ActorRef<R>, T> request, Duration timeout) {
    return (CompletableFuture<R>)
        Background.fromAkka(
            Patterns.askWithReplyTo(
                toClassic(), replyTo -> request.apply(Adapter.toTyped(replyTo)), timeout));
  }

  /** Returns an actor that forwards its messages, for code that needs an {@link ActorRef}. */
  public Behavior<T> forwarder() {
    return Behaviors.receiveMessage(message -> {
      tell(message);
      return Behaviors.same();
    });
  }
}
