package io.rankmesh.internal.launch;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.cluster.Cluster;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.MeshRoles;
import io.rankmesh.NodeConfig;
import io.rankmesh.internal.discovery.FormerCluster;
import io.rankmesh.internal.downing.Leases;
import io.rankmesh.protocol.host.HostNode.ClusterNode;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberRecorderTest {
  @AutoClose("shutdownTestKit")
  private final ActorTestKit survivor = node(MeshRoles.HOST);

  @AutoClose("shutdownTestKit")
  private final ActorTestKit restarted = node(MeshRoles.SYSTEM);

  @Test
  @DisplayName(
      "before it joins, a restarted node tells the survivors that its predecessor has exited")
  void declaresItsPredecessorStopped(@TempDir Path directory) {
    Cluster cluster = Cluster.get(survivor.system());
    cluster.join(cluster.selfAddress());
    Leases leases = Leases.get(survivor.system());
    ClusterNode predecessor = new ClusterNode(restarted.system().address().toString(), 1);

    MemberRecorder.start(
        restarted.system(),
        LastMembers.in(directory.resolve("store")),
        new FormerCluster(List.of(cluster.selfAddress().toString()), List.of(predecessor)),
        /* isNew= */ false,
        new CompletableFuture<>());

    Waiting.until("the report of the exit", () -> leases.isReleased(predecessor));
  }

  private static ActorTestKit node(String role) {
    return ActorTestKit.create(
        NodeConfig.SYSTEM_NAME,
        NodeConfig.withRoles(role)
            .withAddress("127.0.0.1", ReservedPorts.next())
            .over(ConfigFactory.defaultApplication()));
  }
}
