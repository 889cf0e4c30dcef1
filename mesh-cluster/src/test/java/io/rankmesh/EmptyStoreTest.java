package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.cluster.typed.Cluster;
import io.rankmesh.internal.downing.Leases;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A host has lost its only control plane node, whose successor has an empty store. */
@Tag("faults")
class EmptyStoreTest {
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
  void theNodeGivesWayWhenTheHostCallsIt() {
    ActorSystem<Void> empty = nodes.node(port, MeshRoles.SYSTEM);
    Nodes.joinTo(Nodes.address(empty), empty);

    get(CompletableFuture.anyOf(end(empty), end(host)));

    assertHasGivenWay(empty);
  }

  @Test
  void theNodeBeginsNoMeshInTheClusterOfTheHost() {
    ActorSystem<Void> empty = nodes.node(MeshRoles.SYSTEM);
    CompletableFuture<?> up = Mesh.get(empty).whenUp().exceptionally(ended -> null);
    Nodes.joinTo(Nodes.address(host), empty);

    get(up);

    assertHasGivenWay(empty);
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
