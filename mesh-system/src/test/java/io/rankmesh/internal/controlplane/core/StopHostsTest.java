package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.anotherLife;
import static io.rankmesh.internal.controlplane.core.Given.dedicatedHost;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.PROC_TIMEOUT;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.protocol.host.HostMessage.Extent;
import io.rankmesh.topology.WorldId;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class StopHostsTest {
  private final Scene scene = new Scene();

  @BeforeEach
  void twoRanksOnOnePoolHost() {
    scene.poolHosts("p");
    scene.create(TRAIN, 2, 2);
  }

  @Test
  @DisplayName("SA-16: other worlds on the same host keep running")
  void otherWorldsKeepRunning() {
    scene.create(EVAL, 1, 1);
    scene.join(EVAL, 1);
    scene.stop(TRAIN);
    scene.hostAnswers("p", Optional.of(TRAIN));

    assertThat(scene.snapshots()).hasSize(1);
    assertThat(scene.status(EVAL)).isEqualTo(new WorldStatus.Live());
    assertThat(scene.worlds.lookup(EVAL.proc(0))).isPresent();
  }

  @Test
  @DisplayName("SA-16: a host answers separately for each world")
  void aHostAnswersForEachWorld() {
    scene.create(EVAL, 1, 1);
    scene.stop(TRAIN, EVAL);
    scene.hostAnswers("p", Optional.of(EVAL));
    assertThat(scene.snapshots()).extracting(world -> world.world()).containsExactly(TRAIN);

    scene.hostAnswers("p", Optional.of(TRAIN));
    assertThat(scene.snapshots()).isEmpty();
  }

  @Test
  @DisplayName("SA-16: a world that is being stopped receives no new hosts")
  void aStoppingWorldGetsNoHost() {
    scene.create(EVAL, 2, 1);
    scene.stop(EVAL);
    scene.forgetEffects();
    scene.poolHosts("q");
    HostNode dedicated = dedicatedHost("d", EVAL, 1);
    assertThat(scene.arrives(dedicated).orElseThrow().reason()).isEqualTo("it is being stopped");

    assertThat(scene.spawned()).isEmpty();
    assertThat(scene.all(Effect.RefuseHost.class))
        .extracting(Effect.RefuseHost::host)
        .containsExactly(dedicated);
    assertThat(scene.snapshot(EVAL).hosts()).hasSize(1);
  }

  @Test
  @DisplayName("SA-16: a dedicated host ends with its world and is removed")
  void aDedicatedHostEndsWithItsWorld() {
    scene.arrives(dedicatedHost("d", EVAL, 0));
    scene.create(EVAL, 1, 1);
    scene.stop(EVAL);
    assertThat(scene.all(Effect.StopHost.class))
        .containsExactly(
            new Effect.StopHost(
                dedicatedHost("d", EVAL, 0), Extent.HOST, Optional.of(PROC_TIMEOUT), PROC_TIMEOUT));

    scene.hostAnswers("d", Optional.empty());
    scene.create(EVAL, 1, 1);
    assertThat(scene.snapshot(EVAL).hosts()).extracting(host -> host.node()).containsExactly("p");
  }

  @Test
  @DisplayName(
      "SA-21: a host that replaces an ended one on the same node receives its own stop request")
  void theNextHostReceivesItsOwnRequest() {
    scene.arrives(dedicatedHost("d", EVAL, 0));
    scene.stop(EVAL);
    scene.hostAnswers("d", Optional.empty());
    scene.removed("d");
    scene.forgetEffects();

    scene.arrives(anotherLife(dedicatedHost("d", EVAL, 0)));
    scene.stop(EVAL);
    assertThat(scene.all(Effect.StopHost.class)).hasSize(1);
  }

  @Test
  @DisplayName(
      "SA-16: the pool hosts of a stopped world are free and are used first for the next world")
  void freedPoolHostsAreUsedAgain() {
    scene.poolHosts("q");
    scene.create(EVAL, 1, 1);
    scene.create(new WorldId("other"), 1, 1);
    assertThat(scene.spawned())
        .containsExactly("p: train[0] train[1]", "q: eval[0]", "p: other[0]");
    scene.forgetEffects();
    scene.stop(TRAIN, new WorldId("other"));
    scene.hostsConfirmStop(TRAIN);
    scene.hostsConfirmStop(new WorldId("other"));

    scene.create(TRAIN, 1, 1);
    assertThat(scene.spawned()).containsExactly("p: train[0]");
  }
}
