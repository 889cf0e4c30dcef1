package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.address;
import static io.rankmesh.internal.controlplane.core.Given.exitCode;
import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Given.poolHost;
import static io.rankmesh.internal.controlplane.core.Given.world;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_A;
import static io.rankmesh.internal.controlplane.core.Scene.PROC_TIMEOUT;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_0;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.protocol.proc.ProcStopResult;
import io.rankmesh.protocol.system.WorldSupervisionReply;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class StopWorldTest {

  private final Scene scene = new Scene();

  @BeforeEach
  void twoRanksOnOnePoolHost() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(2).perHost(2));
  }

  @Test
  @DisplayName(
      "SA-16: each proc and each host receives one stop request, and the reply lists the worlds")
  void eachProcAndHostReceivesOneRequest() {
    scene.allRanksJoin(TRAIN);
    scene.forgetEffects();
    long incarnation = scene.incarnationOf(TRAIN_0);

    assertThat(scene.requestStop(TRAIN)).containsExactly(TRAIN);
    assertThat(scene.effects())
        .filteredOn(effect -> !(effect instanceof Effect.Publish))
        .containsExactlyInAnyOrder(
            stopProc(TRAIN_0, incarnation),
            stopProc(TRAIN_1, incarnation),
            new Effect.StopWorldOnHost(poolHost(HOST_A), TRAIN, incarnation, PROC_TIMEOUT),
            new Effect.StartDeadline(
                new Deadline.StopTimeout(TRAIN), Scene.LIMITS.stopTimeout(PROC_TIMEOUT)));
  }

  @Test
  @DisplayName("SA-16: a second stop of a world sends no further requests")
  void aSecondStopSendsNoRequests() {
    scene.allRanksJoin(TRAIN);
    scene.requestStop(TRAIN);
    scene.forgetEffects();

    assertThat(scene.requestStop(TRAIN, TRAIN)).containsExactly(TRAIN);
    assertThat(scene.effects()).isEmpty();
  }

  @Test
  @DisplayName("SA-16: a stop ignores unknown worlds and does not list them in its reply")
  void anUnknownWorldIsLeftOut() {
    scene.forgetEffects();

    assertThat(scene.requestStop(EVAL, WorldId.SYSTEM, WorldId.USER)).isEmpty();
    assertThat(scene.effects()).isEmpty();
    scene.allRanksJoin(TRAIN);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-16: when all have answered, the world is removed and its grace period cancelled")
  void isForgottenWhenAllHaveAnswered() {
    scene.allRanksJoin(TRAIN);
    scene.requestStop(TRAIN);
    scene.procStops(TRAIN_0);
    scene.procStops(TRAIN_1);
    assertThat(scene.snapshots()).hasSize(1);
    scene.forgetEffects();

    scene.hostConfirmsStopOf(HOST_A, TRAIN);
    assertThat(scene.effects())
        .containsExactly(
            new Effect.CancelDeadline(new Deadline.StopTimeout(TRAIN)),
            scene.effects(Effect.Archive.class).get(0),
            scene.effects(Effect.Publish.class).get(0));
    assertThat(scene.events()).containsExactly(new WorldEvent.Stopped(TRAIN));
    assertThat(scene.snapshots()).isEmpty();
    assertThat(scene.worlds.lookup(TRAIN_0)).isEmpty();
    assertThat(scene.worlds.supervision(TRAIN))
        .isEqualTo(new WorldSupervisionReply.NotSupervised(TRAIN));
  }

  @Test
  @DisplayName("SA-16: the exit of a proc counts as its answer")
  void anExitCountsAsAnAnswer() {
    scene.allRanksJoin(TRAIN);
    scene.requestStop(TRAIN);
    scene.hostConfirmsStopOf(HOST_A, TRAIN);
    scene.procExits(TRAIN_0, exitCode(0));
    assertThat(scene.snapshots()).hasSize(1);

    scene.procExits(TRAIN_1, exitCode(143));
    assertThat(scene.snapshots()).isEmpty();
  }

  @Test
  @DisplayName("SA-21: the exit of an older incarnation does not count as an answer")
  void anOlderExitIsNoAnswer() {
    scene.allRanksJoin(TRAIN);
    scene.requestStop(TRAIN);
    scene.hostConfirmsStopOf(HOST_A, TRAIN);
    scene.procConfirmsStop(TRAIN_1);
    scene.procExitsAs(TRAIN_0, scene.incarnationOf(TRAIN_0) - 1, exitCode(0));

    assertThat(scene.snapshots()).hasSize(1);
  }

  @Test
  @DisplayName("SA-16: the removal of a node counts as the answer of its procs and hosts")
  void aRemovedNodeCountsAsAnAnswer() {
    scene.allRanksJoin(TRAIN);
    scene.requestStop(TRAIN);
    scene.nodeIsRemoved(HOST_A);
    scene.nodeIsRemoved(ownNode(TRAIN_0));
    assertThat(scene.snapshots()).hasSize(1);

    scene.nodeIsRemoved(ownNode(TRAIN_1));
    assertThat(scene.snapshots()).isEmpty();
  }

  @Test
  @DisplayName("SA-16: a stop ignores lost procs")
  void lostProcsAreIgnored() {
    scene.allRanksJoin(TRAIN);
    scene.procExits(TRAIN_0, exitCode(1));
    scene.nodeIsRemoved(ownNode(TRAIN_1));
    scene.forgetEffects();
    scene.requestStop(TRAIN);
    assertThat(scene.effects(Effect.StopProc.class)).isEmpty();

    scene.hostConfirmsStopOf(HOST_A, TRAIN);
    assertThat(scene.snapshots()).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-16: unreachable procs receive a stop request, because they may be reachable again")
  void theUnreachableAreWaitedFor() {
    scene.allRanksJoin(TRAIN);
    scene.nodeBecomesUnreachable(ownNode(TRAIN_0));
    scene.requestStop(TRAIN);

    assertThat(scene.effects(Effect.StopProc.class)).hasSize(2);
  }

  @Test
  @DisplayName("SA-16: procs that have not joined are stopped by their host")
  void procsThatHaveNotJoinedAreLeftToTheirHost() {
    scene.requestStop(TRAIN);
    assertThat(scene.effects(Effect.StopProc.class)).isEmpty();

    scene.hostConfirmsStopOf(HOST_A, TRAIN);
    assertThat(scene.snapshots()).isEmpty();
  }

  @Test
  @DisplayName("SA-16: a world without procs and hosts ends immediately")
  void anEmptyWorldEndsAtOnce() {
    scene.nodeIsRemoved(HOST_A);
    scene.createWorld(world(EVAL).ranks(1));
    scene.requestStop(EVAL);

    assertThat(scene.snapshots()).extracting(world -> world.world()).containsExactly(TRAIN);
  }

  @Test
  @DisplayName(
      "SA-16: after the grace period, the world is removed, and late answers have no effect")
  void theGraceEndsIt() {
    scene.allRanksJoin(TRAIN);
    scene.requestStop(TRAIN);
    scene.procConfirmsStop(TRAIN_0);
    scene.gracePeriodEnds(TRAIN);
    assertThat(scene.snapshots()).isEmpty();
    assertThat(scene.events()).endsWith(new WorldEvent.Stopped(TRAIN));
    scene.forgetEffects();

    scene.procConfirmsStop(TRAIN_1);
    scene.hostConfirmsStopOf(HOST_A, TRAIN);
    scene.procExits(TRAIN_1, exitCode(0));
    scene.gracePeriodEnds(TRAIN);
    assertThat(scene.effects()).isEmpty();
    assertThat(scene.snapshots()).isEmpty();
  }

  @Test
  @DisplayName("SA-16: a cancelled grace period does not end the next world of that name")
  void aCancelledGraceDoesNotEndTheNextWorld() {
    scene.requestStop(TRAIN);
    scene.hostConfirmsStopOf(HOST_A, TRAIN);
    scene.createWorld(world(TRAIN).ranks(2).perHost(2));
    scene.gracePeriodEnds(TRAIN);

    assertThat(scene.snapshots()).hasSize(1);
  }

  @Test
  @DisplayName(
      "SA-21: a late answer from an earlier world does not count for the next one of that name")
  void anAnswerFromAnEarlierWorldDoesNotCount() {
    scene.allRanksJoin(TRAIN);
    long earlier = scene.incarnationOf(TRAIN_0);
    scene.requestStop(TRAIN);
    scene.hostConfirmsStopOf(HOST_A, TRAIN);
    scene.gracePeriodEnds(TRAIN);
    scene.createWorld(world(TRAIN).ranks(1));
    scene.allRanksJoin(TRAIN);
    scene.requestStop(TRAIN);
    scene.hostConfirmsStopOf(HOST_A, TRAIN);

    scene.procConfirmsStop(
        ProcStopResult.done(TRAIN_0, new Incarnation(earlier, 1), List.of(), List.of(), List.of()));
    scene.procExitsAs(TRAIN_0, earlier, Given.exitCode(0));
    assertThat(scene.snapshots()).hasSize(1);
    scene.procStops(TRAIN_0);
    assertThat(scene.snapshots()).isEmpty();
  }

  private static Effect stopProc(ProcId proc, long incarnation) {
    return new Effect.StopProc(
        proc,
        new Incarnation(incarnation, 1),
        address(proc, incarnation),
        Optional.empty(),
        PROC_TIMEOUT);
  }
}
