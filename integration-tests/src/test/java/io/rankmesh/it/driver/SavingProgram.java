package io.rankmesh.it.driver;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;

/**
 * Runs until it is terminated. Its shutdown hook then asks a JVM proc to save its state. With an
 * argument, an actor of a local proc exits its JVM.
 */
public final class SavingProgram {
  static final ActorType<Save, Params> TYPE =
      ActorType.of("saver", Save.class, Params.class, SavingProgram::saver);

  static final ActorType<Save, Params> EXITING =
      ActorType.of("exiting", Save.class, Params.class, SavingProgram::exiting);

  private SavingProgram() {}

  record Params() implements MeshSerializable {}

  record Save(ActorRef<Saved> replyTo) implements MeshSerializable {}

  record Saved() implements MeshSerializable {}

  static Behavior<Save> saver(SpawnContext where, Params params) {
    return Behaviors.receiveMessage(save -> {
      System.out.println("saving");
      save.replyTo().tell(new Saved());
      return Behaviors.same();
    });
  }

  static Behavior<Save> exiting(SpawnContext where, Params params) {
    return Behaviors.receiveMessage(save -> {
      System.exit(9);
      return Behaviors.stopped();
    });
  }

  public static void main(String[] args) throws InterruptedException {
    Mesh mesh = Mesh.connect();
    ActorMesh<Save> savers =
        mesh.createWorld(WorldSpec.named("state").withJvmProcs())
            .thenCompose(world -> world.spawn("saver", TYPE, new Params()))
            .join();
    Runnable save =
        () -> {
          savers.ask(Saved.class, Save::new).gather().join().valuesOrThrow();
          System.out.println("saved");
        };
    Runtime.getRuntime().addShutdownHook(new Thread(save));
    System.out.println(
        "ready, with " + mesh.system().settings().config().getString("mesh.client.ask-timeout"));
    if (args.length > 0) {
      mesh.createWorld(WorldSpec.named("inside"))
          .thenCompose(world -> world.spawn("exiting", EXITING, new Params()))
          .join()
          .ask(Saved.class, Save::new)
          .gather();
    }
    Thread.currentThread().join();
  }
}
