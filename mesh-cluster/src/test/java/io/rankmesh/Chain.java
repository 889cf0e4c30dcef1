package io.rankmesh;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;

/** Spawns its successor on the next rank, and sends the request on to it by name. */
final class Chain {
  static final ActorType<Grow, Params> TYPE =
      ActorType.of("chain", Grow.class, Params.class, Chain::create);

  record Params() implements MeshSerializable {}

  /** Requests more links. The last one replies with its rank. */
  record Grow(int links, ActorRef<Integer> replyTo) implements MeshSerializable {}

  private Chain() {}

  private static Behavior<Grow> create(SpawnContext spawn, Params params) {
    return Behaviors.receive((context, grow) -> {
      if (grow.links() == 0) {
        grow.replyTo().tell(spawn.rank());
      } else {
        extend(Mesh.get(context.getSystem()), spawn, grow);
      }
      return Behaviors.same();
    });
  }

  private static void extend(Mesh mesh, SpawnContext spawn, Grow grow) {
    int rank = (spawn.rank() + 1) % spawn.worldSize();
    String name = "link" + grow.links();
    Grow rest = new Grow(grow.links() - 1, grow.replyTo());
    mesh.world(spawn.proc().world())
        .thenCompose(world -> world.at(rank).spawn(name, TYPE, new Params()))
        .thenRun(() -> spawn.ports().send(spawn.proc().world().proc(rank).actor(name, 0), rest));
  }
}
