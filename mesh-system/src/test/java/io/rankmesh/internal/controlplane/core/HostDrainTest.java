package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.respawning;
import static io.rankmesh.internal.controlplane.core.Given.spec;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The drain of hosts (SA-26). */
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
    scene.join(proc, scene.incarnationOf(proc));
  }

  private List<String> endedHosts() {
    return scene.all(Effect.StopHost.class).stream().map(stop -> stop.host().node()).toList();
  }

  @Test
  @DisplayName("SA-26: the ranks of a drained host move, then it ends and is not missed")
  void theRanksMove() {
    scene.poolHosts("r");
    ChangeReply drain = scene.drain("q");
    assertThat(scene.ended()).containsExactly("q: train[2] train[3]");
    endsAndJoins(THIRD);
    assertThat(endedHosts()).isEmpty();
    scene.exits(LAST, 0);
    assertThat(endedHosts()).isEmpty();
    scene.join(LAST, scene.incarnationOf(LAST));

    assertThat(scene.spawned()).containsExactly("r: train[2]", "r: train[3]");
    assertThat(endedHosts()).containsExactly("q");
    scene.removed("q");

    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(scene.deadlines()).isEmpty();
    assertThat(scene.progress(drain)).isEqualTo(Scene.reached());
  }

  @Test
  @DisplayName("SA-26: a drained host gets no new ranks, also after the control plane has moved")
  void itGetsNoNewRanks() {
    scene.poolHosts("r");
    scene.drain("q");
    scene.movesControlPlane();
    scene.present("p", "q", "r");
    scene.takeoverTimesOut();
    scene.forgetEffects();

    scene.create(EVAL, 3, 1);

    assertThat(scene.spawned()).noneMatch(spawned -> spawned.startsWith("q: eval"));
  }

  @Test
  @DisplayName("SA-26: ranks move to hosts of the newest version, which are not drained next")
  void ranksPreferTheNewestVersion() {
    scene.hasVersion("r", "0.9.1");
    scene.hasVersion("s", "0.10.0-SNAPSHOT");
    scene.hasVersion("t", "of an application");
    scene.poolHosts("r", "s", "t");

    scene.drain("q");
    endsAndJoins(THIRD);
    endsAndJoins(LAST);

    assertThat(scene.spawned()).containsExactly("s: train[2]", "s: train[3]");
  }

  @Test
  @DisplayName("SA-26: a drain completes if its host shuts down with the world it was started for")
  void theHostStopsWithItsWorld() {
    scene.arrives(Given.dedicatedHost("d", EVAL, 0));
    scene.create(respawning(EVAL, 1, 1));
    scene.join(EVAL, 1);
    ChangeReply drain = scene.drain("d");

    scene.stop(EVAL);
    scene.exits(EVAL.proc(0), 0);
    scene.hostAnswers("p", Optional.of(EVAL)); // reserved for the move
    scene.hostAnswers("d", Optional.empty());
    scene.removed("d");

    assertThat(scene.progress(drain)).isEqualTo(Scene.reached());
    assertThat(scene.worlds.drainingHosts()).isEmpty();
    assertThat(endedHosts()).containsExactly("d");
  }

  @Test
  @DisplayName("SA-26: a drain fails if the mesh is stopped, also if only a world's record says so")
  void theMeshStops() {
    scene.poolHosts("r");
    ChangeReply drain = scene.drain("q");
    List<WorldRecord> before = scene.records();
    scene.stopEverything();
    before.stream().filter(WorldRecord.Draining.class::isInstance).forEach(scene::losesWritesAfter);

    scene.movesControlPlane();

    assertThat(scene.failure(drain)).contains("it was stopped before the drain was complete");
  }

  @Test
  @DisplayName("SA-26: an idle host ends at once")
  void anIdleHostEnds() {
    scene.poolHosts("r");
    scene.drain("r");

    assertThat(endedHosts()).containsExactly("r");
  }

  @Test
  @DisplayName("SA-26: a drain is refused with the ranks that can't move")
  void itIsRefused() {
    scene.poolHosts("r");
    scene.create(spec(EVAL, 1, 1));
    scene.join(EVAL, 1);

    assertThat(Scene.refusal(scene.drain("r")))
        .contains("eval[0] can't move because its world does not restart lost ranks")
        .doesNotContain("another host");
    scene.stop(EVAL);
    scene.removed("r");
    assertThat(Scene.refusal(scene.drain("q")))
        .contains("no other host has room for train[2-3]", "start another host");
  }

  @Test
  @DisplayName("SA-26: by force, the host ends after the ranks that can't move")
  void byForce() {
    scene.forceDrain("q");
    assertThat(endedHosts()).isEmpty();

    scene.end(TRAIN, 2, 3);

    assertThat(endedHosts()).containsExactly("q");
    assertThat(scene.spawned()).isEmpty();
  }

  @Test
  @DisplayName("SA-26: ranks that were stopped by force wait for a host, and are no loss")
  void ranksStoppedByForceWaitForAHost() {
    scene.forceDrain("q");
    scene.exits(THIRD, 0);
    scene.exits(LAST, 0);
    scene.removed("q");

    assertThat(scene.snapshot(TRAIN).problems().problems()).isEmpty();
    assertThat(scene.deadlines()).isEmpty();
    scene.poolHosts("r");
    assertThat(scene.spawned()).containsExactly("r: train[2] train[3]");
    scene.join(THIRD, scene.incarnationOf(THIRD));
    scene.join(LAST, scene.incarnationOf(LAST));
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-26: by force, the ranks that can move do so before the others are stopped")
  void byForceRanksMoveFirst() {
    scene.create(spec(EVAL, 2, 1));
    scene.join(EVAL, 2);
    scene.poolHosts("r");
    scene.forgetEffects();

    scene.forceDrain("q");
    assertThat(scene.ended()).containsExactly("q: train[2] train[3]");
    endsAndJoins(THIRD);
    assertThat(endedHosts()).isEmpty();
    endsAndJoins(LAST);

    assertThat(scene.ended()).last().asString().startsWith("q: eval");
    assertThat(endedHosts()).containsExactly("q");
  }

  @Test
  @DisplayName("HA-34: by force, no rank moves without the others of its JVM")
  void byForceASharedJvmStopsAsAWhole() {
    Scene shared = new Scene();
    shared.poolHosts("p", "q");
    Environment jvms = new Environment.Jvm(List.of()).withProcsPerJvm(3);
    shared.create(
        Given.with(
            Given.worldSpec(TRAIN, Shape.of(5), 3, jvms, Labels.none()),
            new Recovery.Respawn(2, Duration.ofMinutes(1), false)));
    shared.join(TRAIN, 5);

    shared.forceDrain("p");

    assertThat(shared.ended()).containsExactly("p: train[0] train[1] train[2]");
  }

  @Test
  @DisplayName("SA-26: two hosts are drained one after the other")
  void oneAfterTheOther() {
    scene.poolHosts("r", "s");
    scene.drain("p");
    scene.drain("q");
    assertThat(scene.ended()).containsExactly("p: train[0] train[1]");
    endsAndJoins(TRAIN.proc(0));
    endsAndJoins(TRAIN.proc(1));
    scene.removed("p");

    assertThat(scene.ended()).last().isEqualTo("q: train[2] train[3]");
  }

  @Test
  @DisplayName("SA-26: a host whose drain is cancelled gets ranks again")
  void itIsCancelled() {
    scene.poolHosts("r");
    ChangeReply drain = scene.drain("q");

    assertThat(scene.progress(scene.cancelDrain("q"))).isEqualTo(Scene.reached());
    assertThat(scene.failure(drain)).isEqualTo("host on q: its drain was cancelled");
    endsAndJoins(THIRD);
    endsAndJoins(LAST);
    assertThat(endedHosts()).isEmpty();
    scene.forgetEffects();

    scene.create(EVAL, 3, 1);

    assertThat(scene.spawned()).containsExactlyInAnyOrder("p: eval[1]", "q: eval[0]", "r: eval[2]");
  }

  @Test
  @DisplayName("SA-26: a drain can't be cancelled when the host ends")
  void tooLateToCancel() {
    scene.forceDrain("q");

    scene.end(TRAIN, 2, 3);

    assertThat(Scene.refusal(scene.cancelDrain("q"))).contains("already shutting down");
  }

  @Test
  @DisplayName("SA-26: a slow restart in another world does not delay a drain")
  void otherWorldsDoNotMatter() {
    scene.poolHosts("r");
    scene.create(spec(EVAL, 1, 1));
    scene.join(EVAL, 1);
    scene.restart(EVAL, 0);

    scene.drain("q");
    scene.endAndJoin(TRAIN, 2, 3);

    assertThat(endedHosts()).containsExactly("q");
  }

  @Test
  @DisplayName("SA-26: a drain is refused if an earlier one needs the room")
  void earlierDrainsComeFirst() {
    scene.poolHosts("r");
    scene.drain("p");

    assertThat(Scene.refusal(scene.drain("q")))
        .contains("no other host has room for train[2-3]", "start another host");
  }

  @Test
  @DisplayName("SA-26: a drain that loses its room is cancelled, and its ranks return")
  void itLosesItsRoom() {
    scene.poolHosts("r");
    ChangeReply drain = scene.drain("q");
    scene.removed("r");
    scene.end(TRAIN, 2, 3);
    assertThat(endedHosts()).isEmpty();

    scene.stalls(WorldId.SYSTEM);

    assertThat(scene.failure(drain))
        .startsWith("host on q: its drain was cancelled: world train lacks a host");
    assertThat(scene.spawned()).containsExactly("q: train[2] train[3]");
  }

  @Test
  @DisplayName(
      "SA-26, SA-21: a lost rank leaves a draining host only after the host has seen it exit")
  void aLostRankMayStillRun() {
    scene.poolHosts("r");
    scene.removed(Given.ownNode(LAST));
    scene.drain("q");
    assertThat(scene.spawned()).isEmpty();

    scene.exits(LAST, 143);

    assertThat(scene.spawned()).containsExactly("r: train[3]");
  }

  @Test
  @DisplayName(
      "SA-26: a drain is refused if an earlier one needs the room, even before its ranks move")
  void aWaitingDrainKeepsItsRoom() {
    scene.poolHosts("r", "s", "t");
    scene.create(respawning(EVAL, 3, 1));
    scene.join(EVAL, 3);
    scene.drain("r");
    scene.drain("s");

    assertThat(Scene.refusal(scene.drain("t"))).contains("no other host has room for eval[2]");
  }

  @Test
  @DisplayName("SA-26: a rank that has failed for good does not hold up a drain")
  void aFailedRankNeedsNoRoom() {
    scene.poolHosts("r");
    scene.create(spec(EVAL, 1, 1));
    scene.exits(EVAL.proc(0), 1);

    scene.drain("r");

    assertThat(endedHosts()).containsExactly("r");
  }

  @Test
  @DisplayName("SA-26: a drain that has lost its room continues when another host arrives")
  void itContinuesWithANewHost() {
    scene.poolHosts("r", "s");
    scene.drain("p");
    scene.drain("q");
    scene.removed("s");
    scene.endAndJoin(TRAIN, 0, 1);
    scene.forgetEffects();

    scene.poolHosts("t");

    assertThat(scene.ended()).containsExactly("q: train[2] train[3]");
  }

  @Test
  @DisplayName(
      "SA-26: a forced drain waits for ranks that start elsewhere, but not for those without a host")
  void byForceOnlyRunningMovesAreAwaited() {
    scene.poolHosts("r");
    scene.forceDrain("q");
    scene.end(TRAIN, 2, 3);
    assertThat(endedHosts()).isEmpty();

    scene.removed("r");

    assertThat(endedHosts()).containsExactly("q");
  }

  @Test
  @DisplayName(
      "SA-26: the drain of a world that restarts jointly is cancelled if any rank lacks a host")
  void aJointWorldBlocksADrain() {
    scene.poolHosts("r");
    scene.create(
        Given.with(spec(EVAL, 1, 1), new Recovery.Respawn(1, Duration.ofMinutes(1), true)));
    scene.join(EVAL, 1);
    ChangeReply drain = scene.drain("r");
    scene.unreachable("p");
    scene.unreachable("q");
    scene.end(EVAL, 0);

    scene.stalls(WorldId.SYSTEM);

    assertThat(scene.failure(drain)).contains("world eval lacks a host");
  }
}
