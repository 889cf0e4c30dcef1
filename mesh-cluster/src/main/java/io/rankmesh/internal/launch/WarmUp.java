package io.rankmesh.internal.launch;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Mesh;
import io.rankmesh.MeshRoles;
import io.rankmesh.NodeConfig;
import io.rankmesh.TlsKeys;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.process.ProcEnvironment;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs a proc from start to stop in this JVM, beside a control plane on a node of its own. The JVM
 * can then create a class-data archive of the loaded classes.
 *
 * <p>The application's configuration is ignored, and none of its code runs. Its actor types are
 * loaded but not used.
 */
public final class WarmUp {
  private static final ProcId PROC = ProcId.parse("warm-up[0]");

  /** Timeout in minutes. A process at the lowest priority may hardly ever run. */
  private static final long PATIENCE_MIN = 10;

  private static final Config PATIENT =
      ConfigFactory.parseString(
          """
          akka.logger-startup-timeout = %1$sm
          akka.actor.creation-timeout = %1$sm
          akka.remote.artery.bind.bind-timeout = %1$sm
          mesh.client.subscription-renewal = 2m
          mesh.system.subscription-lease = %1$sm
          """
              .formatted(PATIENCE_MIN));

  private WarmUp() {}

  /** Runs the warm-up. Returns when the proc and the control plane have ended. */
  public static void run() {
    TlsKeys keys = TlsKeys.temporary();
    ActorSystem<Void> control =
        start(NodeConfig.withRoles(MeshRoles.SYSTEM).address("127.0.0.1", 0).tls(keys));
    Cluster cluster = Cluster.get(control);
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
    Mesh mesh = Mesh.get(control);
    CompletableFuture<Void> joined = new CompletableFuture<>();
    await(
        mesh.events(
            SnapshotFilter.all(),
            event -> {
              if (event instanceof WorldEvent.Change) {
                joined.complete(null);
              }
            }));
    ClusterNode self =
        new ClusterNode(mesh.address(), cluster.selfMember().uniqueAddress().longUid());
    ProcEnvironment environment =
        ProcEnvironment.from(
            new ProcEnvironment(PROC, 1, self, Shape.parse("slot=1"), 0).variables());
    ActorSystem<Void> proc = ProcNode.start(self, keys.settings().withFallback(PATIENT));
    CompletableFuture<Integer> ended = new CompletableFuture<>();
    ProcNode.startAgent(proc, environment, ended::complete);
    await(joined);
    mesh.stop(PROC.world());
    await(ended);
    end(proc);
    end(control);
  }

  private static ActorSystem<Void> start(NodeConfig config) {
    return ActorSystem.create(Behaviors.empty(), NodeConfig.SYSTEM_NAME, config.over(PATIENT));
  }

  private static void end(ActorSystem<?> system) {
    system.terminate();
    await(system.getWhenTerminated().toCompletableFuture());
  }

  private static void await(CompletableFuture<?> stage) {
    stage.orTimeout(PATIENCE_MIN, TimeUnit.MINUTES).join();
  }
}
