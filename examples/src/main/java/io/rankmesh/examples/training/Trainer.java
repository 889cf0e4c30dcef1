package io.rankmesh.examples.training;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;

/** The actor on each rank. It holds a share of the samples and a copy of the weights. */
final class Trainer {
  static final ActorType<Command, Params> TYPE =
      ActorType.of("trainer", Command.class, Params.class, Trainer::create);

  /** Parameters: the total number of samples. */
  record Params(int samples) implements MeshSerializable {}

  sealed interface Command extends MeshSerializable {}

  /** Requests the gradient of the samples of this rank. */
  record GetGradient(ActorRef<Gradient> replyTo) implements Command {}

  /** Updates the weights with the gradient of all samples. */
  record Descend(Gradient total) implements Command {}

  private Trainer() {}

  static Behavior<Command> create(SpawnContext where, Params params) {
    // This rank learns from the samples [from, to).
    long samples = params.samples();
    int from = (int) (samples * where.rank() / where.worldSize());
    int to = (int) (samples * (where.rank() + 1) / where.worldSize());
    Logistic model = new Logistic(from, to, params.samples());
    return Behaviors.receive(Command.class)
        .onMessage(
            GetGradient.class,
            get -> {
              get.replyTo().tell(model.gradient());
              return Behaviors.same();
            })
        .onMessage(
            Descend.class,
            descend -> {
              model.descend(descend.total());
              return Behaviors.same();
            })
        .build();
  }
}
