package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Given.poolHost;
import static io.rankmesh.internal.controlplane.core.Given.respawning;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.topology.ProcId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Hosts that are lost or unreachable, and the requests that were sent to them. */
class HostLossTest {
  private static final ProcId FIRST = TRAIN.proc(0);
  private static final ProcId SECOND = TRAIN.proc(1);

  private final Scene scene = new Scene();

  @BeforeEach
  void aWorldOfTwoOnTwoHosts() {
    scene.poolHosts("p", "q");
    scene.create(respawning(TRAIN, 2, 1));
    scene.join(TRAIN, 2);
    scene.forgetEffects();
  }

  @Test
  @DisplayName("SA-14: procs on their own nodes are lost with the host that started them")
  void procsAreLostWithTheirHost() {
    scene.poolHosts("s");
    scene.removed("q");

    assertThat(scene.spawned()).containsExactly("s: train[1]");
    assertThat(scene.all(Effect.DownNode.class))
        .containsExactly(new Effect.DownNode(Given.node(ownNode(SECOND))));
  }

  @Test
  @DisplayName("SA-14: no rank is started on a lost host")
  void noLostHostIsUsed() {
    scene.poolHosts("s");
    scene.present("p");

    assertThat(scene.spawned()).isEmpty();
    assertThat(scene.recordOf(TRAIN).deaths())
        .extracting(WorldRecord.Death::rank)
        .containsExactly(1);
  }

  @Test
  @DisplayName("SA-14: a host that is reachable again receives its start requests again")
  void aReachableHostReceivesItsRequestsAgain() {
    scene.unreachable("q");
    scene.reachable("q");
    assertThat(scene.spawned()).containsExactly("q: train[1]");

    scene.reachable("q");
    assertThat(scene.spawned()).as("it was not out of reach").hasSize(1);
  }

  @Test
  @DisplayName("SA-19: a start request is not sent to the replacement of a lost host")
  void aStartStaysWithItsHost() {
    Scene two = new Scene();
    two.poolHosts("p");
    two.create(respawning(TRAIN, 2, 2));
    two.join(TRAIN, 2);
    long firstIncarnation = two.incarnationOf(SECOND);
    two.exits(FIRST, 1);
    two.removed("p");
    two.poolHosts("s");
    two.movesControlPlane();
    two.arrives(poolHost("s"));

    assertThat(two.all(Effect.SpawnProcs.class))
        .allMatch(spawn -> spawn.procs().incarnation() > firstIncarnation);
    assertThat(two.spawned()).containsExactly("s: train[0] train[1]");
  }
}
