package com.example;

import akka.actor.typed.*;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.*;
import io.rankmesh.actor.*;

public class Greeter {
  static final ActorType<Greet, String> TYPE = // name, messages, parameter, factory
      ActorType.of("greeter", Greet.class, String.class, Greeter::create);

  record Greet(String name, ActorRef<String> replyTo) implements MeshSerializable {}

  static Behavior<Greet> create(SpawnContext spawn, String salutation) {
    return Behaviors.receiveMessage(
        greet -> {
          greet.replyTo().tell(salutation + " " + greet.name() + " from rank " + spawn.rank());
          return Behaviors.same();
        });
  }

  // Spawn this on the node with the roles. It logs "Hello Ann from rank 0" and three more.
  static Behavior<String> greetAll() {
    return Behaviors.setup(
        context -> {
          context.pipeToSelf(
              Mesh.get(context.getSystem())
                  .createWorld(WorldSpec.named("hello").withShape("slot=4"))
                  .thenCompose(world -> world.spawn("greeter", TYPE, "Hello"))
                  .thenCompose(all -> all.ask(String.class, to -> new Greet("Ann", to)).gather())
                  .thenApply(replies -> String.join(", ", replies.valuesOrThrow().values())),
              (text, failure) -> failure == null ? text : failure.toString());
          return Behaviors.receiveMessage(
              text -> {
                context.getLog().info(text);
                return Behaviors.stopped();
              });
        });
  }
}
