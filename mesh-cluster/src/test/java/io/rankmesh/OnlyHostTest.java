package io.rankmesh;

import static io.rankmesh.internal.downing.DowningAdapter.knowsExtendingHost;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.cluster.Cluster;
import akka.cluster.MemberStatus;
import io.rankmesh.internal.downing.ClusterState;
import io.rankmesh.testing.Waiting;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the silence of a mesh's only host holds up, if the tolerated outage never ends. */
@Tag("faults")
class OnlyHostTest {
  private static final String SETTINGS =
      """
      mesh.tolerated-outage = 1d
      akka.cluster {
        failure-detector.acceptable-heartbeat-pause = 3s
        split-brain-resolver.stable-after = 5s
        allow-weakly-up-members = 1s
      }
      akka.remote.artery.advanced.test-mode = on
      """;

  @AutoClose private final Nodes nodes = new Nodes(SETTINGS);
  private final ActorSystem<Void> control = nodes.control();
  private final ActorSystem<Void> host = nodes.node(MeshRoles.HOST);
  private World world;

  @BeforeEach
  void runAWorld() {
    Nodes.join(control, host);
    world = createWorld("first");
    Waiting.until("the host's request for an extension", () -> knowsExtendingHost(control));
  }

  @Test
  @DisplayName("SY-3: a silent host is removed if its ranks have ended")
  void anIdleHostHoldsUpNobody() {
    Waiting.get(world.stop());
    Waiting.until("the host's waiver", () -> !knowsExtendingHost(control));

    Network.disconnect(host, control.address());

    Waiting.until("the removal", () -> Cluster.get(control).state().members().size() == 1);
  }

  @Test
  @DisplayName("SA-6: while the host may be running its ranks, a new host runs other worlds")
  void aNewHostIsUsedDuringTheWait() {
    ActorSystem<Void> next = nodes.node(MeshRoles.HOST);
    Network.disconnect(host, control.address());
    Network.disconnect(host, next.address());
    Waiting.until(
        "the silence", () -> !ClusterState.unreachable(Cluster.get(control).state()).isEmpty());

    Nodes.joinTo(Nodes.address(control), next);

    Waiting.get(Mesh.get(next).whenUp());
    assertThat(createWorld("second").procs()).hasSize(1);
    assertThat(Cluster.get(next).selfMember().status()).isEqualTo(MemberStatus.weaklyUp());
  }

  private World createWorld(String name) {
    return Waiting.get(
        Mesh.get(control).createWorld(WorldSpec.named(name).withShape("slot=1").withRespawn()));
  }
}
