package io.rankmesh.it.takeover;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.MeshFailure;
import io.rankmesh.Ownership;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import java.time.Duration;

/** Counts its runs in two actors, which start at 100. */
public final class Service {
  static final ActorType<Message, Params> TYPE =
      ActorType.of("tally", Message.class, Params.class, (where, params) -> tally(0));

  record Params() implements MeshSerializable {}

  sealed interface Message extends MeshSerializable {}

  record Restore(int total) implements Message {}

  record Count(ActorRef<Integer> replyTo) implements Message {}

  private Service() {}

  public static void main(String[] args) {
    try (Mesh mesh = Mesh.connect()) {
      WorldSpec spec = WorldSpec.named("service").shape("slot=2").jvm().respawn();
      World world = mesh.getOrCreateWorld(spec).join();
      Ownership ownership = Ownership.restartOnFailure().withLease(Duration.ofMinutes(10));
      ActorMesh<Message> tallies =
          world.adoptOrSpawn("tally", TYPE, new Params(), ownership).join();

      tallies.onReplaced(replacement -> tallies.at(replacement.rank()).cast(new Restore(100)));
      if (!tallies.isAdopted()) {
        tallies.cast(new Restore(100));
      }
      serve(tallies);

      MeshFailure failure = tallies.whenFailed().join();
      if (!failure.isSuperseded()) {
        world.stop().join();
      }
      System.out.println(failure.getMessage());
    }
  }

  private static void serve(ActorMesh<Message> tallies) {
    tallies.onReplaced(replacement -> count(tallies));
    count(tallies);
  }

  private static void count(ActorMesh<Message> tallies) {
    tallies
        .ask(Integer.class, Count::new)
        .gather()
        .thenAccept(
            totals ->
                System.out.println(
                    "totals: "
                        + (totals.failures().isEmpty()
                            ? totals.valuesOrThrow().values()
                            : totals.failures())));
  }

  private static Behavior<Message> tally(int total) {
    return Behaviors.receiveMessage(
        message -> {
          if (message instanceof Count count) {
            count.replyTo().tell(total + 1);
            return tally(total + 1);
          }
          return tally(((Restore) message).total());
        });
  }
}
