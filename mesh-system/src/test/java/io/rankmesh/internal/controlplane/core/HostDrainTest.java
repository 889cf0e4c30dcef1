package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.respawning;
import static io.rankmesh.internal.controlplane.core.Given.spec;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.protocol.system.DrainReply;
import io.rankmesh.protocol.system.SystemMessage.DrainHost.Step;
import io.rankmesh.topology.ProcId;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The drain of hosts (SA-27). */
class HostDrainTest {
  private static final ProcId THIRD = TRAIN.proc(2);
  private static final ProcId LAST = TRAIN.proc(3);

  private final Scene scene = new Scene();

  @BeforeEach
  void aWorldOfFourOnTwoHosts() {
    scene.poolHosts("p", "q");
    scene.create(respawning(TRAIN, 4, 2));
    scene.join(TRAIN, 4);
    scene.forgetEffects();
  }

  private void endsAndJoins(ProcId proc) {
    scene.exits(proc, 0);
    scene.join(proc, scene.startOf(proc));
  }

  private List<String> endedHosts() {
    return scene.all(Effect.StopHost.class).stream().map(stop -> stop.host().node()).toList();
  }

  @Test
  @DisplayName("SA-27: the ranks of a drained host move, then it ends and is not missed")
  void theRanksMove() {
    scene.poolHosts("r");
    assertThat(scene.drain("q", Step.BEGIN)).isInstanceOf(DrainReply.Draining.class);
    assertThat(scene.ended()).containsExactly("q: train[2] train[3]");
    endsAndJoins(THIRD);
    assertThat(endedHosts()).isEmpty();
    scene.exits(LAST, 0);
    assertThat(endedHosts()).isEmpty();
    scene.join(LAST, scene.startOf(LAST));

    assertThat(scene.spawned()).containsExactly("r: train[2]", "r: train[3]");
    assertThat(endedHosts()).containsExactly("q");
    scene.removed("q");

    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(scene.deadlines()).isEmpty();
    assertThat(scene.drain("q", Step.OBSERVE)).isEqualTo(new DrainReply.NotDraining(false));
  }

  @Test
  @DisplayName("SA-27: a drained host gets no new ranks, also after the control plane has moved")
  void itGetsNoNewRanks() {
    scene.poolHosts("r");
    scene.drain("q", Step.BEGIN);
    scene.movesControlPlane();
    scene.present("p", "q", "r");
    scene.restoreTimeIsOver();
    scene.forgetEffects();

    scene.create(EVAL, 3, 1);

    assertThat(scene.spawned()).noneMatch(spawned -> spawned.startsWith("q: eval"));
  }

  @Test
  @DisplayName("SA-27: ranks move to hosts of the newest version, which are not drained next")
  void ranksPreferTheNewestVersion() {
    scene.hasVersion("r", "0.9.1");
    scene.hasVersion("s", "0.10.0-SNAPSHOT");
    scene.hasVersion("t", "of an application");
    scene.poolHosts("r", "s", "t");

    scene.drain("q", Step.BEGIN);
    endsAndJoins(THIRD);
    endsAndJoins(LAST);

    assertThat(scene.spawned()).containsExactly("s: train[2]", "s: train[3]");
  }

  @Test
  @DisplayName("SA-27: an idle host ends at once")
  void anIdleHostEnds() {
    scene.poolHosts("r");
    scene.drain("r", Step.BEGIN);

    assertThat(endedHosts()).containsExactly("r");
  }

  @Test
  @DisplayName("SA-27: a drain is refused with the ranks that can't move")
  void itIsRefused() {
    scene.poolHosts("r");
    scene.create(spec(EVAL, 1, 1));
    scene.join(EVAL, 1);

    assertThat(scene.drain("r", Step.BEGIN))
        .isInstanceOfSatisfying(
            DrainReply.Refused.class,
            refused ->
                assertThat(refused.refusal().reason())
                    .isEqualTo("eval[0] can't move because its world does not restart lost ranks"));
    scene.stop(EVAL);
    scene.removed("r");
    assertThat(scene.drain("q", Step.BEGIN))
        .isInstanceOfSatisfying(
            DrainReply.Refused.class,
            refused ->
                assertThat(refused.refusal().reason())
                    .isEqualTo("no other host has room for train[2-3]"));
  }

  @Test
  @DisplayName("SA-27: by force, the host ends with the ranks that can't move")
  void byForce() {
    scene.drain("q", Step.FORCE);

    assertThat(endedHosts()).containsExactly("q");
    assertThat(scene.spawned()).isEmpty();
  }

  @Test
  @DisplayName("SA-27: ranks that were stopped by force wait for a host, and are no loss")
  void ranksStoppedByForceWaitForAHost() {
    scene.drain("q", Step.FORCE);
    scene.exits(THIRD, 0);
    scene.exits(LAST, 0);
    scene.removed("q");

    assertThat(scene.snapshot(TRAIN).problems().problems()).isEmpty();
    assertThat(scene.deadlines()).isEmpty();
    scene.poolHosts("r");
    assertThat(scene.spawned()).containsExactly("r: train[2] train[3]");
    scene.join(THIRD, scene.startOf(THIRD));
    scene.join(LAST, scene.startOf(LAST));
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-27: by force, the ranks that can move do so before the others are stopped")
  void byForceRanksMoveFirst() {
    scene.create(spec(EVAL, 2, 1));
    scene.join(EVAL, 2);
    scene.poolHosts("r");
    scene.forgetEffects();

    scene.drain("q", Step.FORCE);
    assertThat(scene.ended()).containsExactly("q: train[2] train[3]");
    endsAndJoins(THIRD);
    assertThat(endedHosts()).isEmpty();
    endsAndJoins(LAST);

    assertThat(scene.ended()).last().asString().startsWith("q: eval");
    assertThat(endedHosts()).containsExactly("q");
  }

  @Test
  @DisplayName("SA-27: two hosts are drained one after the other")
  void oneAfterTheOther() {
    scene.poolHosts("r", "s");
    scene.drain("p", Step.BEGIN);
    scene.drain("q", Step.BEGIN);
    assertThat(scene.ended()).containsExactly("p: train[0] train[1]");
    endsAndJoins(TRAIN.proc(0));
    endsAndJoins(TRAIN.proc(1));
    scene.removed("p");

    assertThat(scene.ended()).last().isEqualTo("q: train[2] train[3]");
  }

  @Test
  @DisplayName("SA-27: a host whose drain is cancelled gets ranks again")
  void itIsCancelled() {
    scene.poolHosts("r");
    scene.drain("q", Step.BEGIN);
    assertThat(scene.drain("q", Step.CANCEL)).isEqualTo(new DrainReply.NotDraining(true));
    endsAndJoins(THIRD);
    endsAndJoins(LAST);
    assertThat(endedHosts()).isEmpty();
    scene.forgetEffects();

    scene.create(EVAL, 3, 1);

    assertThat(scene.spawned()).containsExactlyInAnyOrder("p: eval[1]", "q: eval[0]", "r: eval[2]");
  }

  @Test
  @DisplayName("SA-27: a drain can't be cancelled when the host ends")
  void tooLateToCancel() {
    scene.drain("q", Step.FORCE);

    assertThat(scene.drain("q", Step.CANCEL)).isInstanceOf(DrainReply.Refused.class);
  }
}
