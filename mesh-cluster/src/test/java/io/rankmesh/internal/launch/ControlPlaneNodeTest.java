package io.rankmesh.internal.launch;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import akka.cluster.typed.Leave;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.rankmesh.MeshRoles;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.downing.DowningAdapter;
import io.rankmesh.internal.membership.ControlPlaneQuorum;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.protocol.system.StopReply;
import io.rankmesh.protocol.system.StopScope;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.testing.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Several nodes with role mesh-system, in one JVM. */
class ControlPlaneNodeTest {
  private final List<ActorSystem<Void>> systems = new ArrayList<>();

  @TempDir private Path stores;

  @AfterEach
  void stop() {
    systems.forEach(ActorSystem::terminate);
    systems.forEach(system -> get(system.getWhenTerminated()));
  }

  @Test
  @DisplayName("SA-17: all control-plane nodes end with the system, not only the active one")
  void allNodesEndWithTheSystem() {
    MeshNode first = node(3);
    MeshNode second = node(3);
    MeshNode third = node(3);
    snapshot(second);

    get(
        AskPattern.<SystemMessage, StopReply>ask(
            third.controlPlane(),
            replyTo ->
                new SystemMessage.Stop(
                    new StopScope.Everything(), Optional.of(Duration.ofSeconds(1)), false, replyTo),
            Waiting.LIMIT,
            systems.get(2).scheduler()));

    get(second.whenTerminated());
    get(third.whenTerminated());
    LoggingTestKit.info("the mesh has stopped") // instead of the advice to restart these nodes
        .withCheckExcess(false)
        .expect(
            systems.get(0),
            () -> {
              leave(1);
              leave(2);
              return get(first.whenTerminated());
            });
  }

  @Test
  @DisplayName(
      "SA-1, SA-19: when the active control-plane node leaves, another one continues the same run")
  void aNodeThatLeavesHandsOver() {
    node(3);
    MeshNode second = node(3);
    MeshNode third = node(3);
    SystemSnapshot before = snapshot(second);
    get(second.whenCaughtUp());
    get(third.whenCaughtUp());

    leave(0);

    assertThat(snapshot(second).executionId()).isEqualTo(before.executionId());
    assertThat(second.whenTerminated().toCompletableFuture()).isNotDone();
  }

  @Test
  @DisplayName("SY-3: a control plane node grants no lease before it has the state of its mesh")
  void grantsLeasesOnlyWithTheState() {
    node(3);
    assertThat(DowningAdapter.grantsLeases(systems.get(0))).isFalse();

    node(3);
    node(3);

    Waiting.until("the state", () -> DowningAdapter.grantsLeases(systems.get(0)));
  }

  private MeshNode node(int controlPlaneNodes) {
    Config own =
        ConfigFactory.parseString("mesh.control-plane-nodes = " + controlPlaneNodes)
            .withValue(
                "mesh.store.directory",
                ConfigValueFactory.fromAnyRef(stores.resolve("store-" + systems.size()).toString()))
            .withFallback(ConfigFactory.defaultApplication());
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            Addresses.SYSTEM_NAME,
            NodeConfig.withRoles(MeshRoles.SYSTEM).withAddress("127.0.0.1", 0).over(own));
    systems.add(system);
    MeshNode node = MeshNode.get(system);
    Cluster cluster = Cluster.get(system);
    cluster.manager().tell(Join.create(Cluster.get(systems.get(0)).selfMember().address()));
    if (systems.size() >= controlPlaneNodes) {
      Waiting.untilAsserted(() ->
          assertThat(new ControlPlaneQuorum(system, Duration.ofDays(1)).admitted().size())
              .isEqualTo(systems.size()));
    }
    return node;
  }

  private SystemSnapshot snapshot(MeshNode node) {
    return get(
        new ControlPlaneClient(systems.get(1), node.controlPlane()).snapshot(SnapshotFilter.all()));
  }

  private void leave(int node) {
    Cluster cluster = Cluster.get(systems.get(node));
    cluster.manager().tell(Leave.create(cluster.selfMember().address()));
    get(systems.get(node).getWhenTerminated());
  }
}
