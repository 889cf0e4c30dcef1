package io.rankmesh.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.MeshRoles;
import io.rankmesh.NodeConfig;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class NewClusterWatchTest {
  private static final DiscoverySettings THREE_NODES =
      new DiscoverySettings(Optional.empty(), List.of(), 3, 1000, Duration.ZERO);

  private final List<ActorSystem<Void>> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(ActorSystem::terminate);
    nodes.forEach(node -> Waiting.get(node.getWhenTerminated()));
  }

  @Test
  @DisplayName("SY-8: a new cluster that no majority joins is downed, with the hosts in it")
  void downsANewClusterWithoutAMajority() {
    ActorSystem<Void> creator = node(MeshRoles.SYSTEM);
    ActorSystem<Void> host = node(MeshRoles.HOST);
    join(creator, creator);
    join(host, creator);
    Waiting.until(
        "the creator sees the host", () -> Cluster.get(creator).state().members().size() == 2);

    NewClusterWatch.start(host, "host", THREE_NODES);
    NewClusterWatch.start(creator, "system", THREE_NODES);

    for (ActorSystem<Void> node : nodes) {
      Waiting.get(node.getWhenTerminated());
      assertThat(CoordinatedShutdown.get(node).getShutdownReason())
          .hasValue(CoordinatedShutdown.clusterDowningReason());
    }
  }

  @Test
  @Tag("slow")
  @DisplayName("SY-8: a host leaves a new cluster whose creator has gone without telling it")
  void aHostLeavesAnAbandonedCluster() {
    ActorSystem<Void> creator = node(MeshRoles.SYSTEM);
    ActorSystem<Void> host = node(MeshRoles.HOST);
    join(creator, creator);
    join(host, creator);
    NewClusterWatch.start(host, "host", THREE_NODES);

    creator.terminate();

    Waiting.get(host.getWhenTerminated());
    assertThat(CoordinatedShutdown.get(host).getShutdownReason())
        .hasValue(CoordinatedShutdown.clusterDowningReason());
  }

  private ActorSystem<Void> node(String role) {
    Config settings =
        ConfigFactory.parseString("akka.cluster.role.mesh-system.min-nr-of-members = 2")
            .withFallback(ConfigFactory.defaultApplication());
    ActorSystem<Void> node =
        ActorSystem.create(
            Behaviors.empty(),
            NodeConfig.SYSTEM_NAME,
            NodeConfig.withRoles(role).withAddress("127.0.0.1", 0).over(settings));
    nodes.add(node);
    return node;
  }

  private static void join(ActorSystem<?> node, ActorSystem<?> seed) {
    Cluster cluster = Cluster.get(node);
    cluster.manager().tell(Join.create(seed.address()));
    Waiting.until("the join", () -> cluster.selfMember().status() == MemberStatus.joining());
  }
}
