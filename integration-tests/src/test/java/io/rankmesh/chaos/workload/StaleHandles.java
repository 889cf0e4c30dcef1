package io.rankmesh.chaos.workload;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.chaos.fact.Fact;
import io.rankmesh.chaos.fact.FactLog;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;

/**
 * Uses the handle of a stopped world after another world has taken its name, as a client does when
 * it resumes from a pause. Nothing else can end the successor: it is never evicted, and each round
 * has its own name.
 */
record StaleHandles(Mesh mesh) implements Activity {
  private static final String WITNESS = "witness";
  private static final Duration BETWEEN_ROUNDS = Duration.ofSeconds(5);

  private static final ActorType<Visit, Params> TYPE =
      ActorType.of("chaos_witness", Visit.class, Params.class, StaleHandles::witness);

  /** Only stale handles send this. */
  record Visit() implements MeshSerializable {}

  /**
   * @param forbiddenStart the lowest incarnation number on which this spawn must not arrive
   */
  record Params(long forbiddenStart) implements MeshSerializable {}

  @Override
  public void round() throws InterruptedException {
    WorldSpec spec =
        WorldSpec.named("stale-" + UUID.randomUUID().toString().substring(0, 8))
            .withImportance(WorldSpec.Importance.OPTIONAL)
            .withRespawn();
    World stale = mesh.createWorld(spec).join();
    if (new Random().nextBoolean()) {
      stale.actors(WITNESS, Visit.class); // this handle is told that its world stops
    }
    stale.stop().join();
    World successor = mesh.createWorld(spec).join();
    try {
      successor.spawn(WITNESS, TYPE, new Params(Long.MAX_VALUE)).join();
      use(stale, successor.procs().get(0).incarnation().number());
    } finally {
      successor.stop().join();
    }
    Thread.sleep(BETWEEN_ROUNDS.toMillis());
  }

  /**
   * Each operation may fail or do nothing. The first gives the handle time to look for its ranks.
   */
  private void use(World stale, long successorStart) throws InterruptedException {
    for (String name : List.of("first", "second")) {
      Population.await("stale spawn", stale.spawn(name, TYPE, new Params(successorStart)));
    }
    ActorMesh<Visit> witness = stale.actors(WITNESS, Visit.class).withReturnHandler(expected -> {});
    Population.await("stale cast", witness.deliver(new Visit()));
    Population.await("stale stop", stale.stop());
    boolean isGone = mesh.snapshot(SnapshotFilter.world(stale.id())).join().worlds().isEmpty();
    record(stale.id(), "stop", isGone);
  }

  private static Behavior<Visit> witness(SpawnContext where, Params params) {
    if (where.incarnation() >= params.forbiddenStart()) {
      record(where.proc().world(), "spawn", true);
    }
    return Behaviors.receiveMessage(visit -> {
      record(where.proc().world(), "cast", true);
      return Behaviors.same();
    });
  }

  private static void record(WorldId world, String operation, boolean reachedSuccessor) {
    FactLog.ofThisProcess().add(new Fact.StaleUse(world.name(), operation, reachedSuccessor));
  }
}
