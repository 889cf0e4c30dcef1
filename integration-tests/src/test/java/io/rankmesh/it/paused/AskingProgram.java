package io.rankmesh.it.paused;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Asks restartable JVM ranks, which reply only when a line has arrived on its standard input. */
public final class AskingProgram {
  /** The timeout of the ask. */
  public static final Duration TIMEOUT = Duration.ofSeconds(9);

  static final ActorType<Command, Params> TYPE =
      ActorType.of("waiter", Command.class, Params.class, AskingProgram::waiter);

  private AskingProgram() {}

  record Params() implements MeshSerializable {}

  sealed interface Command extends MeshSerializable {}

  record Wait(ActorRef<Integer> replyTo) implements Command {}

  record Continue() implements Command {}

  static Behavior<Command> waiter(SpawnContext where, Params params) {
    List<Wait> waiting = new ArrayList<>();
    return Behaviors.receiveMessage(command -> {
      if (command instanceof Wait wait) {
        waiting.add(wait);
        System.out.println("waiting " + where.rank());
      } else {
        waiting.forEach(wait -> wait.replyTo().tell(1));
      }
      return Behaviors.same();
    });
  }

  public static void main(String[] args) throws IOException {
    try (Mesh mesh = Mesh.connect()) {
      ActorMesh<Command> waiters =
          mesh.createWorld(
                  WorldSpec.named("paused").withShape("host=2,slot=1").withJvmProcs().withRespawn())
              .thenCompose(world -> world.spawn("waiter", TYPE, new Params()))
              .join();
      var replies = waiters.ask(Integer.class, Wait::new).withTimeout(TIMEOUT).gather();
      System.in.read();
      waiters.cast(new Continue());
      System.out.println("replies: " + replies.join().valuesOrThrow().size());
    }
  }
}
