package io.rankmesh.testkit;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.testkit.TestMesh.InjectedFailure;

/**
 * An actor that only injects a fault. Once it has started, the next actor on its rank that receives
 * a message throws {@link InjectedFailure}.
 */
final class FailNext {
  static final String NAME = "fail-next";

  static final ActorType<Params, Params> TYPE =
      ActorType.of(NAME, Params.class, Params.class, (where, params) -> create());

  record Params() implements MeshSerializable {}

  private FailNext() {}

  private static Behavior<Params> create() {
    return Behaviors.setup(context -> {
      RankFaults.around(
              Adapter.toClassic(context.getSelf()), Adapter.toClassic(context.getSystem()))
          .failNext();
      return Behaviors.empty();
    });
  }
}
