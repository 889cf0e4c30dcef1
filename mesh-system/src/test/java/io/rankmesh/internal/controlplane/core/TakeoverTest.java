package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.exitCode;
import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Given.poolHost;
import static io.rankmesh.internal.controlplane.core.Given.world;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL_0;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_A;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_B;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_C;
import static io.rankmesh.internal.controlplane.core.Scene.LIMITS;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_0;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_1;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_2;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_3;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A control plane that loads the records of its predecessor (SA-19). */
class TakeoverTest {
  private static final Labels LABELS = Labels.of("team", "a");

  private final Scene scene = new Scene();

  @BeforeEach
  void aWorldOfFourOnTwoHosts() {
    scene.hostsArrive(HOST_A, HOST_B);
    scene.createWorld(world(TRAIN).ranks(4).perHost(2).labels(LABELS));
  }

  @Test
  @DisplayName("SA-19: shape, labels, hosts and status of a world survive a takeover")
  void theWorldSurvives() {
    scene.allRanksJoin(TRAIN);
    WorldSnapshot before = scene.snapshot(TRAIN);
    scene.newControlPlaneTakesOver();

    WorldSnapshot after = scene.snapshot(TRAIN);
    assertThat(after.labels()).isEqualTo(LABELS);
    assertThat(after.shape()).isEqualTo(before.shape());
    assertThat(after.hosts()).isEqualTo(before.hosts());
    assertThat(after.status()).isEqualTo(new WorldStatus.Live());
    assertThat(scene.worlds.hasTakenOver()).isFalse();

    scene.hostsArrive(HOST_A, HOST_B);
    scene.allRanksJoin(TRAIN);

    assertThat(scene.snapshot(TRAIN).procs()).isEqualTo(before.procs());
    assertThat(scene.worlds.hasTakenOver()).isTrue();
    assertThat(scene.events()).isEmpty();
    assertThat(scene.runningDeadlines()).isEmpty();
  }

  @Test
  @DisplayName("SA-19: after a takeover, each host receives its earlier start requests once")
  void hostsReceiveTheirRequestsAgain() {
    List<Effect.SpawnProcs> before = scene.effects(Effect.SpawnProcs.class);
    scene.newControlPlaneTakesOver();

    assertThat(scene.startRequests()).isEmpty();
    scene.hostsArrive(HOST_A, HOST_B);
    assertThat(scene.effects(Effect.SpawnProcs.class)).isEqualTo(before);
    scene.hostsArrive(HOST_A, HOST_B);
    assertThat(scene.startRequests()).hasSize(2);
  }

  @Test
  @DisplayName("SA-19: a waiting world gets a host that was unreachable before the takeover")
  void aHostThatIsReachedAgainIsOffered() {
    scene.nodeBecomesUnreachable(HOST_B);
    scene.createWorld(world(EVAL).ranks(2).perHost(1));
    scene.newControlPlaneTakesOver();
    scene.hostsArrive(HOST_A, HOST_B);

    assertThat(scene.startRequests()).contains("a: eval[0]", "b: eval[1]");
  }

  @Test
  @DisplayName("SA-19: a world that is being created becomes LIVE after a takeover")
  void creationContinues() {
    scene.procJoins(TRAIN_0);
    scene.newControlPlaneTakesOver();
    scene.hostsArrive(HOST_A, HOST_B);
    scene.allRanksJoin(TRAIN);

    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-19: a creation request that is repeated after a takeover is accepted")
  void aRepeatedRequestIsAccepted() {
    WorldRequest spec = world(EVAL).ranks(1).request();
    scene.requestWorld(spec);
    scene.newControlPlaneTakesOver();

    assertThat(scene.requestWorld(spec)).isEqualTo(new UpsertWorldReply.Accepted(EVAL));
    assertThat(scene.requestWorld(world(EVAL).ranks(1).request()))
        .isInstanceOf(UpsertWorldReply.Refused.class);
  }

  @Test
  @DisplayName("SA-19: the eviction deadline of an unhealthy world continues after a takeover")
  void theDeadlineContinues() {
    scene.allRanksJoin(TRAIN);
    scene.procExits(TRAIN_3, exitCode(137));
    WorldStatus before = scene.status(TRAIN);
    scene.timePasses(Duration.ofSeconds(10));
    scene.newControlPlaneTakesOver();
    scene.hostsArrive(HOST_A, HOST_B);
    scene.procsJoin(TRAIN_0, TRAIN_1, TRAIN_2);

    assertThat(scene.effects(Effect.StartDeadline.class))
        .containsExactly(
            new Effect.StartDeadline(
                new Deadline.Eviction(TRAIN), LIMITS.worldEviction().minusSeconds(10)));
    assertThat(scene.status(TRAIN)).isEqualTo(before);
    assertThat(scene.procJoins(TRAIN_3)).isInstanceOf(JoinReply.Refused.class);
    scene.evictionDeadlineExpires(TRAIN);
    assertThat(scene.effects(Effect.StopProc.class)).hasSize(3);
  }

  @Test
  @DisplayName(
      "SA-19: a deadline that expired before a takeover waits until hosts and procs have reported")
  void anExpiredDeadlineWaits() {
    scene.allRanksJoin(TRAIN);
    scene.nodeBecomesUnreachable(ownNode(TRAIN_3));
    scene.timePasses(Duration.ofMinutes(1));
    scene.newControlPlaneTakesOver();
    Deadline eviction = new Deadline.Eviction(TRAIN);

    assertThat(scene.deadlineExpires(eviction))
        .as("checked again soon")
        .isEqualTo(List.of(new Effect.StartDeadline(eviction, LIMITS.retry())));
    scene.hostsArrive(HOST_A, HOST_B);
    scene.allRanksJoin(TRAIN);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-13, SA-19: a long time without a control plane does not evict a world")
  void aDeadlineLeavesTimeAfterAnOutage() {
    scene.allRanksJoin(TRAIN);
    scene.procExits(TRAIN_3, exitCode(137));
    scene.timePasses(Duration.ofHours(2));
    scene.newControlPlaneTakesOver();

    assertThat(scene.effects(Effect.StartDeadline.class))
        .containsExactly(
            new Effect.StartDeadline(
                new Deadline.Eviction(TRAIN), LIMITS.worldEviction().dividedBy(2)));
  }

  @Test
  @DisplayName(
      "SA-19: after a takeover, eviction is cancelled as soon as the lost rank has joined again")
  void aRankThatIsStillStartingIsNotLost() {
    Scene respawns = aRespawningWorldOfFour();
    respawns.procExits(TRAIN_3, exitCode(137));
    respawns.newControlPlaneTakesOver();
    respawns.hostsArrive(HOST_A, HOST_B);
    assertThat(respawns.runningDeadlines()).contains(new Deadline.Eviction(TRAIN));

    respawns.procJoins(TRAIN_3);

    assertThat(respawns.runningDeadlines()).doesNotContain(new Deadline.Eviction(TRAIN));
  }

  @Test
  @DisplayName("SA-19: a rank that never rejoins is given up, even if another one was recovering")
  void aSilentRankBesideARecoveryIsGivenUp() {
    Scene respawns = aRespawningWorldOfFour();
    respawns.allRanksJoin(TRAIN);
    respawns.procExits(TRAIN_3, exitCode(137));
    respawns.newControlPlaneTakesOver();
    respawns.hostsArrive(HOST_A, HOST_B);
    respawns.procsJoin(TRAIN_1, TRAIN_2, TRAIN_3);
    respawns.takeoverTimesOut();

    respawns.rejoinDeadlineExpires(TRAIN);

    assertThat(respawns.terminateRequests()).containsExactly("a: train[0]");
  }

  @Test
  @DisplayName("SA-19: a rank that never rejoins is given up, even if the world was unhealthy")
  void aSilentRankOfAnUnhealthyWorldIsGivenUp() {
    scene.allRanksJoin(TRAIN);
    scene.nodeBecomesUnreachable(ownNode(TRAIN_3));
    scene.newControlPlaneTakesOver();
    scene.hostsArrive(HOST_A, HOST_B);
    scene.procsJoin(TRAIN_0, TRAIN_1, TRAIN_2);
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
    scene.takeoverTimesOut();

    scene.rejoinDeadlineExpires(TRAIN);

    assertThat(scene.runningDeadlines()).contains(new Deadline.Eviction(TRAIN));
  }

  @Test
  @DisplayName("SA-19: a rank that never rejoins is given up, even if the world was never LIVE")
  void aSilentRankOfAStartingWorldIsGivenUp() {
    Scene respawns = new Scene();
    respawns.hostsArrive(HOST_A, HOST_B);
    respawns.createWorld(world(TRAIN).ranks(4).perHost(2).maxRestartsPerMinute(2));
    respawns.procsJoin(TRAIN_0);
    respawns.newControlPlaneTakesOver();
    respawns.hostsArrive(HOST_A, HOST_B);
    respawns.hostReportsThatProcMustRejoin(TRAIN_0);

    respawns.rejoinDeadlineExpires(TRAIN);

    assertThat(respawns.terminateRequests())
        .as("the other ranks are still starting")
        .containsExactly("a: train[0]");
  }

  @Test
  @DisplayName("SA-19: a starting world that restarts no rank is evicted if one never rejoins")
  void aStartingWorldWithASilentRankIsEvicted() {
    scene.procsJoin(TRAIN_0);
    scene.newControlPlaneTakesOver();
    scene.hostsArrive(HOST_A, HOST_B);
    scene.hostReportsThatProcMustRejoin(TRAIN_0);

    scene.rejoinDeadlineExpires(TRAIN);
    assertThat(scene.runningDeadlines()).contains(new Deadline.Eviction(TRAIN));

    scene.allRanksJoin(TRAIN);
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Live.class);
    assertThat(scene.runningDeadlines()).doesNotContain(new Deadline.Eviction(TRAIN));
  }

  @Test
  @DisplayName("TM-1: a wall clock that was set back does not postpone a stored deadline")
  void aDeadlineIgnoresAClockThatWasSetBack() {
    scene.allRanksJoin(TRAIN);
    scene.procExits(TRAIN_3, exitCode(137));
    scene.timePasses(Duration.ofHours(-2));
    scene.newControlPlaneTakesOver();

    assertThat(scene.effects(Effect.StartDeadline.class))
        .containsExactly(
            new Effect.StartDeadline(new Deadline.Eviction(TRAIN), LIMITS.worldEviction()));
  }

  @Test
  @DisplayName("SA-19: the cause of a lost rank survives a takeover")
  void theCauseSurvives() {
    scene.allRanksJoin(TRAIN);
    scene.procExits(TRAIN_3, exitCode(137));
    scene.newControlPlaneTakesOver();

    assertThat(scene.snapshot(TRAIN).pending().toString()).contains("137");
  }

  @Test
  @DisplayName("SA-19: the exit of a proc during a takeover is detected when its host reports it")
  void anExitMeanwhileIsNoticed() {
    scene.allRanksJoin(TRAIN);
    scene.newControlPlaneTakesOver();
    scene.hostsArrive(HOST_A, HOST_B);
    scene.procsJoin(TRAIN_0, TRAIN_1, TRAIN_2);
    scene.procExits(TRAIN_3, exitCode(137));

    assertThat(scene.worlds.hasTakenOver()).isTrue();
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
    assertThat(scene.events())
        .extracting(event -> event.getClass().getSimpleName())
        .containsExactly("ProcLost", "Unhealthy");
  }

  @Test
  @DisplayName("SA-19: a host that left during a takeover is lost with its procs")
  void aHostThatLeftMeanwhileIsLost() {
    scene.allRanksJoin(TRAIN);
    scene.newControlPlaneTakesOver();
    scene.clusterHasOnly(HOST_A);

    assertThat(scene.snapshot(TRAIN).hosts()).extracting("node").containsExactly(HOST_A);
    assertThat(scene.runningDeadlines()).containsExactly(new Deadline.Eviction(TRAIN));
  }

  @Test
  @DisplayName(
      "SA-19: procs that have not joined after the takeover timeout make their world unhealthy")
  void missingProcsMakeTheirWorldUnhealthy() {
    scene.allRanksJoin(TRAIN);
    scene.newControlPlaneTakesOver();
    scene.hostsArrive(HOST_A, HOST_B);
    scene.procsJoin(TRAIN_0, TRAIN_1, TRAIN_2);
    scene.takeoverTimesOut();

    assertThat(scene.worlds.hasTakenOver()).isTrue();
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
    assertThat(scene.runningDeadlines()).isEmpty();
    scene.rejoinDeadlineExpires(TRAIN);
    assertThat(scene.runningDeadlines()).containsExactly(new Deadline.Eviction(TRAIN));
    scene.procJoins(TRAIN_3);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(scene.runningDeadlines()).isEmpty();
  }

  @Test
  @DisplayName("SY-3, SA-19: ranks that have not rejoined are kept while their host is unreachable")
  void ranksOfAnUnreachableHostAreNotGivenUp() {
    Scene respawns = aRespawningWorldOfFour();
    respawns.allRanksJoin(TRAIN);
    respawns.newControlPlaneTakesOver();
    respawns.hostsArrive(HOST_A, HOST_B);
    respawns.procsJoin(TRAIN_0, TRAIN_1);
    respawns.nodeBecomesUnreachable(HOST_B);
    respawns.takeoverTimesOut();
    WorldSnapshot before = respawns.snapshot(TRAIN);

    respawns.rejoinDeadlineExpires(TRAIN);

    assertThat(respawns.snapshot(TRAIN).procs()).isEqualTo(before.procs());
    respawns.nodeBecomesReachable(HOST_B);
    respawns.allRanksJoin(TRAIN);
    assertThat(respawns.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-19: a stop continues after a takeover, with new requests to hosts and procs")
  void aStopContinues() {
    scene.allRanksJoin(TRAIN);
    scene.requestStop(TRAIN);
    scene.timePasses(Duration.ofSeconds(2));
    scene.newControlPlaneTakesOver();
    scene.hostsArrive(HOST_A, HOST_B);

    assertThat(scene.effects(Effect.StopWorldOnHost.class))
        .extracting(stop -> stop.host().node())
        .containsExactlyInAnyOrder(HOST_A, HOST_B);
    assertThat(scene.startRequests()).isEmpty();
    assertThat(scene.procJoins(TRAIN_0)).isInstanceOf(JoinReply.Joined.class);
    assertThat(scene.effects(Effect.StopProc.class))
        .extracting(Effect.StopProc::proc)
        .containsExactly(TRAIN_0);
    assertThat(scene.effects(Effect.StartDeadline.class))
        .extracting(Effect.StartDeadline::after)
        .as("the whole timeout, at the takeover and again with the request to each host")
        .hasSize(3)
        .containsOnly(Scene.LIMITS.stopTimeout(Scene.PROC_TIMEOUT));

    scene.procStops(TRAIN_0);
    scene.hostConfirmsStopOf(HOST_A, TRAIN);
    assertThat(scene.events()).isEmpty();
    scene.hostConfirmsStopOf(HOST_B, TRAIN);
    assertThat(scene.events()).containsExactly(new WorldEvent.Stopped(TRAIN));
    assertThat(scene.snapshots()).isEmpty();
  }

  @Test
  @DisplayName("SA-17, SA-19: a shutdown continues after a takeover")
  void aShutdownContinues() {
    scene.allRanksJoin(TRAIN);
    scene.requestStopOfEverything();
    scene.newControlPlaneTakesOver();
    scene.hostsArrive(HOST_A, HOST_B);

    assertThat(scene.effects(Effect.StopHost.class)).hasSize(2);
    scene.hostConfirmsShutdown(HOST_A);
    scene.hostConfirmsShutdown(HOST_B);
    assertThat(scene.effects(Effect.TerminateSystem.class)).hasSize(1);
  }

  @Test
  @DisplayName("a takeover does not wait for the procs of a world that is being stopped")
  void stoppingProcsAreNotAwaited() {
    scene.allRanksJoin(TRAIN);
    scene.requestStop(TRAIN);
    scene.newControlPlaneTakesOver();
    scene.hostsArrive(HOST_A, HOST_B);

    assertThat(scene.worlds.hasTakenOver()).isTrue();
  }

  @Test
  @DisplayName("SA-19: a takeover waits until a stopping world without hosts has terminated")
  void procsWithoutHostsAreAwaited() {
    Scene hostless = new Scene();
    hostless.createWorld(world(TRAIN).ranks(1));
    hostless.procJoinsAs(TRAIN_0, /* incarnation= */ 1);
    hostless.requestStop(TRAIN);
    hostless.newControlPlaneTakesOver();

    assertThat(hostless.worlds.hasTakenOver()).isFalse();
    hostless.procJoinsAs(TRAIN_0, /* incarnation= */ 1);
    hostless.procConfirmsStop(TRAIN_0);
    assertThat(hostless.worlds.hasTakenOver()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @DisplayName("SA-19: a world that terminates during a takeover does not affect its successor")
  void aNameIsReusedDuringATakeover(boolean timesOut) {
    Scene reused = new Scene();
    reused.hostsArrive(HOST_A, HOST_B);
    for (WorldId world : List.of(Scene.EVAL, TRAIN)) {
      reused.createWorld(world(world).ranks(1));
      reused.allRanksJoin(world);
    }
    reused.requestStop(TRAIN);
    reused.newControlPlaneTakesOver();
    reused.hostListsNoProcs(HOST_A);
    reused.hostListsNoProcs(HOST_B);
    reused.effects(Effect.StopWorldOnHost.class).forEach(reused::hostConfirms);
    reused.createWorld(world(TRAIN).ranks(1));
    reused.allRanksJoin(TRAIN);
    reused.forgetEffects();

    if (timesOut) {
      reused.takeoverTimesOut();
    } else {
      reused.allRanksJoin(Scene.EVAL);
    }

    assertThat(reused.worlds.hasTakenOver()).isTrue();
    assertThat(reused.events()).noneMatch(WorldEvent.Stopped.class::isInstance);
  }

  @Test
  @DisplayName("SA-19: a takeover skips a world that terminates while the records are loaded")
  void aWorldTerminatesWhileRecordsAreLoaded() {
    Scene stale = new Scene();
    stale.hostsArrive(HOST_A);
    stale.createWorld(world(TRAIN).ranks(1).lifecycle(ProcLifecycle.MANAGING_SYSTEM));
    stale.allRanksJoin(TRAIN);
    stale.nodeBecomesUnreachable(HOST_A);
    stale.nodeBecomesUnreachable(ownNode(TRAIN_0));
    Scene newer = new Scene();
    newer.newControlPlaneTakesOver();
    newer.hostArrives(Given.nextIncarnationOf(Given.poolHost(HOST_A)));
    newer.createWorld(world(Scene.EVAL).ranks(1));
    stale.storeRevertsTo(newer.storedRecordOf(Scene.EVAL));

    stale.newControlPlaneTakesOver();

    assertThat(stale.snapshots()).noneMatch(world -> world.world().equals(TRAIN));
  }

  @Test
  @DisplayName("SA-19, SA-21: a late join to a world that ended before a takeover is refused")
  void aLateProcOfAnEndedWorldIsRefused() {
    long incarnation = scene.incarnationOf(TRAIN_0);
    scene.requestStop(TRAIN);
    scene.gracePeriodEnds(TRAIN);
    scene.newControlPlaneTakesOver();

    assertThat(scene.snapshots()).isEmpty();
    assertThat(scene.procJoinsAs(TRAIN_0, incarnation)).isInstanceOf(JoinReply.Refused.class);
  }

  @Test
  @DisplayName("SA-14, SA-19: a restart that is in progress during a takeover is not repeated")
  void aRestartContinues() {
    Scene respawns = aRespawningWorldOfFour();
    respawns.allRanksJoin(TRAIN);
    respawns.procExits(TRAIN_3, exitCode(137));
    long incarnation = respawns.incarnationOf(TRAIN_3);
    respawns.newControlPlaneTakesOver();
    respawns.hostsArrive(HOST_A, HOST_B);

    assertThat(respawns.incarnationOf(TRAIN_3)).isEqualTo(incarnation);
    respawns.allRanksJoin(TRAIN);
    assertThat(respawns.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(respawns.runningDeadlines()).isEmpty();
  }

  @Test
  @DisplayName("SA-14, SA-19: exits before a takeover still count towards the restart limit")
  void earlierExitsCount() {
    Scene respawns = aRespawningWorldOfFour();
    respawns.allRanksJoin(TRAIN);
    respawns.procExits(TRAIN_3, exitCode(1));
    respawns.procExits(TRAIN_3, exitCode(2));
    respawns.newControlPlaneTakesOver();
    respawns.hostsArrive(HOST_A, HOST_B);
    respawns.forgetEffects();
    respawns.procExits(TRAIN_3, exitCode(3));

    assertThat(respawns.startRequests()).isEmpty();
  }

  @Test
  @DisplayName("SA-14, SA-19: a rank that waits for a host receives one after a takeover")
  void aWaitingRankGetsAHost() {
    Scene respawns = aRespawningWorldOfFour();
    respawns.allRanksJoin(TRAIN);
    respawns.nodeIsRemoved(HOST_B);
    respawns.nodeIsRemoved(ownNode(TRAIN_3));
    respawns.newControlPlaneTakesOver();
    respawns.hostsArrive(HOST_A, HOST_C);

    assertThat(respawns.startRequests()).contains("c: train[2] train[3]");
  }

  @Test
  @DisplayName("SA-12, SA-19: a proc that joins again from an unreachable node is not alive")
  void aProcOnAnUnreachableNodeIsNotAlive() {
    scene.allRanksJoin(TRAIN);
    scene.newControlPlaneTakesOver();
    scene.nodeBecomesUnreachable(ownNode(TRAIN_3));
    scene.hostsArrive(HOST_A, HOST_B);
    scene.allRanksJoin(TRAIN);

    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
    scene.nodeBecomesReachable(ownNode(TRAIN_3));
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName(
      "SA-19, SA-21: incarnation numbers grow after a takeover, even if the clock went back")
  void incarnationsGrow() {
    long before = scene.incarnationOf(TRAIN_3);
    scene.timePasses(Duration.ofDays(-1));
    scene.newControlPlaneTakesOver();
    scene.hostsArrive(HOST_A, HOST_B);

    scene.createWorld(world(EVAL).ranks(1));

    assertThat(scene.incarnationOf(EVAL_0)).isGreaterThan(before);
  }

  @Test
  @DisplayName("SA-19: the saved record of a world is unchanged after a takeover")
  void theRecordIsTheSame() {
    scene.allRanksJoin(TRAIN);
    scene.procExits(TRAIN_3, exitCode(137));
    WorldRecord before = scene.storedRecordOf(TRAIN);
    scene.newControlPlaneTakesOver();
    scene.hostsArrive(HOST_A, HOST_B);
    scene.procsJoin(TRAIN_0, TRAIN_1, TRAIN_2);

    assertThat(scene.storedRecordOf(TRAIN)).isEqualTo(before);
    assertThat(scene.storedRecordOf(TRAIN).evictionAt())
        .isPresent()
        .get()
        .isInstanceOf(Instant.class);
    assertThat(scene.storedRecordOf(TRAIN).hosts().get(0).host()).isEqualTo(poolHost(HOST_A));
  }

  private static Scene aRespawningWorldOfFour() {
    Scene respawns = new Scene();
    respawns.hostsArrive(HOST_A, HOST_B);
    respawns.createWorld(world(TRAIN).ranks(4).perHost(2).maxRestartsPerMinute(2));
    return respawns;
  }
}
