package io.rankmesh;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.ActorTypeProvider;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** Remembers and returns texts that were cast to it. Fails or delays its answer on request. */
final class Echo {
  static final ActorType<Command, Params> TYPE =
      ActorType.of("echo", Command.class, Params.class, Echo::create);

  /** Parameters: the rank on which the actor fails to start, or -1. */
  record Params(int failsOnRank) implements MeshSerializable {}

  sealed interface Command extends MeshSerializable {}

  record Remember(String text) implements Command {}

  record Recall(ActorRef<Heard> replyTo) implements Command {}

  /** Requests the actor's point in the slice of each cast, or an empty text for direct messages. */
  record RecallPoints(ActorRef<Heard> replyTo) implements Command {}

  /** Like {@link Recall}, but answered only after {@link Speak}. */
  record StaySilent(ActorRef<Heard> replyTo) implements Command {}

  record Speak() implements Command {}

  record Throw() implements Command {}

  /** Blocks the actor until its process exits. */
  record Hang() implements Command {}

  /** Sends a message by name to another rank. The reply describes its outcome. */
  record Pass(int rank, ActorRef<String> replyTo) implements Command {}

  /** Writes to the standard error of the actor's process. */
  record Complain(String text) implements Command {}

  record Heard(int rank, List<String> texts) implements MeshSerializable {
    static final Heard NOTHING = new Heard(-1, List.of());

    Heard followedBy(Heard other) {
      return new Heard(-1, Stream.concat(texts.stream(), other.texts.stream()).toList());
    }
  }

  private final int rank;
  private final List<String> texts = new ArrayList<>();
  private final List<String> points = new ArrayList<>();
  private final List<ActorRef<Heard>> unanswered = new ArrayList<>();

  private Echo(int rank) {
    this.rank = rank;
  }

  static Behavior<Command> create(SpawnContext where, Params params) {
    if (where.rank() == params.failsOnRank()) {
      throw new IllegalStateException("no echo on rank " + where.rank());
    }
    return new Echo(where.rank()).behavior(where);
  }

  private Behavior<Command> behavior(SpawnContext where) {
    return Behaviors.receiveMessage(command -> {
      if (command instanceof Remember remember) {
        texts.add(remember.text());
        points.add(where.currentCast().map(cast -> cast.point().toString()).orElse(""));
      } else if (command instanceof Recall recall) {
        recall.replyTo().tell(new Heard(rank, List.copyOf(texts)));
      } else if (command instanceof RecallPoints recall) {
        recall.replyTo().tell(new Heard(rank, List.copyOf(points)));
      } else if (command instanceof StaySilent silent) {
        unanswered.add(silent.replyTo());
      } else if (command instanceof Speak) {
        unanswered.forEach(replyTo -> replyTo.tell(new Heard(rank, List.copyOf(texts))));
      } else if (command instanceof Complain complain) {
        System.err.println(complain.text());
      } else if (command instanceof Hang) {
        new CountDownLatch(1).await();
      } else if (command instanceof Pass pass) {
        where
            .ports()
            .deliver(where.proc().world().proc(pass.rank()).actor(where.meshName(), 0), new Speak())
            .whenComplete((done, failure) -> pass.replyTo().tell(String.valueOf(failure)));
      } else if (command instanceof Throw) {
        throw new IllegalStateException("told to");
      }
      return Behaviors.same();
    });
  }

  /** Registers the type on each proc with this class path. */
  public static final class Provider implements ActorTypeProvider {
    @Override
    public List<ActorType<?, ?>> actorTypes() {
      return List.of(TYPE);
    }
  }

  /** Casts its own message to each rank of a mesh or slice. */
  static void castEach(ActorMesh<Command> mesh, IntFunction<Command> messageOf) {
    for (int rank = 0; rank < mesh.size(); rank++) {
      mesh.at(rank).cast(messageOf.apply(rank));
    }
  }
}
