package com.example;

import akka.actor.typed.*;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.*;
import io.rankmesh.actor.*;

public class Greeter {
  record Greet(String name, ActorRef<String> replyTo) implements MeshSerializable {}

  static Behavior<Greet> create(SpawnContext spawn) {
    IO.println("rank " + spawn.rank() + " runs here");
    return Behaviors.receiveMessage(greet -> {
      greet.replyTo().tell("Hello " + greet.name() + " from rank " + spawn.rank());
      return Behaviors.same();
    });
  }

  // Each node declares the service, and gets a handle to its three actors, wherever they run.
  static ActorMesh<Greet> init(ActorSystem<?> system) {
    return Mesh.get(system).service("greeter", "part=3", Greet.class, Greeter::create);
  }

  static void main() {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "greeter");
    ActorMesh<Greet> greeters = init(system);
    Mesh.get(system).whenUp().join(); // the cluster has formed
    var replies = greeters.ask(String.class, replyTo -> new Greet("Ann", replyTo)).gather().join();
    replies.valuesOrThrow().values().forEach(IO::println);
  }
}
