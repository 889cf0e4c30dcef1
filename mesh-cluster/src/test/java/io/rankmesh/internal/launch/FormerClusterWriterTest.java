package io.rankmesh.internal.launch;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.cluster.Cluster;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.rankmesh.Mesh;
import io.rankmesh.MeshRoles;
import io.rankmesh.internal.discovery.FormerCluster;
import io.rankmesh.internal.downing.Leases;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FormerClusterWriterTest {
  private final List<ActorTestKit> kits = new ArrayList<>();
  @TempDir private Path directory;

  @AfterEach
  void stop() {
    kits.forEach(ActorTestKit::shutdownTestKit);
  }

  @Test
  @DisplayName(
      "before it joins, a restarted node tells the survivors that its predecessor has exited")
  void declaresItsPredecessorStopped() throws IOException {
    Cluster survivor = node(MeshRoles.HOST);
    survivor.join(survivor.selfAddress());
    Leases leases = Leases.get(kits.get(0).system());
    ClusterNode predecessor = new ClusterNode(node(MeshRoles.SYSTEM).selfAddress().toString(), 1);
    store(List.of(survivor.selfAddress().toString()), predecessor);

    Mesh.get(kits.get(1).system());

    Waiting.until("the report of the exit", () -> leases.isReleased(predecessor));
  }

  private void store(List<String> members, ClusterNode predecessor) throws IOException {
    FormerClusterFile.in(directory.resolve("store"))
        .write(new FormerCluster(members, List.of(predecessor)));
  }

  private Cluster node(String role) {
    var store = ConfigValueFactory.fromAnyRef(directory.resolve("store").toString());
    kits.add(
        ActorTestKit.create(
            Addresses.SYSTEM_NAME,
            NodeConfig.withRoles(role)
                .withAddress("127.0.0.1", ReservedPorts.next())
                .over(
                    ConfigFactory.empty()
                        .withValue("mesh.store.directory", store)
                        .withFallback(ConfigFactory.defaultApplication()))));
    return Cluster.get(kits.getLast().system());
  }
}
