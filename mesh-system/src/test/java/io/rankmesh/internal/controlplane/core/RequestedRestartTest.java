package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.exitCode;
import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Given.world;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_A;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_B;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_C;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_0;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_1;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_2;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_3;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.protocol.proc.MailboxAdminMessage.NoSuchProc;
import io.rankmesh.protocol.proc.MailboxAdminMessage.Unbind;
import io.rankmesh.topology.RankSet;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Restarts and moves of ranks on request (SA-26). */
class RequestedRestartTest {

  private final Scene scene = new Scene();

  @BeforeEach
  void aWorldOfFourOnTwoHostsWithoutRecovery() {
    scene.hostsArrive(HOST_A, HOST_B);
    scene.createWorld(world(TRAIN).ranks(4).perHost(2));
    scene.allRanksJoin(TRAIN);
    scene.forgetEffects();
  }

  @Test
  @DisplayName(
      "SA-26: a rank restarts only after its host has reported the exit of the old process")
  void theOldOneEndsFirst() {
    scene.requestRestart(TRAIN_3);

    assertThat(scene.terminateRequests()).containsExactly("b: train[3]");
    assertThat(scene.startRequests()).isEmpty();

    scene.procExits(TRAIN_3, exitCode(0));

    assertThat(scene.startRequests()).containsExactly("b: train[3]");
  }

  @Test
  @DisplayName("SA-26: a proc that has left the cluster may still run, so its rank waits")
  void leavingTheClusterIsNoEnd() {
    scene.requestRestart(TRAIN_3);
    scene.nodeIsRemoved(ownNode(TRAIN_3));

    assertThat(scene.startRequests()).isEmpty();

    scene.procExits(TRAIN_3, exitCode(0));

    assertThat(scene.startRequests()).containsExactly("b: train[3]");
  }

  @Test
  @DisplayName("SA-26: a requested restart is no failure: it starts no eviction deadline")
  void itIsNoFailure() {
    scene.requestRestart(TRAIN_3);
    scene.procExits(TRAIN_3, exitCode(0));
    assertThat(scene.snapshot(TRAIN).problems().isEmpty()).isTrue();
    scene.procJoins(TRAIN_3);

    assertThat(scene.hasEverStartedEviction()).isFalse();
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(scene.events())
        .contains(new WorldEvent.ProcLost(TRAIN_3, new ProcHealth.Restarting()))
        .extracting(event -> event.getClass().getSimpleName())
        .containsExactly("ProcLost", "Updating", "ProcJoined", "Live");
  }

  @Test
  @DisplayName("a planned stop is reported to subscribers, to senders and to the next incarnation")
  void reportsAPlannedStop() {
    ProcHealth restarting = new ProcHealth.Restarting();
    scene.procAsksForAddressOf(TRAIN_0, TRAIN_3);
    scene.requestRestart(TRAIN_3);
    scene.forgetEffects();

    scene.procExits(TRAIN_3, exitCode(0));
    scene.procAsksForAddressOf(TRAIN_1, TRAIN_3);

    assertThat(scene.events()).contains(new WorldEvent.ProcLost(TRAIN_3, restarting));
    assertThat(scene.effects())
        .filteredOn(Effect.NotifyProcs.class::isInstance)
        .map(effect -> ((Effect.NotifyProcs) effect).message())
        .map(message ->
            message instanceof Unbind unbind ? unbind.loss() : ((NoSuchProc) message).loss())
        .containsExactly(
            Optional.of(restarting.loss(TRAIN_3)), Optional.of(restarting.loss(TRAIN_3)));
    assertThat(scene.effects())
        .filteredOn(Effect.SpawnProcs.class::isInstance)
        .map(effect -> ((Effect.SpawnProcs) effect).plannedRestarts())
        .containsExactly(RankSet.range(3, 4));
  }

  @Test
  @DisplayName(
      "SA-26: a restart fails if the new process crashes, and the eviction deadline starts")
  void aFailedRestartIsAFailure() {
    ChangeReply restart = scene.requestRestart(TRAIN_3);
    scene.procExits(TRAIN_3, exitCode(0));
    scene.procExits(TRAIN_3, exitCode(1));

    assertThat(scene.hasEverStartedEviction()).isTrue();
    assertThat(scene.failureOf(restart))
        .isEqualTo("world train: the restart of train[3] failed: it exited with code 1");
  }

  @Test
  @DisplayName("SA-26: requested restarts do not count against the restart limit")
  void theyDoNotCount() {
    scene.requestStop(TRAIN);
    scene.hostsConfirmStop(TRAIN);
    scene.createWorld(world(TRAIN).ranks(4).perHost(2).maxRestartsPerMinute(2));
    scene.allRanksJoin(TRAIN);
    for (int i = 0; i < 5; i++) {
      scene.requestRestart(TRAIN_3);
      scene.procsExitAndRejoin(TRAIN_3);
    }
    scene.forgetEffects();

    scene.procExits(TRAIN_3, exitCode(1));

    assertThat(scene.startRequests()).containsExactly("b: train[3]");
  }

  @Test
  @DisplayName("SA-26: a lost rank of a world without recovery starts again, which saves the world")
  void aLostRankStartsAgain() {
    scene.procExits(TRAIN_3, exitCode(137));
    assertThat(scene.runningDeadlines()).hasSize(1);

    scene.requestRestart(TRAIN_3);
    assertThat(scene.startRequests()).containsExactly("b: train[3]");
    assertThat(scene.runningDeadlines()).isEmpty();

    scene.procJoins(TRAIN_3);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-26: a repeated request restarts no rank again, even after a takeover")
  void aRepetitionChangesNothing() {
    Change restart = new Change.Restart(scene.ref(TRAIN), RankSet.range(3, 4));
    ChangeReply first = scene.requestChange("once", restart);
    assertThat(scene.requestChange("once", restart)).isEqualTo(first);
    scene.procsExitAndRejoin(TRAIN_3);
    assertThat(scene.terminateRequests()).hasSize(1);

    scene.newControlPlaneTakesOver();
    scene.hostsArrive(HOST_A, HOST_B);
    scene.allRanksJoin(TRAIN);

    assertThat(scene.requestChange("once", restart)).isEqualTo(first);
    assertThat(scene.progressOf(first)).isEqualTo(Scene.reachedFor(TRAIN_3));
    assertThat(scene.terminateRequests()).isEmpty();
  }

  @Test
  @DisplayName("SA-26: all ranks of a world that restarts jointly end before they start again")
  void jointRestart() {
    scene.requestStop(TRAIN);
    scene.hostsConfirmStop(TRAIN);
    scene.createWorld(world(TRAIN).ranks(4).perHost(2).maxJointRestartsPerMinute(1));
    scene.allRanksJoin(TRAIN);
    scene.forgetEffects();

    scene.requestRestart(TRAIN_3);
    assertThat(scene.terminateRequests())
        .containsExactly("a: train[0] train[1]", "b: train[2] train[3]");
    scene.procsExitCleanly(TRAIN_0, TRAIN_1, TRAIN_2);
    assertThat(scene.startRequests()).isEmpty();
    scene.procExits(TRAIN_3, exitCode(0));

    assertThat(scene.startRequests())
        .containsExactly("a: train[0] train[1]", "b: train[2] train[3]");
    assertThat(scene.hasEverStartedEviction()).isFalse();
  }

  @Test
  @DisplayName("SA-26: a rank moves to a spare host, and later restarts use that host")
  void aRankMoves() {
    scene.hostsArrive(HOST_C);
    scene.requestMove(TRAIN_3);
    scene.procsExitAndRejoin(TRAIN_3);

    assertThat(scene.startRequests()).containsExactly("c: train[3]");

    scene.newControlPlaneTakesOver();
    scene.hostArrives(Given.poolHost(HOST_A));
    scene.hostArrives(Given.poolHost(HOST_B));
    scene.hostArrives(Given.poolHost(HOST_C));
    scene.allRanksJoin(TRAIN);
    scene.forgetEffects();
    scene.requestRestart(TRAIN_3);
    scene.procExits(TRAIN_3, exitCode(0));

    assertThat(scene.terminateRequests()).containsExactly("c: train[3]");
    assertThat(scene.startRequests()).containsExactly("c: train[3]");
  }

  @Test
  @DisplayName("SA-26: a rank goes to a host that has room, else the move is refused")
  void aHostHasRoomForItsNumberOfProcs() {
    assertThat(Scene.refusalOf(scene.requestMove(TRAIN_3)))
        .isEqualTo(
            "world train: no other host has room for train[3]; start another host, which has room for 2");
    assertThat(scene.effects()).isEmpty();

    scene.hostsArrive(HOST_C);
    scene.requestMove(TRAIN_3);
    scene.procsExitAndRejoin(TRAIN_3);
    scene.forgetEffects();
    scene.requestMove(TRAIN_0);
    scene.procExits(TRAIN_0, exitCode(0));

    assertThat(scene.startRequests()).containsExactly("b: train[0]");
  }

  @Test
  @DisplayName("SA-26: a host that all ranks have left is spare again")
  void anEmptyHostIsReleased() {
    scene.hostsArrive(HOST_C);
    scene.requestMove(TRAIN_2, TRAIN_3);
    scene.procsExitAndRejoin(TRAIN_2);
    scene.procsExitAndRejoin(TRAIN_3);

    assertThat(scene.worlds.idleHosts(SnapshotFilter.all())).containsExactly(HOST_B);
  }

  @Test
  @DisplayName("SA-26: a restart continues under the next control plane")
  void itSurvivesAMove() {
    scene.hostsArrive(HOST_C);
    scene.requestMove(TRAIN_3);
    scene.newControlPlaneTakesOver();
    scene.hostArrives(Given.poolHost(HOST_B));

    assertThat(scene.terminateRequests()).containsExactly("b: train[3]");
    scene.procExits(TRAIN_3, exitCode(0));

    assertThat(scene.startRequests()).last().isEqualTo("c: train[3]");
  }

  @Test
  @DisplayName("SA-26: a rank that was stopped starts again under the next control plane")
  void aStoppedRankSurvivesAMove() {
    scene.requestRestart(TRAIN_3);
    scene.nodeBecomesUnreachable(HOST_B);
    scene.procExits(TRAIN_3, exitCode(0));
    assertThat(scene.startRequests()).isEmpty();

    scene.newControlPlaneTakesOver();

    assertThat(scene.startRequests()).containsExactly("b: train[3]");
    assertThat(scene.hasEverStartedEviction()).isFalse();
  }

  @Test
  @DisplayName("SA-26: a rank without a lease may outlive its lost host, so it is not restarted")
  void theHostIsLost() {
    scene.hostsArrive(HOST_C);
    scene.requestRestart(TRAIN_3);

    scene.nodeIsRemoved(HOST_B);

    assertThat(scene.startRequests()).isEmpty();
    assertThat(scene.runningDeadlines()).hasSize(1);
    assertThat(scene.requestRestart(TRAIN_2)).asString().contains("may still be running");
    scene.newControlPlaneTakesOver();
    assertThat(scene.requestRestart(TRAIN_3)).asString().contains("may still be running");
  }

  @Test
  @DisplayName("SA-26: a silent host receives the request again until the proc has ended")
  void theRequestIsRepeated() {
    scene.requestRestart(TRAIN_3);
    Effect.TerminateProcs end = scene.effects(Effect.TerminateProcs.class).get(0);

    assertThat(scene.effectsOfTimeout(end)).containsExactly(end);
    scene.procExits(TRAIN_3, exitCode(0));
    assertThat(scene.effectsOfTimeout(end)).isEmpty();
  }
}
