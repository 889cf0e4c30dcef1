package io.rankmesh;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.topology.ActorId;

/** Passes a token to the next rank, by name. */
final class Ring {
  static final ActorType<Message, Params> TYPE =
      ActorType.of("ring", Message.class, Params.class, Ring::create);

  record Params() implements MeshSerializable {}

  sealed interface Message {}

  record Token(int hops, ActorRef<Arrived> home) implements Message, MeshSerializable {}

  private record Returned(Undeliverable token) implements Message {}

  record Arrived(int rank) implements MeshSerializable {}

  static Behavior<Message> create(SpawnContext spawn, Params params) {
    int nextRank = (spawn.rank() + 1) % spawn.worldSize();
    ActorId next = spawn.proc().world().proc(nextRank).actor(spawn.meshName(), 0);
    return Behaviors.setup(context -> {
      spawn.ports().onReturned(context.messageAdapter(Undeliverable.class, Returned::new));
      return Behaviors.receive(Message.class)
          .onMessage(
              Token.class,
              token -> {
                if (token.hops() == 0) {
                  token.home().tell(new Arrived(spawn.rank()));
                } else {
                  spawn.ports().send(next, new Token(token.hops() - 1, token.home()));
                }
                return Behaviors.same();
              })
          .onMessage(
              Returned.class,
              returned -> {
                context.getLog().warn("{}: {}", next, returned.token().cause());
                return Behaviors.same();
              })
          .build();
    });
  }
}
