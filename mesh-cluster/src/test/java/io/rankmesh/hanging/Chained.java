package io.rankmesh.hanging;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.testing.Waiting;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Some ranks answer only when another rank has answered them. The last one never does. */
public final class Chained {
  public static final ActorType<Command, Params> TYPE =
      ActorType.of("chained", Command.class, Params.class, Chained::create);

  /** Ends the hangs in this JVM. */
  static final CompletableFuture<Integer> RELEASE = new CompletableFuture<>();

  private final ActorContext<Command> context;
  private final SpawnContext where;
  private final Params params;

  /** Ways to wait for the answer of another rank. */
  enum Way {
    /** Blocks the thread. */
    BLOCKING,
    /** Receives the answer as a message. */
    ASYNCHRONOUS
  }

  /**
   * Parameters of all ranks.
   *
   * @param chain each of these ranks waits for the next one
   */
  record Params(Way way, List<Integer> chain) implements MeshSerializable {}

  sealed interface Command {}

  record Step(ActorRef<Integer> replyTo) implements Command, MeshSerializable {}

  record Fetch(ActorRef<Integer> replyTo) implements Command, MeshSerializable {}

  private record Fetched(Integer value, ActorRef<Integer> replyTo) implements Command {}

  private Chained(ActorContext<Command> context, SpawnContext where, Params params) {
    this.context = context;
    this.where = where;
    this.params = params;
  }

  private static Behavior<Command> create(SpawnContext where, Params params) {
    return Behaviors.setup(context -> new Chained(context, where, params).running());
  }

  private Behavior<Command> running() {
    return Behaviors.receive(Command.class)
        .onMessage(Step.class, this::onStep)
        .onMessage(Fetch.class, fetch -> onFetch(fetch.replyTo()))
        .onMessage(Fetched.class, this::onFetched)
        .build();
  }

  private Behavior<Command> onStep(Step step) {
    if (params.chain().get(0) == where.rank()) {
      return onFetch(step.replyTo());
    }
    step.replyTo().tell(where.rank());
    return Behaviors.same();
  }

  private Behavior<Command> onFetch(ActorRef<Integer> replyTo) {
    int at = params.chain().indexOf(where.rank());
    if (at == params.chain().size() - 1) {
      return Behaviors.same(); // forgets to answer
    }
    int next = params.chain().get(at + 1);
    World world = Waiting.get(Mesh.get(context.getSystem()).world(where.proc().world()));
    CompletableFuture<Integer> answer = ask(world, next);
    if (params.way() == Way.BLOCKING) {
      replyTo.tell(Waiting.get(answer.applyToEither(RELEASE, value -> value)));
    } else {
      context.pipeToSelf(answer, (value, failure) -> new Fetched(value, replyTo));
    }
    return Behaviors.same();
  }

  private CompletableFuture<Integer> ask(World world, int rank) {
    return world
        .actors(where.meshName(), Command.class)
        .at(rank)
        .ask(Integer.class, Fetch::new)
        .withTimeout(Waiting.LIMIT)
        .one();
  }

  private Behavior<Command> onFetched(Fetched fetched) {
    fetched.replyTo().tell(fetched.value());
    return Behaviors.same();
  }
}
