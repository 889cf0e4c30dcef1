package io.rankmesh.benchmarks.casts;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;

/** An actor that counts ticks and replies with their number. */
public final class Member {
  public static final ActorType<Message, Params> TYPE =
      ActorType.of("cast-member", Message.class, Params.class, Member::create);

  /**
   * The parameters of an actor.
   *
   * @param subscribes true if the actor subscribes to the topic
   */
  public record Params(boolean subscribes) implements MeshSerializable {}

  /** What the actor handles. */
  public sealed interface Message extends MeshSerializable {}

  /** A message to count. */
  public record Tick(long number) implements Message {}

  /** Asks for the number of ticks since the last request, and resets it. */
  public record Count(ActorRef<Long> replyTo) implements Message {}

  private Member() {}

  static Behavior<Message> create(SpawnContext where, Params params) {
    return Behaviors.setup(
        context -> {
          if (params.subscribes()) {
            Topics.of(context.getSystem()).subscribe(context.getSelf());
          }
          long[] counted = new long[1];
          return Behaviors.receive(Message.class)
              .onMessage(
                  Tick.class,
                  tick -> {
                    counted[0]++;
                    return Behaviors.same();
                  })
              .onMessage(
                  Count.class,
                  count -> {
                    count.replyTo().tell(counted[0]);
                    counted[0] = 0;
                    return Behaviors.same();
                  })
              .build();
        });
  }
}
