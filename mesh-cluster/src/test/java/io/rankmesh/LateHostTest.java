package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import io.rankmesh.internal.membership.NodeActors;
import io.rankmesh.testing.Waiting;
import org.junit.jupiter.api.Test;

/** A host that starts while its node is already shutting down. */
class LateHostTest {
  private static final String ENDLESS_LAST_PHASE =
      "akka.coordinated-shutdown.phases.cluster-sharding-shutdown-region.timeout = 1h";

  @Test
  void doesNotWaitForAPhaseThatItHasMissed() {
    try (Nodes nodes = new Nodes(ENDLESS_LAST_PHASE)) {
      ActorSystem<Void> node = nodes.withoutMesh(0, MeshRoles.HOST);
      CoordinatedShutdown shutdown = CoordinatedShutdown.get(node);
      shutdown.addTask(
          CoordinatedShutdown.PhaseBeforeClusterShutdown(),
          "start-host",
          () -> {
            Mesh.get(node);
            return node.classicSystem()
                .actorSelection("/system/" + NodeActors.HOST_AGENT)
                .resolveOne(Waiting.LIMIT)
                .thenApply(started -> Done.getInstance());
          });

      get(shutdown.runAll(CoordinatedShutdown.jvmExitReason()));
    }
  }
}
