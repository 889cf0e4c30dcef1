package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.exitCode;
import static io.rankmesh.internal.controlplane.core.Given.joinRequest;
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

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Worlds that restart their lost ranks (SA-14). */
class RespawnTest {
  private static final Deadline EVICTION = new Deadline.Eviction(TRAIN);

  private final Scene scene = new Scene();

  @BeforeEach
  void aWorldOfFourOnTwoHosts() {
    scene.hostsArrive(HOST_A, HOST_B);
    scene.createWorld(world(TRAIN).ranks(4).perHost(2).maxRestartsPerMinute(2));
    scene.allRanksJoin(TRAIN);
    scene.forgetEffects();
  }

  @Test
  @DisplayName("HA-16: only the ranks of a respawning world are leased")
  void itsRanksAreLeased() {
    Scene evicting = new Scene();
    evicting.hostsArrive(HOST_A);
    evicting.createWorld(world(TRAIN).ranks(1));
    scene.procExits(TRAIN_3, exitCode(137));

    assertThat(scene.effects(Effect.SpawnProcs.class).get(0).isLeased()).isTrue();
    assertThat(evicting.effects(Effect.SpawnProcs.class).get(0).isLeased()).isFalse();
  }

  @Test
  @DisplayName("SA-14: a killed proc is restarted on its host, with a higher incarnation number")
  void aKilledProcIsStartedAgainOnItsHost() {
    long before = scene.incarnationOf(TRAIN_3);
    scene.procExits(TRAIN_3, exitCode(137));

    assertThat(scene.startRequests()).containsExactly("b: train[3]");
    assertThat(scene.incarnationOf(TRAIN_3)).isGreaterThan(before);
  }

  @Test
  @DisplayName(
      "SA-14: when the rank has joined again, its world is LIVE and the eviction is cancelled")
  void theWorldIsLiveAgain() {
    scene.procExits(TRAIN_3, exitCode(137));

    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
    assertThat(scene.runningDeadlines()).containsExactly(EVICTION);

    scene.procJoins(TRAIN_3);

    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(scene.runningDeadlines()).isEmpty();
    assertThat(scene.events())
        .extracting(event -> event.getClass().getSimpleName())
        .containsExactly("ProcLost", "Unhealthy", "ProcJoined", "Live");
  }

  @Test
  @DisplayName("SA-14: a world that is not LIVE again in time is evicted")
  void tooLateItIsEvicted() {
    scene.procExits(TRAIN_3, exitCode(137));
    scene.evictionDeadlineExpires(TRAIN);

    assertThat(scene.effects(Effect.StopProc.class)).hasSize(3);
  }

  @Test
  @DisplayName("a world is not evicted while a restarted rank may be waiting for its debugger")
  void waitsForTheDebugger() {
    Scene debugged = new Scene();
    debugged.hostsArrive(HOST_A);
    Environment jvm =
        new Environment.Jvm(
            List.of(), List.of(), Optional.of(0), Map.of(), List.of(), /* procsPerJvm= */ 1);
    debugged.createWorld(world(TRAIN).ranks(2).perHost(2).running(jvm).maxRestartsPerMinute(2));
    debugged.allRanksJoin(TRAIN);
    debugged.procExits(TRAIN_0, exitCode(137));

    debugged.evictionDeadlineExpires(TRAIN);

    assertThat(debugged.effects(Effect.StopProc.class)).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-14: eviction waits for an unreachable host, and its timeout starts when the host is removed")
  void waitsForTheLease() {
    scene.hostsArrive(HOST_C);
    scene.nodeBecomesUnreachable(HOST_B);
    scene.procExits(TRAIN_3, exitCode(137));

    scene.evictionDeadlineExpires(TRAIN);
    assertThat(scene.effects(Effect.StopProc.class)).isEmpty();
    assertThat(scene.startRequests()).isEmpty();

    scene.timePasses(Duration.ofSeconds(29));
    scene.nodeIsRemoved(HOST_B);
    assertThat(scene.startRequests()).containsExactly("c: train[2] train[3]");
    assertThat(scene.storedRecordOf(TRAIN).evictionAt())
        .contains(scene.now.plus(Scene.LIMITS.worldRecovery()));
  }

  @Test
  @DisplayName("SA-26: a rank whose host is lost during a requested restart starts on another host")
  void theHostIsLostDuringARestart() {
    scene.hostsArrive(HOST_C);
    scene.requestRestart(TRAIN_2, TRAIN_3);

    scene.nodeIsRemoved(HOST_B);

    assertThat(scene.startRequests()).containsExactly("c: train[2] train[3]");
  }

  @Test
  @DisplayName("SA-14: repeated exits before the join do not extend the deadline")
  void repeatedExitsDoNotExtendTheDeadline() {
    scene.procExits(TRAIN_3, exitCode(1));
    scene.timePasses(Duration.ofSeconds(10));
    scene.procExits(TRAIN_3, exitCode(1));

    assertThat(scene.effects(Effect.StartDeadline.class)).hasSize(1);
    assertThat(scene.effects(Effect.CancelDeadline.class)).isEmpty();
  }

  @Test
  @DisplayName("SA-14: a world is not evicted while the code of a lost rank is being loaded")
  void loadingCodeExtendsTheDeadline() {
    scene.procExits(TRAIN_3, exitCode(1));

    scene.procReportsLoading(TRAIN_3, "is loading its code");

    assertThat(scene.effects(Effect.CancelDeadline.class)).hasSize(1);
    assertThat(scene.effects(Effect.StartDeadline.class)).hasSize(2);
    assertThat(scene.snapshot(TRAIN).pending())
        .extracting(Object::toString)
        .containsExactly("train[3]: is loading its code");
  }

  @Test
  @DisplayName(
      "SA-14: a rank that exceeds its restart limit is not restarted, and the eviction lists "
          + "each exit")
  void aRankOverItsLimitIsNotRestarted() {
    scene.procExits(TRAIN_3, exitCode(1));
    scene.procExits(TRAIN_3, exitCode(2));
    scene.procExits(TRAIN_3, exitCode(3));

    assertThat(scene.startRequests()).hasSize(2);
    scene.evictionDeadlineExpires(TRAIN);
    List.of(TRAIN_0, TRAIN_1, TRAIN_2).forEach(scene::procStops);
    scene.hostConfirmsStopOf(HOST_A, TRAIN);
    scene.hostConfirmsStopOf(HOST_B, TRAIN);
    assertThat(scene.events())
        .last()
        .isInstanceOfSatisfying(
            WorldEvent.Evicted.class,
            evicted ->
                assertThat(evicted.causes().lines())
                    .startsWith("proc train[3] exited with code 1")
                    .last()
                    .asString()
                    .contains("proc train[3] has exceeded its restart limit: it died 3 times")
                    .contains("code 1")
                    .contains("code 2")
                    .contains("code 3"));
  }

  @Test
  @DisplayName("SA-14: exits before the restart window do not count")
  void oldDeathsDoNotCount() {
    for (int i = 0; i < 5; i++) {
      scene.procExits(TRAIN_3, exitCode(1));
      scene.procJoins(TRAIN_3);
      scene.timePasses(Duration.ofSeconds(31));
    }

    assertThat(scene.startRequests()).hasSize(5);
  }

  @Test
  @DisplayName("TM-1: a wall clock that was set back does not lengthen the restart window")
  void deathsInTheFutureDoNotCount() {
    for (int i = 0; i < 5; i++) {
      scene.procExits(TRAIN_3, exitCode(1));
      scene.procJoins(TRAIN_3);
      scene.timePasses(Duration.ofHours(-1));
    }

    assertThat(scene.startRequests()).hasSize(5);
  }

  @Test
  @DisplayName("SA-14: the ranks of a lost host move to a spare host together")
  void theRanksOfALostHostMoveToASpareHostTogether() {
    scene.hostsArrive(HOST_C);
    scene.nodeIsRemoved(HOST_B);
    scene.nodeIsRemoved(ownNode(TRAIN_2));
    scene.nodeIsRemoved(ownNode(TRAIN_3));

    assertThat(scene.startRequests()).containsExactly("c: train[2] train[3]");
    joinsFromANewNode(TRAIN_2);
    joinsFromANewNode(TRAIN_3);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  private void joinsFromANewNode(ProcId proc) {
    Incarnation next = new Incarnation(scene.incarnationOf(proc), 2);
    scene.procJoins(joinRequest(proc, next, "new-" + proc, ProcLifecycle.MANAGED_BY_SYSTEM));
  }

  @Test
  @DisplayName("SA-14: without a spare host, the ranks of a lost host wait for one")
  void lostRanksWaitForAHost() {
    scene.nodeIsRemoved(HOST_B);
    scene.nodeIsRemoved(ownNode(TRAIN_3));

    assertThat(scene.startRequests()).isEmpty();
    scene.hostsArrive("late");
    assertThat(scene.startRequests()).containsExactly("late: train[2] train[3]");
  }

  @Test
  @DisplayName("SA-14, SA-16: a rank that waits for a host is not restarted in a stopping world")
  void aWaitingRankIsNotStartedInAStoppingWorld() {
    scene.nodeIsRemoved(HOST_B);
    scene.nodeIsRemoved(ownNode(TRAIN_3));
    scene.requestStop(TRAIN);

    scene.hostsArrive("late");

    assertThat(scene.startRequests()).isEmpty();
  }

  @Test
  @DisplayName("SA-14: a rank is not restarted while its host is unreachable")
  void aRankWaitsForItsHost() {
    scene.nodeBecomesUnreachable(HOST_B);
    scene.procExits(TRAIN_3, exitCode(137));

    assertThat(scene.startRequests()).isEmpty();
    scene.nodeBecomesReachable(HOST_B);
    assertThat(scene.startRequests())
        .as("notified again, then about the new incarnation")
        .containsExactly("b: train[2]", "b: train[3]");
    assertThat(scene.storedRecordOf(TRAIN).ranks())
        .as("SA-19: the next control plane knows of the new incarnation")
        .extracting(some -> some.assignment().incarnation())
        .contains(scene.incarnationOf(TRAIN_3));
  }

  @Test
  @DisplayName("SA-14: a rank whose node was removed restarts when its host has stopped it")
  void aRemovedNodeIsReplacedByItsHost() {
    scene.nodeIsRemoved(ownNode(TRAIN_3));
    assertThat(scene.terminateRequests()).containsExactly("b: train[3]");
    assertThat(scene.startRequests()).isEmpty();

    scene.procExits(TRAIN_3, exitCode(137));

    assertThat(scene.startRequests()).containsExactly("b: train[3]");
    assertThat(scene.storedRecordOf(TRAIN).deaths()).hasSize(1);
  }

  @Test
  @DisplayName("SA-14: a replaced incarnation cannot join, and its exit has no effect")
  void theReplacedIncarnationIsRefused() {
    long old = scene.incarnationOf(TRAIN_3);
    scene.procExits(TRAIN_3, exitCode(137));

    assertThat(scene.procJoinsAs(TRAIN_3, old)).isInstanceOf(JoinReply.Refused.class);
    scene.procJoins(TRAIN_3);
    scene.procExitsAs(TRAIN_3, old, exitCode(1));
    scene.nodeIsRemoved(new ClusterNode(ownNode(TRAIN_3), /* uid= */ 99));
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(scene.startRequests()).hasSize(1);
  }

  @Test
  @DisplayName("SA-14: a refused start is repeated up to the restart limit")
  void aRefusedRankIsGivenUp() {
    scene.procExits(TRAIN_3, exitCode(137));
    for (int i = 0; i < 5; i++) {
      List<Effect.SpawnProcs> spawns = scene.effects(Effect.SpawnProcs.class);
      scene.hostRefuses(spawns.getLast(), new Refusal("host b", "it is stopping", "use another"));
    }

    assertThat(scene.startRequests()).hasSize(2);
  }

  @Test
  @DisplayName("SA-14: no rank is restarted in a world that is being stopped")
  void nothingIsStartedInAStoppingWorld() {
    scene.requestStop(TRAIN);
    scene.procExits(TRAIN_3, exitCode(0));

    assertThat(scene.startRequests()).isEmpty();
  }

  @Test
  @DisplayName("SA-14: a rank that ends before its world was LIVE is restarted too")
  void aRankIsStartedAgainDuringCreation() {
    Scene fresh = new Scene();
    fresh.hostsArrive(HOST_A, HOST_B);
    fresh.createWorld(world(TRAIN).ranks(4).perHost(2).maxRestartsPerMinute(2));
    fresh.procExits(TRAIN_3, exitCode(1));
    fresh.allRanksJoin(TRAIN);

    assertThat(fresh.startRequests())
        .containsExactly("a: train[0] train[1]", "b: train[2] train[3]", "b: train[3]");
    assertThat(fresh.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }
}
