package io.rankmesh;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;

/** Replies with a greeting that includes its coordinates in the world. */
final class Greeter {
  static final ActorType<Greet, Params> TYPE =
      ActorType.of("greeter", Greet.class, Params.class, Greeter::create);

  record Params(String salutation) implements MeshSerializable {}

  record Greet(String name, ActorRef<Greeting> replyTo) implements MeshSerializable {}

  record Greeting(String text) implements MeshSerializable {}

  static Behavior<Greet> create(SpawnContext spawn, Params params) {
    return Behaviors.receiveMessage(greet -> {
      String text = params.salutation() + " " + greet.name() + " from " + spawn.point();
      greet.replyTo().tell(new Greeting(text));
      return Behaviors.same();
    });
  }
}
