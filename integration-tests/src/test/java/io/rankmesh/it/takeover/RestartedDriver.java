package io.rankmesh.it.takeover;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.ActorMesh;
import io.rankmesh.Gathered;
import io.rankmesh.Mesh;
import io.rankmesh.OwnedActorMesh;
import io.rankmesh.Ownership;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import java.time.Duration;

/** Replaces the two actors of its previous run, which count the requests that they get. */
public final class RestartedDriver {
  static final ActorType<Message, Params> TYPE =
      ActorType.of("tally", Message.class, Params.class, (where, params) -> tally(0));

  record Params() implements MeshSerializable {}

  sealed interface Message extends MeshSerializable {}

  record Count(ActorRef<Integer> replyTo) implements Message {}

  private RestartedDriver() {}

  public static void main(String[] args) {
    try (Mesh mesh = Mesh.connect()) {
      WorldSpec spec = WorldSpec.named("kept").withShape("slot=2").withJvmProcs().withRespawn();
      World world = mesh.getOrCreateWorld(spec).join();

      ActorMesh<Message> previous = world.actors("tally", Message.class);
      report(previous);
      world.stopActors("tally").join();

      Ownership ownership = Ownership.restartOnFailure().withOwnerTimeout(Duration.ofMinutes(10));
      OwnedActorMesh<Message> tallies = world.spawn("tally", TYPE, new Params(), ownership).join();
      serve(tallies);
    }
  }

  private static void report(ActorMesh<Message> previous) {
    System.out.println("previous: " + count(previous));
  }

  private static void serve(OwnedActorMesh<Message> tallies) {
    System.out.println("totals: " + count(tallies));
    tallies.whenFailed().join();
  }

  private static Object count(ActorMesh<Message> tallies) {
    Gathered<Integer> totals = tallies.ask(Integer.class, Count::new).gather().join();
    return totals.failures().isEmpty() ? totals.valuesOrThrow().values() : "none";
  }

  private static Behavior<Message> tally(int total) {
    return Behaviors.receiveMessage(message -> {
      ((Count) message).replyTo().tell(total + 1);
      return tally(total + 1);
    });
  }
}
