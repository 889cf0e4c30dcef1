package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.exitCode;
import static io.rankmesh.internal.controlplane.core.Given.joinRequest;
import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Given.world;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_0;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_1;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_2;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.service.ServiceWorkload;
import io.rankmesh.internal.controlplane.core.state.ChangeLog;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.RankState;
import io.rankmesh.internal.controlplane.core.state.RankState.Pending;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The state machine of a rank, and overlaps of planned changes with failures. */
class RankStateTest {
  private static final String HOST = "akka://mesh@10.0.0.1:25520";
  private static final Recovery ONE_RESTART =
      new Recovery.Respawn(/* maxRestarts= */ 1, Duration.ofMinutes(1), /* isJoint= */ false);
  private static final Recovery JOINT_RESTARTS =
      new Recovery.Respawn(/* maxRestarts= */ 2, Duration.ofMinutes(1), /* isJoint= */ true);
  private static final Recovery EVICT = new Recovery.Evict();

  private static Scene twoRunningRanks(Recovery recovery) {
    Scene scene = new Scene();
    scene.hostsArrive(HOST);
    scene.createWorld(world(TRAIN).ranks(2).perHost(2).recovery(recovery));
    scene.allRanksJoin(TRAIN);
    scene.forgetEffects();
    return scene;
  }

  private static Scene fourStartingPrograms() {
    Scene scene = new Scene();
    scene.hostsArrive(HOST);
    scene.createWorld(
        world(TRAIN).ranks(4).perHost(4).running(new Environment.Exec("train.py", List.of())));
    scene.hostFindsPort(29_500);
    return scene;
  }

  @Test
  @DisplayName("SA-26: each declared transition of a rank occurs")
  void eachTransitionOccurs() {
    Scene programs = fourStartingPrograms();
    programs.procExits(TRAIN_0, exitCode(0));
    programs.requestRestart(TRAIN_0, TRAIN_1);
    programs.procExits(TRAIN_1, exitCode(143));
    programs.allRanksJoin(TRAIN);
    programs.procExits(TRAIN_0, exitCode(0));
    programs.newControlPlaneTakesOver();
    programs.procExits(TRAIN_1, exitCode(0));
    programs.requestRestart(TRAIN_2);
    programs.hostsArrive(HOST);
    programs.takeoverTimesOut();
    programs.rejoinDeadlineExpires(TRAIN);
    programs.nodeIsRemoved(HOST);

    Scene respawning = twoRunningRanks(ONE_RESTART);
    respawning.newControlPlaneTakesOver();
    respawning.procsJoin(TRAIN_0);
    respawning.hostsArrive(HOST);
    respawning.takeoverTimesOut();
    respawning.rejoinDeadlineExpires(TRAIN);
    respawning.procExits(TRAIN_0, exitCode(1));
    respawning.procExits(TRAIN_0, exitCode(1));
    respawning.requestRestart(TRAIN_0);

    Scene cutOff = twoRunningRanks(ONE_RESTART);
    cutOff.nodeBecomesUnreachable(HOST);
    cutOff.procExits(TRAIN_0, exitCode(1));
    cutOff.requestRestart(TRAIN_0);

    Scene evicting = twoRunningRanks(EVICT);
    evicting.nodeIsRemoved(ownNode(TRAIN_0));
    evicting.requestRestartOfWorld(TRAIN);

    Scene neverLive = fourStartingPrograms();
    neverLive.newControlPlaneTakesOver();
    neverLive.hostReportsThatProcMustRejoin(TRAIN_0);

    assertThat(
            Stream.of(programs, respawning, cutOff, evicting, neverLive)
                .flatMap(scene -> scene.transitions.stream())
                .distinct())
        .containsExactlyInAnyOrderElementsOf(RankState.TRANSITIONS);
  }

  @Test
  @DisplayName("SA-26: an undeclared transition throws, and so does a second process of a rank")
  void illegalTransitionsThrow() {
    WorldState world =
        new MeshState(Scene.EPOCH, Scene.LIMITS, ServiceWorkload::createIfService, transition -> {})
            .worldOrAwaiting(TRAIN);
    world.ranks().adopt(joinRequest(TRAIN_0, /* incarnation= */ 1, "node"));
    ProcSlot running = world.slot(TRAIN_0).orElseThrow();

    assertThatThrownBy(() -> world.ranks().transition(running, new Pending()))
        .hasMessage("train[0]: illegal transition Running -> Pending");
    assertThatThrownBy(() -> world.ranks().start(running, 2, Given.poolHost(HOST)))
        .hasMessageStartingWith("train[0] would run twice");
  }

  @Test
  @DisplayName(
      "SA-26: a proc that is killed after its grace period has not failed, however often that is reported")
  void aPlannedExitIsNoFailure() {
    Scene scene = twoRunningRanks(ONE_RESTART);
    long incarnation = scene.incarnationOf(TRAIN_0);
    ProcExit exit = new ProcExit(new ProcExit.Outcome.Exited(1), List.of(), Optional.of(scene.now));
    scene.requestRestart(TRAIN_0);

    scene.effectsOf(worlds ->
        worlds.procs().responsiveness(TRAIN_0, incarnation, /* isResponsive= */ false, scene.now));
    scene.procExits(TRAIN_0, exit);
    scene.effectsOf(worlds -> worlds.procs().exited(TRAIN_0, incarnation, exit, scene.now));

    assertThat(scene.snapshot(TRAIN).problems().isEmpty()).isTrue();
    assertThat(scene.hasEverStartedEviction()).isFalse();
    assertThat(scene.storedRecordOf(TRAIN).deaths()).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-13, SA-24: a world is not evicted while a proc uses its grace period before a joint restart")
  void theGracePeriodEvictsNothing() {
    Scene scene = twoRunningRanks(JOINT_RESTARTS);
    scene.procExits(TRAIN_0, exitCode(1));

    scene.evictionDeadlineExpires(TRAIN);

    assertThat(scene.effects(Effect.StopWorldOnHost.class)).isEmpty();
    scene.procsExitAndRejoin(TRAIN_1);
    scene.procsJoin(TRAIN_0);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @Tag("slow")
  @DisplayName("SA-19: the record does not grow with ranks that restart or fail at different times")
  void theRecordStaysSmall() {
    Scene scene = new Scene();
    scene.hostsArrive(HOST);
    scene.createWorld(world(TRAIN).ranks(600).perHost(600).maxRestartsPerMinute(2));
    scene.allRanksJoin(TRAIN);

    for (int rank = 0; rank < 600; rank += 2) {
      scene.timePasses(Duration.ofMillis(10));
      scene.requestRestart(TRAIN.proc(rank), TRAIN.proc(rank + 1));
      scene.procsExitAndRejoin(TRAIN.proc(rank), TRAIN.proc(rank + 1));
    }
    assertThat(scene.storedRecordOf(TRAIN).ranks()).hasSize(1);
    scene.procsExitAndRejoin(scene.allProcsOf(TRAIN));

    assertThat(scene.storedRecordOf(TRAIN).ranks()).hasSize(1);
    assertThat(scene.storedRecordOf(TRAIN).deaths()).hasSizeLessThan(600);
    assertThat(scene.storedRecordOf(TRAIN).changes()).hasSize(ChangeLog.MAX_CHANGES);
  }

  @Test
  @DisplayName("SA-19: after a takeover, a snapshot tells a planned restart from one after a loss")
  void theLostIncarnationIsStored() {
    Scene scene = twoRunningRanks(ONE_RESTART);
    long incarnation = scene.incarnationOf(TRAIN_0);
    scene.requestRestart(TRAIN_0);
    scene.procsExitAndRejoin(TRAIN_0, TRAIN_1); // the exit of rank 1 was not requested

    scene.newControlPlaneTakesOver();
    scene.allRanksJoin(TRAIN);

    assertThat(scene.snapshot(TRAIN).procs())
        .as("whether the restart of each rank was planned")
        .extracting(proc -> proc.lostIncarnation() < incarnation)
        .containsExactly(true, false);
  }

  @Test
  @DisplayName("SA-26: two requests to restart a rank that is still stopping restart it once")
  void overlappingRestartsMerge() {
    Scene scene = twoRunningRanks(EVICT);
    ChangeReply first = scene.requestRestart(TRAIN_0);
    ChangeReply second = scene.requestRestart(TRAIN_0);

    scene.procsExitAndRejoin(TRAIN_0);

    assertThat(scene.startRequests()).hasSize(1);
    assertThat(List.of(first, second))
        .map(scene::progressOf)
        .containsOnly(Scene.reachedFor(TRAIN_0));
  }

  @Test
  @DisplayName(
      "SA-26, SA-19: a start request says that the restart was planned, even after a takeover")
  void aPlannedStopIsStored() {
    Scene scene = twoRunningRanks(EVICT);
    scene.requestRestart(TRAIN_0);
    scene.procExits(TRAIN_0, exitCode(0));
    scene.requestRestart(TRAIN_0); // before the next incarnation has joined
    scene.newControlPlaneTakesOver();

    scene.procExits(TRAIN_0, exitCode(143));

    assertThat(scene.effects(Effect.SpawnProcs.class))
        .extracting(Effect.SpawnProcs::plannedRestarts)
        .containsExactly(RankSet.range(0, 1));
  }

  @Test
  @DisplayName(
      "SA-26: the outcome of a change is kept after its world stops and its name is reused")
  void outcomesAreKept() {
    Scene scene = twoRunningRanks(EVICT);
    ChangeReply complete = scene.requestRestart(TRAIN_0);
    scene.procsExitAndRejoin(TRAIN_0);
    ChangeReply interrupted = scene.requestRestart(TRAIN_1);
    scene.requestStop(TRAIN);
    scene.hostsConfirmStop(TRAIN);
    scene.newControlPlaneTakesOver();
    scene.hostsArrive(HOST);
    scene.createWorld(world(TRAIN).ranks(2).perHost(2));
    scene.allRanksJoin(TRAIN);

    assertThat(scene.progressOf(complete)).isEqualTo(Scene.reachedFor(TRAIN_0));
    assertThat(scene.failureOf(interrupted))
        .isEqualTo("world train: it was stopped before the change was complete");
  }
}
