package io.rankmesh.it.consumer;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.ActorMesh;
import io.rankmesh.Gathered;
import io.rankmesh.Mesh;
import io.rankmesh.OwnedActorMesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Greets from a rank on each of two hosts, and prints the greetings. */
public final class GreetingProgram {
  static final ActorType<Greet, Params> TYPE =
      ActorType.of("greeter", Greet.class, Params.class, GreetingProgram::greeter);

  private GreetingProgram() {}

  /** Parameters whose types need each of the Jackson modules that Akka loads. */
  record Params(Optional<String> word, Duration time) implements MeshSerializable {}

  public record Greet(String whom, ActorRef<Greeting> replyTo) implements MeshSerializable {}

  public record Greeting(String text) implements MeshSerializable {}

  static Behavior<Greet> greeter(SpawnContext where, Params params) {
    return Behaviors.receiveMessage(greet -> {
      System.out.println("greeting " + greet.whom());
      String text = params.word().orElse("Hello") + " " + greet.whom() + " from " + where.rank();
      greet.replyTo().tell(new Greeting(text));
      return Behaviors.same();
    });
  }

  /** Spawns a greeter on each rank. */
  public static CompletableFuture<OwnedActorMesh<Greet>> spawn(World world) {
    return world.spawn("greeter", TYPE, new Params(Optional.of("Hi"), Duration.ofSeconds(1)));
  }

  /**
   * Succeeds when both ranks have answered.
   *
   * @param args {@code --jvm} runs each rank in its own JVM, {@code --fail} fails at the end
   */
  public static void main(String[] args) {
    try (Mesh mesh = Mesh.connect()) {
      WorldSpec spec = WorldSpec.named("hello").withShape("host=2,slot=1");
      World world =
          mesh.createWorld(List.of(args).contains("--jvm") ? spec.withJvmProcs() : spec).join();
      ActorMesh<Greet> greeters = spawn(world).join();
      Gathered<Greeting> greetings =
          greeters.ask(Greeting.class, replyTo -> new Greet("Ann", replyTo)).gather().join();
      greetings.valuesOrThrow().values().forEach(greeting -> System.out.println(greeting.text()));
      if (List.of(args).contains("--fail")) {
        throw new IllegalStateException("fails as requested");
      }
    }
  }
}
