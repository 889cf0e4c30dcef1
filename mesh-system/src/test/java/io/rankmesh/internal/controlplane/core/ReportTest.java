package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.exitCode;
import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Given.world;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL_0;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_A;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_0;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.FailedActor;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.SupervisionLedger;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.proc.ActorSupervisionEvent;
import io.rankmesh.protocol.proc.ActorSupervisionEvent.Cause;
import io.rankmesh.protocol.system.ProcSupervisionState;
import io.rankmesh.protocol.system.WorldSupervisionReply;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Supervision reports of agents (SA-10, SA-11). */
class ReportTest {
  private static final ProcHealth ALIVE = new ProcHealth.Alive();

  private final Scene scene = new Scene();

  @BeforeEach
  void aLiveWorld() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(2).perHost(2));
    scene.allRanksJoin(TRAIN);
    scene.forgetEffects();
  }

  @Test
  @DisplayName("SA-10: a failed actor makes its proc and its world unhealthy")
  void aFailedActorMakesTheWorldUnhealthy() {
    assertThat(scene.procReports(report(TRAIN_0, ALIVE, actorFailure("boom")))).isEmpty();

    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Unhealthy(scene.now));
    assertThat(scene.events())
        .containsExactly(
            failureEvent("boom", /* second= */ 0),
            new WorldEvent.Unhealthy(TRAIN, scene.snapshot(TRAIN).causes()));
    assertThat(scene.snapshot(TRAIN).causes())
        .hasToString("actor train[0].trainer[0] failed: boom");
  }

  @Test
  @DisplayName("SA-10, SA-18: subscribers receive each failure of an actor once, in order")
  void everyFailureIsPublishedOnce() {
    scene.procReports(report(TRAIN_0, ALIVE, actorFailure("boom")));
    scene.forgetEffects();
    scene.procReports(
        report(
            TRAIN_0,
            ALIVE,
            actorFailure("boom"),
            actorFailure("bang", /* second= */ 1),
            actorFailure("boom", /* second= */ 5)));
    scene.procReports(report(TRAIN_0, ALIVE, actorFailure("bang", /* second= */ 1)));

    assertThat(scene.events())
        .containsExactly(
            failureEvent("bang", /* second= */ 1),
            failureEvent("boom", /* second= */ 5),
            new WorldEvent.CausesChanged(TRAIN, scene.snapshot(TRAIN).causes()));
  }

  @Test
  @DisplayName("SA-18: failures in a world that is being stopped are not published")
  void failuresInAStoppingWorldAreNotPublished() {
    scene.requestStop(TRAIN);
    scene.forgetEffects();
    scene.procReports(report(TRAIN_0, ALIVE, actorFailure("boom")));

    assertThat(scene.events()).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-18: the state contains the last failed actors of a proc, each with its latest failure")
  void theStateNamesTheLastFailedActors() {
    for (int i = 0; i < 2 * ProcInfo.MAX_FAILED; i++) {
      scene.procReports(report(TRAIN_0, ALIVE, actorFailure("a" + i, "boom", i)));
    }
    scene.procReports(
        report(TRAIN_0, ALIVE, actorFailure("a30", "x".repeat(999), /* second= */ 99)));

    List<FailedActor> failed = scene.snapshot(TRAIN).procs().get(0).failedActors();
    assertThat(failed).hasSize(ProcInfo.MAX_FAILED);
    assertThat(failed.get(0))
        .isEqualTo(new FailedActor(TRAIN_0.actor("a20", 0), "boom", Instant.ofEpochSecond(20)));
    assertThat(failed.get(19).actor()).isEqualTo(TRAIN_0.actor("a30", 0));
    assertThat(failed.get(19).cause()).hasSizeLessThan(400).startsWith("xxx");
    assertThat(scene.snapshot(TRAIN).procs().get(1).failedActors()).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-13, PA-23: the failure of an actor does not evict its world, but the loss of a proc "
          + "does")
  void aFailedActorDoesNotEvictItsWorld() {
    scene.procReports(report(TRAIN_0, ALIVE, actorFailure("boom")));
    assertThat(scene.runningDeadlines()).isEmpty();
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);

    scene.procExits(TRAIN_0, exitCode(1));
    assertThat(scene.runningDeadlines()).containsExactly(new Deadline.Eviction(TRAIN));
  }

  @Test
  @DisplayName("SA-8, SA-10: a snapshot names the first failed actor of a proc and counts the rest")
  void aSnapshotNamesTheFirstFailedActor() {
    scene.procReports(
        report(
            TRAIN_0,
            ALIVE,
            actorFailure("boom"),
            actorFailure("bang"),
            actorFailure("x".repeat(999))));

    assertThat(scene.snapshot(TRAIN).procs().get(0).failure())
        .contains("actor train[0].trainer[0] failed: boom, and 2 more failures");
    assertThat(scene.snapshot(TRAIN).procs().get(1).failure()).isEmpty();
  }

  @Test
  @DisplayName("SA-10: a repeated report has no effect")
  void aReportThatWasRepeatedChangesNothing() {
    scene.procReports(report(TRAIN_0, ALIVE, actorFailure("boom")));
    scene.forgetEffects();
    scene.procReports(report(TRAIN_0, ALIVE, actorFailure("boom")));

    assertThat(scene.effects()).isEmpty();
    assertThat(unhealthyProcs().get(0).failedActors()).containsExactly(actorFailure("boom"));
  }

  @Test
  @DisplayName("SA-10: failures accumulate, including several failures of one actor")
  void failedActorsAccumulate() {
    scene.procReports(report(TRAIN_0, ALIVE, actorFailure("first"), actorFailure("second")));
    scene.procReports(report(TRAIN_0, ALIVE));
    scene.procReports(report(TRAIN_0, ALIVE, actorFailure("first", /* second= */ 5)));

    assertThat(unhealthyProcs()).hasSize(1);
    assertThat(unhealthyProcs().get(0).failedActors())
        .containsExactly(
            actorFailure("first"), actorFailure("second"), actorFailure("first", /* second= */ 5));
  }

  @Test
  @DisplayName("SA-10: only the latest failures are kept, but each is published")
  void theNumberOfFailuresIsBounded() {
    int most = SupervisionLedger.MAX_FAILURES;
    for (int second = 0; second <= most; second++) {
      scene.forgetEffects();
      scene.procReports(report(TRAIN_0, ALIVE, actorFailure("boom", second)));
      assertThat(scene.events()).contains(failureEvent("boom", second));
    }

    assertThat(unhealthyProcs().get(0).failedActors())
        .hasSize(most)
        .startsWith(actorFailure("boom", /* second= */ 1))
        .endsWith(actorFailure("boom", most));
  }

  @Test
  @DisplayName("SA-10: a proc with a failed actor stays unhealthy when its node is reachable again")
  void comingBackDoesNotHeal() {
    scene.procReports(report(TRAIN_0, ALIVE, actorFailure("boom")));
    scene.nodeBecomesUnreachable(ownNode(TRAIN_0));
    scene.nodeBecomesReachable(ownNode(TRAIN_0));

    assertThat(unhealthyProcs()).extracting(ProcSupervisionState::health).containsExactly(ALIVE);
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
  }

  @Test
  @DisplayName("SA-10: a report from an unreachable node does not make its proc alive")
  void aReportDoesNotMakeItsNodeReachable() {
    scene.nodeBecomesUnreachable(ownNode(TRAIN_0));
    scene.procReports(report(TRAIN_0, ALIVE, actorFailure("boom")));

    assertThat(unhealthyProcs().get(0).health()).isEqualTo(new ProcHealth.Unreachable());
  }

  @Test
  @DisplayName("SA-10: a report of a connection failure marks the proc as lost")
  void aWorseHealthCounts() {
    ProcHealth silent = new ProcHealth.ConnectionFailure("it is silent");
    scene.procReports(report(TRAIN_0, silent));

    assertThat(unhealthyProcs().get(0).health()).isEqualTo(silent);
    assertThat(scene.events()).startsWith(new WorldEvent.ProcLost(TRAIN_0, silent));
  }

  @Test
  @DisplayName("SA-10: a report of Alive does not replace a worse health")
  void aReportOfAliveDoesNotReplaceAWorseHealth() {
    scene.procExits(TRAIN_0, exitCode(3));
    scene.forgetEffects();
    scene.procReports(report(TRAIN_0, ALIVE));
    scene.procReports(report(TRAIN_0, ALIVE, actorFailure("late")));

    assertThat(unhealthyProcs().get(0).health()).isInstanceOf(ProcHealth.Exited.class);
    assertThat(scene.events())
        .as("the loss is reported once")
        .containsExactly(
            failureEvent("late", /* second= */ 0),
            new WorldEvent.CausesChanged(TRAIN, scene.snapshot(TRAIN).causes()));
  }

  @Test
  @DisplayName("SA-11: a report on an unsupervised proc is refused, with the reason")
  void anUnknownProcChangesNothing() {
    Optional<Refusal> refusal = scene.procReports(report(EVAL_0, ALIVE, actorFailure("boom")));
    Optional<Refusal> host =
        scene.procReports(report(TRAIN.hostWorld().proc(0), ALIVE, actorFailure("boom")));

    assertThat(refusal.orElseThrow().toString())
        .isEqualTo(
            "supervision report of proc eval[0]: the proc is not supervised; it must join first");
    assertThat(host).isPresent();
    assertThat(scene.effects()).isEmpty();
    assertThat(scene.worlds.supervision(EVAL))
        .isEqualTo(new WorldSupervisionReply.NotSupervised(EVAL));
  }

  @Test
  @DisplayName("SA-21: a report of an older incarnation is refused")
  void anOlderIncarnationIsIgnored() {
    ProcSupervisionState old = report(TRAIN_0, ALIVE, actorFailure("boom"));
    scene.procJoinsAs(TRAIN_0, scene.incarnationOf(TRAIN_0) + 1);

    assertThat(scene.procReports(old)).isPresent();
    assertThat(unhealthyProcs()).isEmpty();
  }

  private List<ProcSupervisionState> unhealthyProcs() {
    return ((WorldSupervisionReply.Supervised) scene.worlds.supervision(TRAIN)).unhealthy();
  }

  @Test
  @DisplayName("an actor's failure that is reported during the stop is in the last state")
  void aFailureBeforeTheStopIsKept() {
    scene.requestStop(TRAIN);
    scene.procReports(
        report(
            TRAIN_0,
            ALIVE,
            actorFailure("on fire"),
            actorFailure("loader", "java.net.SocketException: Connection reset", /* second= */ 1)));
    scene.nodeIsRemoved(HOST_A);
    scene.gracePeriodEnds(TRAIN);

    assertThat(scene.effects())
        .filteredOn(Effect.Archive.class::isInstance)
        .map(archive -> ((Effect.Archive) archive).last().state())
        .singleElement()
        .satisfies(last -> assertThat(last.status().isUp()).isFalse())
        .satisfies(last ->
            assertThat(last.problems().lines())
                .containsExactly("actor train[0].trainer[0] failed: on fire"));
  }

  private ProcSupervisionState report(
      ProcId proc, ProcHealth health, ActorSupervisionEvent... failed) {
    long incarnation = scene.incarnationOf(proc);
    return new ProcSupervisionState(
        proc,
        new Incarnation(incarnation, 1),
        Given.address(proc, incarnation),
        health,
        List.of(failed));
  }

  private static ActorSupervisionEvent actorFailure(String error) {
    return actorFailure(error, /* second= */ 0);
  }

  private WorldEvent.Change failureEvent(String error, long second) {
    FailedActor failed =
        new FailedActor(TRAIN_0.actor("trainer", 0), error, Instant.ofEpochSecond(second));
    return new WorldEvent.ActorFailed(failed);
  }

  private static ActorSupervisionEvent actorFailure(String error, long second) {
    return actorFailure("trainer", error, second);
  }

  private static ActorSupervisionEvent actorFailure(String name, String error, long second) {
    return new ActorSupervisionEvent(
        TRAIN_0.actor(name, 0), new Cause.Failed(error), Instant.ofEpochSecond(second));
  }
}
