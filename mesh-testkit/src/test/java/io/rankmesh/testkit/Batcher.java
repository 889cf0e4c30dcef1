package io.rankmesh.testkit;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.service.ServiceSpec;
import java.util.ArrayList;
import java.util.List;

/** The service with a stop message in docs/how-to/build-a-service.md. */
final class Batcher {
  private Batcher() {}

  sealed interface Command extends MeshSerializable {}

  record Add(String row) implements Command {}

  record Stop() implements Command {}

  static ActorMesh<Command> init(ActorSystem<?> system, List<String> database) {
    ServiceSpec<Command> batcher =
        ServiceSpec.of("batcher", "part=2", Command.class, spawn -> batching(database))
            .withStopMessage(new Stop());
    return Mesh.get(system).service(batcher);
  }

  static Behavior<Command> batching(List<String> database) {
    List<String> batch = new ArrayList<>();
    return Behaviors.receiveMessage(message -> {
      if (message instanceof Add add) {
        batch.add(add.row());
      }
      if (batch.size() == 100 || message instanceof Stop) {
        database.addAll(batch);
        batch.clear();
      }
      return message instanceof Stop ? Behaviors.stopped() : Behaviors.same();
    });
  }
}
