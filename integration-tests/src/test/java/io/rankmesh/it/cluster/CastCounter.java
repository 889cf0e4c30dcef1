package io.rankmesh.it.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.ActorTypeProvider;
import io.rankmesh.actor.MeshSerializable;
import java.util.List;

/** An actor that counts numbered casts, and fails if one of them is missing or repeated. */
public final class CastCounter implements ActorTypeProvider {
  static final ActorType<Message, First> TYPE =
      ActorType.of(
          "cast_counter", Message.class, First.class, (where, first) -> next(first.number()));

  /** Parameters: the number of the first cast. */
  record First(int number) implements MeshSerializable {}

  sealed interface Message extends MeshSerializable {}

  record Numbered(int number) implements Message {}

  /** Requests the number of the next cast. */
  record Next(ActorRef<Integer> replyTo) implements Message {}

  @Override
  public List<ActorType<?, ?>> actorTypes() {
    return List.of(TYPE);
  }

  private static Behavior<Message> next(int expected) {
    return Behaviors.receive(Message.class)
        .onMessage(
            Numbered.class,
            cast -> {
              if (cast.number() != expected) {
                throw new IllegalStateException(
                    "cast " + cast.number() + " arrived instead of " + expected);
              }
              return next(expected + 1);
            })
        .onMessage(
            Next.class,
            request -> {
              request.replyTo().tell(expected);
              return Behaviors.same();
            })
        .build();
  }
}
