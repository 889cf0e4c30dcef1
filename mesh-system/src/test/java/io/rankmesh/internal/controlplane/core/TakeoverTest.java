package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Given.poolHost;
import static io.rankmesh.internal.controlplane.core.Given.respawning;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.LIMITS;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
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
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A control plane that loads the records of its predecessor (SA-19). */
class TakeoverTest {
  private static final ProcId FIRST = TRAIN.proc(0);
  private static final ProcId LAST = TRAIN.proc(3);
  private static final Labels LABELS = Labels.of("team", "a");

  private final Scene scene = new Scene();

  @BeforeEach
  void aWorldOfFourOnTwoHosts() {
    scene.poolHosts("p", "q");
    scene.create(Given.worldSpec(TRAIN, Shape.of(4), 2, Scene.JVM, LABELS));
  }

  @Test
  @DisplayName("SA-19: shape, labels, hosts and status of a world survive a takeover")
  void theWorldSurvives() {
    scene.join(TRAIN, 4);
    WorldSnapshot before = scene.snapshot(TRAIN);
    scene.movesControlPlane();

    WorldSnapshot after = scene.snapshot(TRAIN);
    assertThat(after.labels()).isEqualTo(LABELS);
    assertThat(after.shape()).isEqualTo(before.shape());
    assertThat(after.hosts()).isEqualTo(before.hosts());
    assertThat(after.status()).isEqualTo(new WorldStatus.Live());
    assertThat(scene.worlds.hasTakenOver()).isFalse();

    scene.poolHosts("p", "q");
    scene.join(TRAIN, 4);

    assertThat(scene.snapshot(TRAIN).procs()).isEqualTo(before.procs());
    assertThat(scene.worlds.hasTakenOver()).isTrue();
    assertThat(scene.events()).isEmpty();
    assertThat(scene.deadlines()).isEmpty();
  }

  @Test
  @DisplayName("SA-19: after a takeover, each host receives its earlier start requests once")
  void hostsReceiveTheirRequestsAgain() {
    List<Effect.SpawnProcs> before = scene.all(Effect.SpawnProcs.class);
    scene.movesControlPlane();

    assertThat(scene.spawned()).isEmpty();
    scene.poolHosts("p", "q");
    assertThat(scene.all(Effect.SpawnProcs.class)).isEqualTo(before);
    scene.poolHosts("p", "q");
    assertThat(scene.spawned()).hasSize(2);
  }

  @Test
  @DisplayName(
      "SA-19: a world that waits for a host gets one that only the next control plane reaches")
  void aHostThatIsReachedAgainIsOffered() {
    scene.unreachable("q");
    scene.create(Given.spec(EVAL, 2, 1));
    scene.movesControlPlane();
    scene.poolHosts("p", "q");

    assertThat(scene.spawned()).contains("p: eval[0]", "q: eval[1]");
  }

  @Test
  @DisplayName("SA-19: a world that is being created becomes LIVE after a takeover")
  void creationContinues() {
    scene.join(FIRST, scene.incarnationOf(FIRST));
    scene.movesControlPlane();
    scene.poolHosts("p", "q");
    scene.join(TRAIN, 4);

    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-19: a creation request that is repeated after a takeover is accepted")
  void aRepeatedRequestIsAccepted() {
    WorldRequest spec = Given.spec(EVAL, 1, 1);
    scene.create(spec);
    scene.movesControlPlane();

    assertThat(scene.create(spec)).isEqualTo(new UpsertWorldReply.Accepted(EVAL));
    assertThat(scene.create(Given.spec(EVAL, 1, 1))).isInstanceOf(UpsertWorldReply.Refused.class);
  }

  @Test
  @DisplayName("SA-19: the eviction deadline of an unhealthy world continues after a takeover")
  void theDeadlineContinues() {
    scene.join(TRAIN, 4);
    scene.exits(LAST, 137);
    WorldStatus before = scene.status(TRAIN);
    scene.passes(Duration.ofSeconds(10));
    scene.movesControlPlane();
    scene.poolHosts("p", "q");
    List.of(0, 1, 2)
        .forEach(rank -> scene.join(TRAIN.proc(rank), scene.incarnationOf(TRAIN.proc(rank))));

    assertThat(scene.all(Effect.StartDeadline.class))
        .containsExactly(
            new Effect.StartDeadline(
                new Deadline.Eviction(TRAIN), LIMITS.worldEviction().minusSeconds(10)));
    assertThat(scene.status(TRAIN)).isEqualTo(before);
    assertThat(scene.join(LAST, scene.incarnationOf(LAST))).isInstanceOf(JoinReply.Refused.class);
    scene.evictionIsDue(TRAIN);
    assertThat(scene.all(Effect.StopProc.class)).hasSize(3);
  }

  @Test
  @DisplayName(
      "SA-19: a deadline that expired before a takeover waits until hosts and procs have reported")
  void anExpiredDeadlineWaits() {
    scene.join(TRAIN, 4);
    scene.unreachable(ownNode(LAST));
    scene.passes(Duration.ofMinutes(1));
    scene.movesControlPlane();
    Deadline eviction = new Deadline.Eviction(TRAIN);

    assertThat(scene.effectsOf(worlds -> worlds.deadlineExpired(eviction, scene.now)))
        .as("checked again soon")
        .isEqualTo(List.of(new Effect.StartDeadline(eviction, LIMITS.retry())));
    scene.poolHosts("p", "q");
    scene.join(TRAIN, 4);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-13, SA-19: a long time without a control plane does not evict a world")
  void aDeadlineLeavesTimeAfterAnOutage() {
    scene.join(TRAIN, 4);
    scene.exits(LAST, 137);
    scene.passes(Duration.ofHours(2));
    scene.movesControlPlane();

    assertThat(scene.all(Effect.StartDeadline.class))
        .containsExactly(
            new Effect.StartDeadline(
                new Deadline.Eviction(TRAIN), LIMITS.worldEviction().dividedBy(2)));
  }

  @Test
  @DisplayName("SA-19: after a takeover, the deadline for a lost rank does not cover a slow start")
  void aRankThatIsStillStartingIsNotLost() {
    Scene respawns = aRespawningWorldOfFour();
    respawns.exits(LAST, 137);
    respawns.movesControlPlane();
    respawns.poolHosts("p", "q");
    assertThat(respawns.deadlines()).contains(new Deadline.Eviction(TRAIN));

    respawns.join(LAST, respawns.incarnationOf(LAST));

    assertThat(respawns.deadlines()).doesNotContain(new Deadline.Eviction(TRAIN));
  }

  @Test
  @DisplayName("SA-19: a rank that never rejoins is given up, even if another one was recovering")
  void aSilentRankBesideARecoveryIsGivenUp() {
    Scene respawns = aRespawningWorldOfFour();
    respawns.join(TRAIN, 4);
    respawns.exits(LAST, 137);
    respawns.movesControlPlane();
    respawns.poolHosts("p", "q");
    List.of(1, 2, 3)
        .forEach(rank -> respawns.join(TRAIN.proc(rank), respawns.incarnationOf(TRAIN.proc(rank))));
    respawns.takeoverTimesOut();

    respawns.rejoinIsDue(TRAIN);

    assertThat(respawns.ended()).containsExactly("p: train[0]");
  }

  @Test
  @DisplayName("SA-19: a rank that never rejoins is given up, even if the world was unhealthy")
  void aSilentRankOfAnUnhealthyWorldIsGivenUp() {
    scene.join(TRAIN, 4);
    scene.unreachable(ownNode(LAST));
    scene.movesControlPlane();
    scene.poolHosts("p", "q");
    scene.join(TRAIN, 3);
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
    scene.takeoverTimesOut();

    scene.rejoinIsDue(TRAIN);

    assertThat(scene.deadlines()).contains(new Deadline.Eviction(TRAIN));
  }

  @Test
  @DisplayName("SA-19: a rank that never rejoins is given up, even if the world was never LIVE")
  void aSilentRankOfAStartingWorldIsGivenUp() {
    Scene respawns = new Scene();
    respawns.poolHosts("p", "q");
    respawns.create(respawning(TRAIN, 4, 2));
    respawns.join(TRAIN, 1);
    respawns.movesControlPlane();
    respawns.poolHosts("p", "q");
    respawns.mustRejoin(TRAIN.proc(0));

    respawns.rejoinIsDue(TRAIN);

    assertThat(respawns.ended())
        .as("the other ranks are still starting")
        .containsExactly("p: train[0]");
  }

  @Test
  @DisplayName("SA-19: a starting world that restarts no rank is evicted if one never rejoins")
  void aStartingWorldWithASilentRankIsEvicted() {
    scene.join(TRAIN, 1);
    scene.movesControlPlane();
    scene.poolHosts("p", "q");
    scene.mustRejoin(TRAIN.proc(0));

    scene.rejoinIsDue(TRAIN);
    assertThat(scene.deadlines()).contains(new Deadline.Eviction(TRAIN));

    scene.join(TRAIN, 4);
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Live.class);
    assertThat(scene.deadlines()).doesNotContain(new Deadline.Eviction(TRAIN));
  }

  @Test
  @DisplayName("TM-1: a wall clock that was set back does not postpone a stored deadline")
  void aDeadlineIgnoresAClockThatWasSetBack() {
    scene.join(TRAIN, 4);
    scene.exits(LAST, 137);
    scene.passes(Duration.ofHours(-2));
    scene.movesControlPlane();

    assertThat(scene.all(Effect.StartDeadline.class))
        .containsExactly(
            new Effect.StartDeadline(new Deadline.Eviction(TRAIN), LIMITS.worldEviction()));
  }

  @Test
  @DisplayName("SA-19: the cause of a lost rank survives a takeover")
  void theCauseSurvives() {
    scene.join(TRAIN, 4);
    scene.exits(LAST, 137);
    scene.movesControlPlane();

    assertThat(scene.snapshot(TRAIN).pending().toString()).contains("137");
  }

  @Test
  @DisplayName("SA-19: the exit of a proc during a takeover is detected when its host reports it")
  void anExitMeanwhileIsNoticed() {
    scene.join(TRAIN, 4);
    scene.movesControlPlane();
    scene.poolHosts("p", "q");
    List.of(0, 1, 2)
        .forEach(rank -> scene.join(TRAIN.proc(rank), scene.incarnationOf(TRAIN.proc(rank))));
    scene.exits(LAST, 137);

    assertThat(scene.worlds.hasTakenOver()).isTrue();
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
    assertThat(scene.events())
        .extracting(event -> event.getClass().getSimpleName())
        .containsExactly("ProcLost", "Unhealthy");
  }

  @Test
  @DisplayName("SA-19: a host that left during a takeover is lost with its procs")
  void aHostThatLeftMeanwhileIsLost() {
    scene.join(TRAIN, 4);
    scene.movesControlPlane();
    scene.present("p");

    assertThat(scene.snapshot(TRAIN).hosts()).extracting("node").containsExactly("p");
    assertThat(scene.deadlines()).containsExactly(new Deadline.Eviction(TRAIN));
  }

  @Test
  @DisplayName(
      "SA-19: procs that have not joined after the takeover timeout make their world unhealthy")
  void missingProcsMakeTheirWorldUnhealthy() {
    scene.join(TRAIN, 4);
    scene.movesControlPlane();
    scene.poolHosts("p", "q");
    List.of(0, 1, 2)
        .forEach(rank -> scene.join(TRAIN.proc(rank), scene.incarnationOf(TRAIN.proc(rank))));
    scene.takeoverTimesOut();

    assertThat(scene.worlds.hasTakenOver()).isTrue();
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
    assertThat(scene.deadlines()).isEmpty();
    scene.rejoinIsDue(TRAIN);
    assertThat(scene.deadlines()).containsExactly(new Deadline.Eviction(TRAIN));
    scene.join(LAST, scene.incarnationOf(LAST));
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(scene.deadlines()).isEmpty();
  }

  @Test
  @DisplayName("SY-3, SA-19: ranks that have not rejoined are kept while their host is unreachable")
  void ranksOfAnUnreachableHostAreNotGivenUp() {
    Scene respawns = aRespawningWorldOfFour();
    respawns.join(TRAIN, 4);
    respawns.movesControlPlane();
    respawns.poolHosts("p", "q");
    respawns.join(TRAIN, 2);
    respawns.unreachable("q");
    respawns.takeoverTimesOut();
    WorldSnapshot before = respawns.snapshot(TRAIN);

    respawns.rejoinIsDue(TRAIN);

    assertThat(respawns.snapshot(TRAIN).procs()).isEqualTo(before.procs());
    respawns.reachable("q");
    respawns.join(TRAIN, 4);
    assertThat(respawns.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-19: a stop continues after a takeover, with new requests to hosts and procs")
  void aStopContinues() {
    scene.join(TRAIN, 4);
    scene.stop(TRAIN);
    scene.passes(Duration.ofSeconds(2));
    scene.movesControlPlane();
    scene.poolHosts("p", "q");

    assertThat(scene.all(Effect.StopWorldOnHost.class))
        .extracting(stop -> stop.host().node())
        .containsExactlyInAnyOrder("p", "q");
    assertThat(scene.spawned()).isEmpty();
    assertThat(scene.join(FIRST, scene.incarnationOf(FIRST))).isInstanceOf(JoinReply.Joined.class);
    assertThat(scene.all(Effect.StopProc.class))
        .extracting(Effect.StopProc::proc)
        .containsExactly(FIRST);
    assertThat(scene.all(Effect.StartDeadline.class))
        .extracting(Effect.StartDeadline::after)
        .as("the whole timeout, at the takeover and again with the request to each host")
        .hasSize(3)
        .containsOnly(Scene.LIMITS.stopTimeout(Scene.PROC_TIMEOUT));

    scene.answers(FIRST);
    scene.hostAnswers("p", Optional.of(TRAIN));
    assertThat(scene.events()).isEmpty();
    scene.hostAnswers("q", Optional.of(TRAIN));
    assertThat(scene.events()).containsExactly(new WorldEvent.Stopped(TRAIN));
    assertThat(scene.snapshots()).isEmpty();
  }

  @Test
  @DisplayName("SA-17, SA-19: a shutdown continues after a takeover")
  void aShutdownContinues() {
    scene.join(TRAIN, 4);
    scene.stopEverything();
    scene.movesControlPlane();
    scene.poolHosts("p", "q");

    assertThat(scene.all(Effect.StopHost.class)).hasSize(2);
    scene.hostAnswers("p", Optional.empty());
    scene.hostAnswers("q", Optional.empty());
    assertThat(scene.all(Effect.TerminateSystem.class)).hasSize(1);
  }

  @Test
  @DisplayName("a takeover does not wait for the procs of a world that is being stopped")
  void stoppingProcsAreNotAwaited() {
    scene.join(TRAIN, 4);
    scene.stop(TRAIN);
    scene.movesControlPlane();
    scene.poolHosts("p", "q");

    assertThat(scene.worlds.hasTakenOver()).isTrue();
  }

  @Test
  @DisplayName("SA-19: a takeover waits until a stopping world without hosts has terminated")
  void procsWithoutHostsAreAwaited() {
    Scene hostless = new Scene();
    hostless.create(TRAIN, 1, 1);
    hostless.join(FIRST, 1);
    hostless.stop(TRAIN);
    hostless.movesControlPlane();

    assertThat(hostless.worlds.hasTakenOver()).isFalse();
    hostless.join(FIRST, 1);
    hostless.answers(FIRST);
    assertThat(hostless.worlds.hasTakenOver()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @DisplayName("SA-19: a world that terminates during a takeover does not affect its successor")
  void aNameIsReusedDuringATakeover(boolean timesOut) {
    Scene reused = new Scene();
    reused.poolHosts("p", "q");
    for (WorldId world : List.of(Scene.EVAL, TRAIN)) {
      reused.create(world, 1, 1);
      reused.join(world, 1);
    }
    reused.stop(TRAIN);
    reused.movesControlPlane();
    reused.lists("p");
    reused.lists("q");
    reused.all(Effect.StopWorldOnHost.class).forEach(reused::hostAnswers);
    reused.create(TRAIN, 1, 1);
    reused.join(TRAIN, 1);
    reused.forgetEffects();

    if (timesOut) {
      reused.takeoverTimesOut();
    } else {
      reused.join(Scene.EVAL, 1);
    }

    assertThat(reused.worlds.hasTakenOver()).isTrue();
    assertThat(reused.events()).noneMatch(WorldEvent.Stopped.class::isInstance);
  }

  @Test
  @DisplayName("SA-19: a takeover skips a world that terminates while the records are loaded")
  void aWorldTerminatesWhileRecordsAreLoaded() {
    Scene stale = new Scene();
    stale.poolHosts("p");
    stale.create(Given.with(Given.spec(TRAIN, 1, 1), ProcLifecycle.MANAGING_SYSTEM));
    stale.join(TRAIN, 1);
    stale.unreachable("p");
    stale.unreachable(Given.ownNode(TRAIN.proc(0)));
    Scene newer = new Scene();
    newer.movesControlPlane();
    newer.arrives(Given.anotherLife(Given.poolHost("p")));
    newer.create(Scene.EVAL, 1, 1);
    stale.losesWritesAfter(newer.recordOf(Scene.EVAL));

    stale.movesControlPlane();

    assertThat(stale.snapshots()).noneMatch(world -> world.world().equals(TRAIN));
  }

  @Test
  @DisplayName("SA-19, SA-21: a late join to a world that ended before a takeover is refused")
  void aLateProcOfAnEndedWorldIsRefused() {
    long incarnation = scene.incarnationOf(FIRST);
    scene.stop(TRAIN);
    scene.graceIsOver(TRAIN);
    scene.movesControlPlane();

    assertThat(scene.snapshots()).isEmpty();
    assertThat(scene.join(FIRST, incarnation)).isInstanceOf(JoinReply.Refused.class);
  }

  @Test
  @DisplayName("SA-14, SA-19: a restart that is in progress during a takeover is not repeated")
  void aRestartContinues() {
    Scene respawns = aRespawningWorldOfFour();
    respawns.join(TRAIN, 4);
    respawns.exits(LAST, 137);
    long incarnation = respawns.incarnationOf(LAST);
    respawns.movesControlPlane();
    respawns.poolHosts("p", "q");

    assertThat(respawns.incarnationOf(LAST)).isEqualTo(incarnation);
    respawns.join(TRAIN, 4);
    assertThat(respawns.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(respawns.deadlines()).isEmpty();
  }

  @Test
  @DisplayName("SA-14, SA-19: exits before a takeover still count towards the restart limit")
  void earlierExitsCount() {
    Scene respawns = aRespawningWorldOfFour();
    respawns.join(TRAIN, 4);
    respawns.exits(LAST, 1);
    respawns.exits(LAST, 2);
    respawns.movesControlPlane();
    respawns.poolHosts("p", "q");
    respawns.forgetEffects();
    respawns.exits(LAST, 3);

    assertThat(respawns.spawned()).isEmpty();
  }

  @Test
  @DisplayName("SA-14, SA-19: a rank that waits for a host receives one after a takeover")
  void aWaitingRankGetsAHost() {
    Scene respawns = aRespawningWorldOfFour();
    respawns.join(TRAIN, 4);
    respawns.removed("q");
    respawns.removed(ownNode(LAST));
    respawns.movesControlPlane();
    respawns.poolHosts("p", "s");

    assertThat(respawns.spawned()).contains("s: train[2] train[3]");
  }

  @Test
  @DisplayName("SA-12, SA-19: a proc that joins again from an unreachable node is not alive")
  void aProcOnAnUnreachableNodeIsNotAlive() {
    scene.join(TRAIN, 4);
    scene.movesControlPlane();
    scene.unreachable(ownNode(LAST));
    scene.poolHosts("p", "q");
    scene.join(TRAIN, 4);

    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
    scene.reachable(ownNode(LAST));
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName(
      "SA-19, SA-21: incarnation numbers grow after a takeover, even if the clock went back")
  void incarnationsGrow() {
    long before = scene.incarnationOf(LAST);
    scene.passes(Duration.ofDays(-1));
    scene.movesControlPlane();
    scene.poolHosts("p", "q");

    scene.create(EVAL, 1, 1);

    assertThat(scene.incarnationOf(EVAL.proc(0))).isGreaterThan(before);
  }

  @Test
  @DisplayName("SA-19: the saved record of a world is unchanged after a takeover")
  void theRecordIsTheSame() {
    scene.join(TRAIN, 4);
    scene.exits(LAST, 137);
    WorldRecord before = scene.recordOf(TRAIN);
    scene.movesControlPlane();
    scene.poolHosts("p", "q");
    List.of(0, 1, 2)
        .forEach(rank -> scene.join(TRAIN.proc(rank), scene.incarnationOf(TRAIN.proc(rank))));

    assertThat(scene.recordOf(TRAIN)).isEqualTo(before);
    assertThat(scene.recordOf(TRAIN).evictionAt()).isPresent().get().isInstanceOf(Instant.class);
    assertThat(scene.recordOf(TRAIN).hosts().get(0).host()).isEqualTo(poolHost("p"));
  }

  private static Scene aRespawningWorldOfFour() {
    Scene respawns = new Scene();
    respawns.poolHosts("p", "q");
    respawns.create(respawning(TRAIN, 4, 2));
    return respawns;
  }
}
