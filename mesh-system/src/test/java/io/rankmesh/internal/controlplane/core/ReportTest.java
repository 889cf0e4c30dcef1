package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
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
  private static final ProcId FIRST = TRAIN.proc(0);
  private static final ProcHealth ALIVE = new ProcHealth.Alive();

  private final Scene scene = new Scene();

  @BeforeEach
  void aLiveWorld() {
    scene.poolHosts("p");
    scene.create(TRAIN, 2, 2);
    scene.join(TRAIN, 2);
    scene.forgetEffects();
  }

  @Test
  @DisplayName("SA-10: a failed actor makes its proc and its world unhealthy")
  void aFailedActorMakesTheWorldUnhealthy() {
    assertThat(scene.reports(report(FIRST, ALIVE, failed("boom")))).isEmpty();

    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Unhealthy(scene.now));
    assertThat(scene.events())
        .containsExactly(
            failureEvent("boom", 0),
            new WorldEvent.Unhealthy(TRAIN, scene.snapshot(TRAIN).causes()));
    assertThat(scene.snapshot(TRAIN).causes())
        .hasToString("actor train[0].trainer[0] failed: boom");
  }

  @Test
  @DisplayName("SA-10, SA-18: subscribers receive each failure of an actor once, in order")
  void everyFailureIsPublishedOnce() {
    scene.reports(report(FIRST, ALIVE, failed("boom")));
    scene.forgetEffects();
    scene.reports(report(FIRST, ALIVE, failed("boom"), failed("bang", 1), failed("boom", 5)));
    scene.reports(report(FIRST, ALIVE, failed("bang", 1)));

    assertThat(scene.events())
        .containsExactly(
            failureEvent("bang", 1),
            failureEvent("boom", 5),
            new WorldEvent.CausesChanged(TRAIN, scene.snapshot(TRAIN).causes()));
  }

  @Test
  @DisplayName("SA-18: failures in a world that is being stopped are not published")
  void failuresInAStoppingWorldAreNotPublished() {
    scene.stop(TRAIN);
    scene.forgetEffects();
    scene.reports(report(FIRST, ALIVE, failed("boom")));

    assertThat(scene.events()).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-18: the state contains the last failed actors of a proc, each with its latest failure")
  void theStateNamesTheLastFailedActors() {
    for (int i = 0; i < 2 * ProcInfo.MAX_FAILED; i++) {
      scene.reports(report(FIRST, ALIVE, failed("a" + i, "boom", i)));
    }
    scene.reports(report(FIRST, ALIVE, failed("a30", "x".repeat(999), 99)));

    List<FailedActor> failed = scene.snapshot(TRAIN).procs().get(0).failedActors();
    assertThat(failed).hasSize(ProcInfo.MAX_FAILED);
    assertThat(failed.get(0))
        .isEqualTo(new FailedActor(FIRST.actor("a20", 0), "boom", Instant.ofEpochSecond(20)));
    assertThat(failed.get(19).actor()).isEqualTo(FIRST.actor("a30", 0));
    assertThat(failed.get(19).cause()).hasSizeLessThan(400).startsWith("xxx");
    assertThat(scene.snapshot(TRAIN).procs().get(1).failedActors()).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-13, PA-23: the failure of an actor does not evict its world, but the loss of a proc "
          + "does")
  void aFailedActorDoesNotEvictItsWorld() {
    scene.reports(report(FIRST, ALIVE, failed("boom")));
    assertThat(scene.deadlines()).isEmpty();
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);

    scene.exits(FIRST, 1);
    assertThat(scene.deadlines()).containsExactly(new Deadline.Eviction(TRAIN));
  }

  @Test
  @DisplayName("SA-8, SA-10: a snapshot names the first failed actor of a proc and counts the rest")
  void aSnapshotNamesTheFirstFailedActor() {
    scene.reports(report(FIRST, ALIVE, failed("boom"), failed("bang"), failed("x".repeat(999))));

    assertThat(scene.snapshot(TRAIN).procs().get(0).failure())
        .contains("actor train[0].trainer[0] failed: boom, and 2 more failures");
    assertThat(scene.snapshot(TRAIN).procs().get(1).failure()).isEmpty();
  }

  @Test
  @DisplayName("SA-10: a repeated report has no effect")
  void aReportThatWasRepeatedChangesNothing() {
    scene.reports(report(FIRST, ALIVE, failed("boom")));
    scene.forgetEffects();
    scene.reports(report(FIRST, ALIVE, failed("boom")));

    assertThat(scene.effects()).isEmpty();
    assertThat(unhealthy().get(0).failedActors()).containsExactly(failed("boom"));
  }

  @Test
  @DisplayName("SA-10: failures accumulate, including several failures of one actor")
  void failedActorsAccumulate() {
    scene.reports(report(FIRST, ALIVE, failed("first"), failed("second")));
    scene.reports(report(FIRST, ALIVE));
    scene.reports(report(FIRST, ALIVE, failed("first", 5)));

    assertThat(unhealthy()).hasSize(1);
    assertThat(unhealthy().get(0).failedActors())
        .containsExactly(failed("first"), failed("second"), failed("first", 5));
  }

  @Test
  @DisplayName("SA-10: only the latest failures are kept, but each is published")
  void theNumberOfFailuresIsBounded() {
    int most = SupervisionLedger.MAX_FAILURES;
    for (int second = 0; second <= most; second++) {
      scene.forgetEffects();
      scene.reports(report(FIRST, ALIVE, failed("boom", second)));
      assertThat(scene.events()).contains(failureEvent("boom", second));
    }

    assertThat(unhealthy().get(0).failedActors())
        .hasSize(most)
        .startsWith(failed("boom", 1))
        .endsWith(failed("boom", most));
  }

  @Test
  @DisplayName("SA-10: a proc with a failed actor stays unhealthy when its node is reachable again")
  void comingBackDoesNotHeal() {
    scene.reports(report(FIRST, ALIVE, failed("boom")));
    scene.unreachable(ownNode(FIRST));
    scene.reachable(ownNode(FIRST));

    assertThat(unhealthy()).extracting(ProcSupervisionState::health).containsExactly(ALIVE);
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
  }

  @Test
  @DisplayName("SA-10: a report from an unreachable node does not make its proc alive")
  void aReportDoesNotMakeItsNodeReachable() {
    scene.unreachable(ownNode(FIRST));
    scene.reports(report(FIRST, ALIVE, failed("boom")));

    assertThat(unhealthy().get(0).health()).isEqualTo(new ProcHealth.Unreachable());
  }

  @Test
  @DisplayName("SA-10: a worse health in a report counts")
  void aWorseHealthCounts() {
    ProcHealth silent = new ProcHealth.ConnectionFailure("it is silent");
    scene.reports(report(FIRST, silent));

    assertThat(unhealthy().get(0).health()).isEqualTo(silent);
    assertThat(scene.events()).startsWith(new WorldEvent.ProcLost(FIRST, silent));
  }

  @Test
  @DisplayName("SA-10: a report of Alive does not replace a worse health")
  void aReportOfAliveDoesNotReplaceAWorseHealth() {
    scene.exits(FIRST, 3);
    scene.forgetEffects();
    scene.reports(report(FIRST, ALIVE));
    scene.reports(report(FIRST, ALIVE, failed("late")));

    assertThat(unhealthy().get(0).health()).isInstanceOf(ProcHealth.Exited.class);
    assertThat(scene.events())
        .as("the loss is reported once")
        .containsExactly(
            failureEvent("late", 0),
            new WorldEvent.CausesChanged(TRAIN, scene.snapshot(TRAIN).causes()));
  }

  @Test
  @DisplayName("SA-11: a report on an unsupervised proc is refused, with the reason")
  void anUnknownProcChangesNothing() {
    Optional<Refusal> refusal = scene.reports(report(EVAL.proc(0), ALIVE, failed("boom")));
    Optional<Refusal> host =
        scene.reports(report(TRAIN.hostWorld().proc(0), ALIVE, failed("boom")));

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
    ProcSupervisionState old = report(FIRST, ALIVE, failed("boom"));
    scene.join(FIRST, scene.incarnationOf(FIRST) + 1);

    assertThat(scene.reports(old)).isPresent();
    assertThat(unhealthy()).isEmpty();
  }

  private List<ProcSupervisionState> unhealthy() {
    return ((WorldSupervisionReply.Supervised) scene.worlds.supervision(TRAIN)).unhealthy();
  }

  @Test
  @DisplayName("an actor's failure that is reported during the stop is in the last state")
  void aFailureBeforeTheStopIsKept() {
    scene.stop(TRAIN);
    scene.reports(
        report(
            FIRST,
            ALIVE,
            failed("on fire"),
            failed("loader", "java.net.SocketException: Connection reset", 1)));
    scene.removed("p");
    scene.graceIsOver(TRAIN);

    assertThat(scene.effects())
        .filteredOn(Effect.Archive.class::isInstance)
        .map(archive -> ((Effect.Archive) archive).last().state())
        .singleElement()
        .satisfies(last -> assertThat(last.status().isUp()).isFalse())
        .satisfies(
            last ->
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

  private static ActorSupervisionEvent failed(String error) {
    return failed(error, 0);
  }

  private WorldEvent.Change failureEvent(String error, long second) {
    FailedActor failed =
        new FailedActor(FIRST.actor("trainer", 0), error, Instant.ofEpochSecond(second));
    return new WorldEvent.ActorFailed(failed);
  }

  private static ActorSupervisionEvent failed(String error, long second) {
    return failed("trainer", error, second);
  }

  private static ActorSupervisionEvent failed(String name, String error, long second) {
    return new ActorSupervisionEvent(
        FIRST.actor(name, 0), new Cause.Failed(error), Instant.ofEpochSecond(second));
  }
}
