package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Member;
import akka.cluster.typed.Cluster;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An application with its own cluster, {@code shop}, which some nodes of a mesh have joined. */
@Tag("faults")
class EmbeddedMeshTest {
  private static final Config SETTINGS =
      ConfigFactory.parseString(
              """
                  akka.actor.provider = cluster
                  mesh.host.control-plane-grace = 1s
                  akka.remote.artery.canonical.hostname = "127.0.0.1"
                  akka.cluster {
                    downing-provider-class = "io.rankmesh.internal.downing.MeshDowning"
                    split-brain-resolver.stable-after = 1s
                    failure-detector.implementation-class = "io.rankmesh.internal.downing.ProbingFailureDetector"
                  }
                  """)
          .withFallback(ConfigFactory.load());

  private final int port = ReservedPorts.next();
  private final List<ActorSystem<Void>> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(ActorSystem::terminate);
    nodes.forEach(node -> get(node.getWhenTerminated()));
  }

  @Test
  @DisplayName(
      "SY-3: nodes without a role of the mesh survive the end of all mesh nodes, and use the next "
          + "mesh")
  void theApplicationSurvivesTheMesh() {
    ActorSystem<Void> shop = node();
    ActorSystem<Void> other = node();
    ActorSystem<Void> control = node(port, MeshRoles.SYSTEM);
    ActorSystem<Void> host = node(MeshRoles.HOST);
    Nodes.join(shop, other, control, host);
    createWorld(shop, "before");

    control.terminate();

    get("the end of a host without control plane", host.getWhenTerminated());
    Waiting.untilAsserted(
        () ->
            assertThat(Cluster.get(shop).state().getMembers())
                .extracting(Member::address)
                .containsExactlyInAnyOrder(
                    Cluster.get(shop).selfMember().address(),
                    Cluster.get(other).selfMember().address()));
    Nodes.joinTo(Nodes.address(shop), node(MeshRoles.SYSTEM), node(MeshRoles.HOST));
    createWorld(other, "after");
  }

  private static void createWorld(ActorSystem<Void> node, String name) {
    World world = get(Mesh.get(node).createWorld(WorldSpec.named(name).shape("slot=2")));
    assertThat(world.procs()).hasSize(2);
  }

  private ActorSystem<Void> node(String... roles) {
    return node(0, roles);
  }

  private ActorSystem<Void> node(int port, String... roles) {
    Map<String, Object> own =
        Map.of("akka.cluster.roles", List.of(roles), "akka.remote.artery.canonical.port", port);
    Config config = ConfigFactory.parseMap(own).withFallback(SETTINGS);
    ActorSystem<Void> node = ActorSystem.create(Behaviors.empty(), "shop", config);
    nodes.add(node);
    Mesh.get(node);
    return node;
  }
}
