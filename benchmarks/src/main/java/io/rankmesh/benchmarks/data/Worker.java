package io.rankmesh.benchmarks.data;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** An actor that echoes or consumes bytes. */
public final class Worker {
  public static final ActorType<Message, Params> TYPE =
      ActorType.of("data-worker", Message.class, Params.class, Worker::create);

  /** The actor has no parameters. */
  record Params() implements MeshSerializable {}

  sealed interface Message extends MeshSerializable {}

  record Echo(byte[] bytes, ActorRef<byte[]> replyTo) implements Message {}

  /** Keeps the actor busy for a time. */
  record Consume(byte[] bytes, int workMillis) implements Message {}

  private Worker() {}

  private static Behavior<Message> create(SpawnContext where, Params params) {
    return Behaviors.receive(Message.class)
        .onMessage(Echo.class, Worker::onEcho)
        .onMessage(Consume.class, Worker::onConsume)
        .build();
  }

  private static Behavior<Message> onEcho(Echo echo) {
    echo.replyTo().tell(echo.bytes());
    return Behaviors.same();
  }

  private static Behavior<Message> onConsume(Consume consume) {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(consume.workMillis()));
    return Behaviors.same();
  }
}
