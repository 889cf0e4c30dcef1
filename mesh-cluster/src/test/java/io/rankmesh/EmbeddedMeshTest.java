package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.launch.MeshNode;
import io.rankmesh.testing.Waiting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A mesh in the cluster of an application, with Akka's resolver and failure detector. */
@Tag("faults")
class EmbeddedMeshTest {
  private static final Config SETTINGS =
      ConfigFactory.parseString(
              """
              akka.actor.provider = cluster
              akka.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
              akka.remote.artery.advanced.test-mode = on
              akka.cluster {
                downing-provider-class = "akka.cluster.sbr.SplitBrainResolverProvider"
                failure-detector.acceptable-heartbeat-pause = 11s
                split-brain-resolver {
                  stable-after = 3s
                  keep-majority.role = shop
                  down-all-when-unstable = off
                }
                jmx.enabled = off
              }
              """)
          .withFallback(ConfigFactory.load());

  private final List<ActorSystem<Void>> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(ActorSystem::terminate);
    nodes.forEach(node -> get(node.getWhenTerminated()));
  }

  @Test
  @DisplayName(
      "after a partition, the control plane and the ranks move to the side that the"
          + " application's resolver keeps, even if it is the smaller one")
  void followsTheResolverOfTheApplication() {
    ActorSystem<Void> control = node(MeshRoles.SYSTEM);
    List<ActorSystem<Void>> lost = List.of(control, node(MeshRoles.HOST), node(MeshRoles.HOST));
    ActorSystem<Void> shop = node("shop", MeshRoles.SYSTEM);
    Mesh mesh = Mesh.get(shop);
    get(mesh.createWorld(WorldSpec.named("prices").withShape("slot=1").withRespawn()));
    ActorSystem<Void> spare = node(MeshRoles.SYSTEM, MeshRoles.HOST);

    for (ActorSystem<Void> node : lost) {
      Network.disconnect(shop, node.address());
      Network.disconnect(spare, node.address());
    }

    lost.forEach(node -> get("the exit of " + node.address(), node.getWhenTerminated()));
    Waiting.untilAsserted(() ->
        assertThat(get(mesh.snapshot(SnapshotFilter.all())).worlds())
            .filteredOn(world -> world.status() instanceof WorldStatus.Live)
            .flatExtracting(WorldSnapshot::procs)
            .extracting(ProcInfo::node)
            .containsExactly(Nodes.address(spare)));
  }

  /** Starts a node, and waits until all nodes see it up and it counts for a takeover. */
  private ActorSystem<Void> node(String... roles) {
    Config config =
        ConfigFactory.parseMap(Map.of("akka.cluster.roles", List.of(roles))).withFallback(SETTINGS);
    ActorSystem<Void> node = ActorSystem.create(Behaviors.empty(), "shop", config);
    nodes.add(node);
    Mesh.get(node);
    Nodes.joinTo(Nodes.address(nodes.get(0)), node);
    for (ActorSystem<Void> observer : nodes) {
      Waiting.untilAsserted(() ->
          assertThat(Cluster.get(observer).state().getMembers())
              .filteredOn(member -> member.status() == MemberStatus.up())
              .hasSameSizeAs(nodes));
    }
    Waiting.get(MeshNode.get(node).whenCaughtUp());
    return node;
  }
}
