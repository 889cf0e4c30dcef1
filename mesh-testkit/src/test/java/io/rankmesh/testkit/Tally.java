package io.rankmesh.testkit;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.CastPoint;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;

/** Adds up numbers. The first recipient of a cast adds the number once, the second twice, etc. */
public final class Tally {
  public static final ActorType<Add, Params> TYPE =
      ActorType.of("tally", Add.class, Params.class, Tally::create);

  public record Params(long total) implements MeshSerializable {}

  public record Add(long number, ActorRef<Long> replyTo) implements MeshSerializable {}

  static Behavior<Add> create(SpawnContext where, Params params) {
    return Behaviors.receiveMessage(add -> {
      int position = where.currentCast().map(CastPoint::rank).orElse(0);
      long total = params.total() + add.number() * (1 + position);
      add.replyTo().tell(total);
      return create(where, new Params(total));
    });
  }
}
