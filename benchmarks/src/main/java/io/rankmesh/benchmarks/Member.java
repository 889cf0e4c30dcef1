package io.rankmesh.benchmarks;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.ActorTypeProvider;
import io.rankmesh.actor.MeshSerializable;
import java.util.List;

/** An actor that echoes bytes and counts ticks. */
public final class Member {
  static final ActorType<Message, Params> TYPE =
      ActorType.of("member", Message.class, Params.class, (where, params) -> new Member().create());

  /** Registers the actor type on each node. */
  public static final class Provider implements ActorTypeProvider {
    @Override
    public List<ActorType<?, ?>> actorTypes() {
      return List.of(TYPE);
    }
  }

  record Params() implements MeshSerializable {}

  sealed interface Message extends MeshSerializable {}

  record Echo(byte[] bytes, ActorRef<byte[]> replyTo) implements Message {}

  record Tick(long number) implements Message {}

  /** Asks for the number of ticks since the last request. */
  record Count(ActorRef<Long> replyTo) implements Message {}

  private long ticks;

  private Member() {}

  private Behavior<Message> create() {
    return Behaviors.receive(Message.class)
        .onMessage(Echo.class, this::onEcho)
        .onMessage(Tick.class, tick -> onTick())
        .onMessage(Count.class, this::onCount)
        .build();
  }

  private Behavior<Message> onEcho(Echo echo) {
    echo.replyTo().tell(echo.bytes());
    return Behaviors.same();
  }

  private Behavior<Message> onTick() {
    ticks++;
    return Behaviors.same();
  }

  private Behavior<Message> onCount(Count count) {
    count.replyTo().tell(ticks);
    ticks = 0;
    return Behaviors.same();
  }
}
