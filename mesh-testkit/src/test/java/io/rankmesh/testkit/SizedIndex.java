package io.rankmesh.testkit;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.service.Preparation;
import io.rankmesh.service.ServiceSpec;

/** The service of docs/how-to/run-a-service.md. Its shards only declare their memory. */
final class SizedIndex {
  record Command(ActorRef<Integer> replyTo) implements MeshSerializable {}

  record Shard(int number, Runnable onClose) implements AutoCloseable {
    @Override
    public void close() {
      onClose.run();
    }
  }

  private SizedIndex() {}

  static ServiceSpec<Command> spec(Preparation<Shard> load) {
    return ServiceSpec.of("index", "shard=6", Command.class, load, SizedIndex::member)
        .withReplicas(2)
        .withMemoryPerRank(10L << 30); // 10 GiB
  }

  private static Behavior<Command> member(SpawnContext spawn, Shard shard) {
    return Behaviors.receiveMessage(command -> {
      command.replyTo().tell(shard.number());
      return Behaviors.same();
    });
  }
}
