package com.example;

import akka.actor.typed.*;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.*;
import io.rankmesh.actor.*;
import java.util.concurrent.CompletableFuture;

public class Greeter {
  record Greet(String name, ActorRef<String> replyTo) implements MeshSerializable {}

  static Behavior<Greet> create(SpawnContext spawn) {
    return Behaviors.receiveMessage(greet -> {
      greet.replyTo().tell("Hello " + greet.name() + " from rank " + spawn.rank());
      return Behaviors.same();
    });
  }

  // Call this on every node. Four ranks spread over the nodes, each with one actor.
  static ActorMesh<Greet> init(ActorSystem<?> system) {
    return Mesh.get(system).service("greeter", "part=4", Greet.class, Greeter::create);
  }

  static CompletableFuture<Gathered<String>> greetAll(ActorMesh<Greet> greeters) {
    return greeters.ask(String.class, replyTo -> new Greet("Ann", replyTo)).gather();
  }
}
