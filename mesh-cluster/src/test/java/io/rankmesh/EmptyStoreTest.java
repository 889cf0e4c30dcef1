package io.rankmesh;

import static akka.actor.ActorRef.noSender;
import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.typed.Cluster;
import io.rankmesh.internal.downing.Leases;
import io.rankmesh.internal.downing.WaitingNode;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host has lost its only control plane node, whose successor has an empty store. */
@Tag("faults")
class EmptyStoreTest {
  private static final String DOWNING = "/system/cluster/core/daemon/downingProvider";

  private final Nodes nodes = new Nodes();
  private final int port = ReservedPorts.next();
  private final ActorSystem<Void> host = nodes.node(MeshRoles.HOST);

  @BeforeEach
  void loseTheControlPlane() {
    ActorSystem<Void> lost = nodes.node(port, MeshRoles.SYSTEM);
    Nodes.join(lost, host);
    get(Leases.get(host).whenHeld());
    lost.terminate();
    get(lost.getWhenTerminated());
    Waiting.until("the removal", () -> Cluster.get(host).state().members().size() == 1);
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  @Test
  @DisplayName("SY-8: a node with an empty store gives way when a host calls it")
  void theNodeGivesWayWhenTheHostCallsIt() {
    ActorSystem<Void> empty = nodes.node(port, MeshRoles.SYSTEM);
    Nodes.joinTo(Nodes.address(empty), empty);

    get(CompletableFuture.anyOf(end(empty), end(host)));

    assertHasGivenWay(empty);
  }

  @Test
  @DisplayName("SY-8: a node with an empty store begins no mesh in the cluster of a host")
  void theNodeBeginsNoMeshInTheClusterOfTheHost() {
    ActorSystem<Void> empty = nodes.node(MeshRoles.SYSTEM);
    CompletableFuture<?> up = Mesh.get(empty).whenUp().exceptionally(ended -> null);
    Nodes.joinTo(Nodes.address(host), empty);

    get(up);

    assertHasGivenWay(empty);
  }

  @Test
  @DisplayName("SY-8: three empty stores leave no cluster that the right stores could join")
  void threeEmptyStoresLeaveNoClusterThatTheRightStoresCouldJoin(@TempDir Path stores) {
    List<ActorSystem<Void>> voters = Stream.generate(() -> nodes.voter(stores)).limit(3).toList();
    var call = new WaitingNode(Nodes.address(host), Optional.of("old"), Optional.of(true));
    voters.forEach(voter -> Nodes.joinTo(Nodes.address(voters.getFirst()), voter));

    Waiting.until(
        "the exit of all nodes",
        () -> {
          voters.forEach(
              voter -> Adapter.toClassic(voter).actorSelection(DOWNING).tell(call, noSender()));
          return voters.stream()
              .allMatch(voter -> CoordinatedShutdown.get(voter).getShutdownReason().isPresent());
        });

    voters.forEach(this::assertHasGivenWay);
  }

  private void assertHasGivenWay(ActorSystem<Void> node) {
    assertThat(CoordinatedShutdown.get(node).getShutdownReason().map(Object::toString).orElse(""))
        .contains("is empty or the wrong one", Nodes.address(host), "--replace-mesh");
    assertThat(CoordinatedShutdown.get(host).getShutdownReason()).isEmpty();
  }

  private static CompletableFuture<?> end(ActorSystem<Void> node) {
    return node.getWhenTerminated().toCompletableFuture();
  }
}
