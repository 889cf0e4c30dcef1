package io.rankmesh.testkit;

import akka.Done;
import akka.NotUsed;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.pattern.StatusReply;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Source;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.Reduced;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.topology.ValueMesh;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The service of docs/how-to/build-a-service.md. */
final class Index {
  private Index() {}

  sealed interface Command extends MeshSerializable {}

  record Put(String id, ActorRef<StatusReply<Done>> replyTo) implements Command {}

  record Count(ActorRef<Integer> replyTo) implements Command {}

  static ActorMesh<Command> init(ActorSystem<?> system, Set<String> database) {
    return Mesh.get(system)
        .service("index", "part=6", Command.class, spawn -> member(spawn, database));
  }

  static Behavior<Command> member(SpawnContext spawn, Set<String> database) {
    Set<String> ids = new HashSet<>(database);
    ids.removeIf(id -> spawn.shape().rankOfKey(id) != spawn.rank());
    return Behaviors.receiveMessage(message -> {
      switch (message) {
        case Put put -> {
          database.add(put.id());
          put.replyTo()
              .tell(ids.add(put.id()) ? StatusReply.ack() : StatusReply.error("duplicate"));
        }
        case Count count -> count.replyTo().tell(ids.size());
      }
      return Behaviors.same();
    });
  }

  /** Adds the id "a" and these ids, and returns the size of the index. */
  static int fill(ActorMesh<Command> index, List<String> ids, ActorSystem<?> system) {
    // to the rank that a key selects
    index.forKey("a").askWithStatus(Done.class, replyTo -> new Put("a", replyTo)).one().join();
    // from a stream, by key and at the pace of the replies
    Flow<String, ValueMesh<Done>, NotUsed> put =
        index.flow(64, id -> index.forKey(id).askWithStatus(Done.class, to -> new Put(id, to)));
    Source.from(ids).via(put).run(system).toCompletableFuture().join();
    // to all ranks
    Reduced<Integer> count = index.ask(Integer.class, Count::new).reduce(0, Integer::sum).join();
    return count.value();
  }
}
