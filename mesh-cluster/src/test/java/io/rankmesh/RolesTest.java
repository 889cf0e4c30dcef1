package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.launch.ClusterEntry;
import io.rankmesh.internal.launch.NodeConfig;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The two roles are all the configuration that an application's mesh has. */
class RolesTest {
  private static final String SETTINGS =
      """
      akka.actor.provider = cluster
      akka.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
      akka.cluster.downing-provider-class = "akka.cluster.sbr.SplitBrainResolverProvider"
      akka.cluster { roles = [mesh-system, mesh-host], jmx.enabled = off }
      """;

  private final List<ActorSystem<Void>> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(ActorSystem::terminate);
    nodes.forEach(node -> get(node.getWhenTerminated()));
  }

  @Test
  @DisplayName("SA-31: a node that never uses the mesh still runs its part of it")
  void anIdleNodeRunsTheControlPlane() {
    ActorSystem<Void> idle = start("");
    ActorSystem<Void> user = start("");
    Nodes.join(idle, user);

    get(
        Mesh.get(user)
            .service("sink", "part=2", String.class, spawn -> Behaviors.ignore())
            .deliver("hello"));
  }

  @Test
  void anActorSystemWithoutAClusterIgnoresTheRoles() {
    assertThat(start("akka.actor.provider = local").printTree()).doesNotContain("mesh-");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "mesh.control-plane-nodes = 3",
        "mesh.control-plane-nodes = 2",
        "mesh.store.directory = state"
      })
  @DisplayName("SA-31: both kinds of node refuse the settings of a standalone store")
  void refusesTheSettingsOfAStandaloneMesh(String setting) {
    NodeConfig program =
        NodeConfig.withRoles(MeshRoles.SYSTEM).withSeeds(List.of("akka://app@127.0.0.1:1"));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> start(setting))
        .withMessageContainingAll(setting, "standalone");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new ClusterEntry(program.over(ConfigFactory.parseString(setting))))
        .withMessageContainingAll(setting, "standalone");
  }

  @Test
  void aProgramCannotDiscoverAnApplication() {
    Config config =
        NodeConfig.withRoles(MeshRoles.SYSTEM)
            .withDiscovery("dns:app")
            .over(ConfigFactory.parseString(SETTINGS));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> new ClusterEntry(config))
        .withMessageContaining("--seed");
  }

  @Test
  @DisplayName("SA-19: several nodes of a standalone control plane need disks")
  void votersNeedDisks() {
    Config config =
        NodeConfig.withRoles(MeshRoles.SYSTEM)
            .over(ConfigFactory.parseString("mesh.control-plane-nodes = 3"));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> new ClusterEntry(config))
        .withMessageContaining("--store");
  }

  private ActorSystem<Void> start(String settings) {
    Config config =
        ConfigFactory.parseString(SETTINGS + settings).withFallback(ConfigFactory.load());
    ActorSystem<Void> node = ActorSystem.create(Behaviors.empty(), "app", config);
    nodes.add(node);
    return node;
  }
}
