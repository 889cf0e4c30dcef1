package com.example;

import akka.actor.typed.*;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.*;
import io.rankmesh.actor.*;

public class Greeter {
  static final ActorType<Greet, String> TYPE =
      ActorType.of("greeter", Greet.class, String.class, Greeter::create);

  record Greet(String name, ActorRef<String> replyTo) implements MeshSerializable {}

  static Behavior<Greet> create(SpawnContext spawn, String salutation) {
    return Behaviors.receiveMessage(
        greet -> {
          greet.replyTo().tell(salutation + " " + greet.name() + " from rank " + spawn.rank());
          return Behaviors.same();
        });
  }

  public static void main(String[] args) {
    try (Mesh mesh = Mesh.connect()) {
      World world = mesh.createWorld(WorldSpec.named("hello").withShape("host=2,slot=2")).join();
      ActorMesh<Greet> greeters = world.spawn("greeter", TYPE, "Hello").join();
      Gathered<String> replies =
          greeters.ask(String.class, replyTo -> new Greet("Ann", replyTo)).gather().join();
      replies.valuesOrThrow().values().forEach(System.out::println);
    }
  }
}
