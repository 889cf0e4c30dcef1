package com.example;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import java.util.SplittableRandom;

/** The actor on each rank: throws darts at a square, and counts those inside the circle. */
final class Sampler {
  static final ActorType<Sample, Params> TYPE =
      ActorType.of("sampler", Sample.class, Params.class, Sampler::create);

  record Params(int darts) implements MeshSerializable {}

  record Sample(ActorRef<Long> replyTo) implements MeshSerializable {}

  private Sampler() {}

  static Behavior<Sample> create(SpawnContext where, Params params) {
    System.out.println("ready at " + where.point());
    SplittableRandom random = new SplittableRandom();
    return Behaviors.receiveMessage(
        sample -> {
          sample.replyTo().tell(hits(random, params.darts()));
          return Behaviors.same();
        });
  }

  private static long hits(SplittableRandom random, int darts) {
    long hits = 0;
    for (int i = 0; i < darts; i++) {
      double x = random.nextDouble();
      double y = random.nextDouble();
      if (x * x + y * y < 1) {
        hits++;
      }
    }
    return hits;
  }
}
