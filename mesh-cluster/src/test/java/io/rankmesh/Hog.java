package io.rankmesh;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.ActorTypeProvider;
import io.rankmesh.actor.MeshSerializable;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Takes all threads of its proc, or the whole connection to another node, for good. */
final class Hog {
  static final ActorType<Command, Params> TYPE =
      ActorType.of("hog", Command.class, Params.class, (where, params) -> create());

  /** More than the threads that the dispatchers of user actors can have. */
  private static final int CHILDREN = 300;

  record Params() implements MeshSerializable {}

  sealed interface Command extends MeshSerializable {}

  /** The reply is sent before the threads block. */
  record BlockThreads(ActorRef<String> replyTo) implements Command {}

  /** Sends messages faster than the connection can carry them. */
  record Flood(ActorRef<String> target) implements Command {}

  private Hog() {}

  private static Behavior<Command> create() {
    return Behaviors.setup(context ->
        Behaviors.receive(Command.class)
            .onMessage(BlockThreads.class, block -> blockThreads(context, block.replyTo()))
            .onMessage(Flood.class, flood -> flood(flood.target()))
            .build());
  }

  private static Behavior<Command> blockThreads(
      ActorContext<Command> context, ActorRef<String> replyTo) {
    Behavior<Void> blocked = Behaviors.setup(child -> never());
    for (int i = 0; i < CHILDREN; i++) {
      context.spawnAnonymous(blocked, DispatcherSelector.defaultDispatcher());
      context.spawnAnonymous(blocked, DispatcherSelector.sameAsParent());
    }
    replyTo.tell("blocking");
    return never();
  }

  private static <T> T never() {
    return new CompletableFuture<T>().join();
  }

  private static Behavior<Command> flood(ActorRef<String> target) {
    String message = "x".repeat(100_000);
    while (true) {
      target.tell(message);
    }
  }

  /** Registers the type on each proc with this class path. */
  public static final class Provider implements ActorTypeProvider {
    @Override
    public List<ActorType<?, ?>> actorTypes() {
      return List.of(TYPE);
    }
  }
}
