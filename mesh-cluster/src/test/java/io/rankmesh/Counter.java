package io.rankmesh;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import java.util.concurrent.atomic.AtomicLong;

/** Keeps a running total, and reports its position in the slice that it was asked through. */
final class Counter {
  static final ActorType<Message, Params> TYPE =
      ActorType.of("counter", Message.class, Params.class, Counter::create);

  record Params(long total) implements MeshSerializable {}

  sealed interface Message extends MeshSerializable {}

  record Add(long number) implements Message {}

  record Total(ActorRef<Long> replyTo) implements Message {}

  record Where(ActorRef<String> replyTo) implements Message {}

  static Behavior<Message> create(SpawnContext where, Params params) {
    AtomicLong total = new AtomicLong(params.total());
    return Behaviors.receiveMessage(message -> {
      switch (message) {
        case Add add -> total.addAndGet(add.number());
        case Total ask -> ask.replyTo().tell(total.get());
        case Where ask ->
            ask.replyTo().tell(where.rank() + " is " + where.currentCast().orElseThrow().point());
      }
      return Behaviors.same();
    });
  }
}
