package io.rankmesh.it.debugged;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.compute.Compute;
import io.rankmesh.compute.Op;
import io.rankmesh.compute.RankContext;

/**
 * Passes {@link #breakpoint} four times on each of two ranks: in a spawn, in an ask, before a
 * collective, and in a second ask.
 */
public final class DebuggedProgram {
  static final ActorType<Get, Params> TYPE =
      ActorType.of("source", Get.class, Params.class, DebuggedProgram::source);

  private DebuggedProgram() {}

  record Params(int value) implements MeshSerializable {}

  record Get(ActorRef<Integer> replyTo) implements MeshSerializable {}

  static void breakpoint() {}

  static Behavior<Get> source(SpawnContext where, Params params) {
    breakpoint();
    return Behaviors.receiveMessage(get -> {
      breakpoint();
      get.replyTo().tell(params.value());
      return Behaviors.same();
    });
  }

  private static int sum(RankContext rank) {
    breakpoint();
    return rank.allReduce(rank.index() + 1, Op.SUM);
  }

  public static void main(String[] args) {
    try (Mesh mesh = Mesh.connect()) {
      World world =
          mesh.createWorld(WorldSpec.named("train").withShape("slot=2").withJvmProcs()).join();
      ActorMesh<Get> sources = world.spawn("source", TYPE, new Params(21)).join();
      System.out.println("ask: " + total(sources));
      System.out.println(
          "collective: " + Compute.on(world).run(DebuggedProgram::sum).join().get(0));
      System.out.println("second ask: " + total(sources));
    }
  }

  private static int total(ActorMesh<Get> sources) {
    return sources.ask(Integer.class, Get::new).gather().join().valuesOrThrow().values().stream()
        .reduce(0, Integer::sum);
  }
}
