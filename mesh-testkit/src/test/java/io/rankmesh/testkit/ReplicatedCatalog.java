package io.rankmesh.testkit;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.service.Preparation;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.topology.Point;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The service of docs/how-to/build-a-service.md. A list stands for the database's log. */
final class ReplicatedCatalog {
  private ReplicatedCatalog() {}

  sealed interface Command extends MeshSerializable {}

  record Count(ActorRef<Integer> replyTo) implements Command {}

  record Contains(String item, int minPosition, ActorRef<Boolean> replyTo) implements Command {}

  record Poll() implements Command {}

  static ActorMesh<Command> init(ActorSystem<?> system, List<String> log) {
    Preparation<Copy> load = Preparation.of(at -> new Copy(at, log), Duration.ofMinutes(2));
    return Mesh.get(system)
        .service(
            ServiceSpec.of("catalog", "shard=3", Command.class, load, ReplicatedCatalog::replica)
                .withReplicas(2));
  }

  static Behavior<Command> replica(SpawnContext spawn, Copy copy) {
    copy.catchUp();
    return Behaviors.withTimers(timers -> {
      timers.startTimerWithFixedDelay(new Poll(), Duration.ofMillis(200));
      return Behaviors.receiveMessage(command -> handle(command, copy));
    });
  }

  static Behavior<Command> handle(Command command, Copy copy) {
    if (command instanceof Count count) {
      count.replyTo().tell(copy.items.size());
    } else if (command instanceof Contains contains) {
      if (copy.position < contains.minPosition()) {
        copy.catchUp();
      }
      contains.replyTo().tell(copy.items.contains(contains.item()));
    } else {
      copy.catchUp();
    }
    return Behaviors.same();
  }

  /** The items of one shard, up to a position in the log. */
  static final class Copy {
    final Point shard;
    final List<String> log;
    final Set<String> items = new HashSet<>();
    int position;

    Copy(Point shard, List<String> log) {
      this.shard = shard;
      this.log = log;
      catchUp();
    }

    void catchUp() {
      for (; position < log.size(); position++) {
        if (shard.shape().rankOfKey(log.get(position)) == shard.rank()) {
          items.add(log.get(position));
        }
      }
    }
  }
}
