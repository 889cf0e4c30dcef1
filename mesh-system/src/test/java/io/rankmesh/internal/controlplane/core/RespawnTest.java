package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Given.respawning;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Worlds that restart their lost ranks (SA-14). */
class RespawnTest {
  private static final ProcId FIRST = TRAIN.proc(0);
  private static final ProcId LAST = TRAIN.proc(3);
  private static final Deadline EVICTION = new Deadline.Eviction(TRAIN);

  private final Scene scene = new Scene();

  @BeforeEach
  void aWorldOfFourOnTwoHosts() {
    scene.poolHosts("p", "q");
    scene.create(respawning(TRAIN, 4, 2));
    scene.join(TRAIN, 4);
    scene.forgetEffects();
  }

  @Test
  @DisplayName("HA-16: only the ranks of a respawning world are leased")
  void itsRanksAreLeased() {
    Scene evicting = new Scene();
    evicting.poolHosts("p");
    evicting.create(Given.spec(TRAIN, 1, 1));
    scene.exits(LAST, 137);

    assertThat(scene.all(Effect.SpawnProcs.class).get(0).isLeased()).isTrue();
    assertThat(evicting.all(Effect.SpawnProcs.class).get(0).isLeased()).isFalse();
  }

  @Test
  @DisplayName("SA-14: a killed proc is restarted on its host, with a higher incarnation number")
  void aKilledProcIsStartedAgainOnItsHost() {
    long before = scene.incarnationOf(LAST);
    scene.exits(LAST, 137);

    assertThat(scene.spawned()).containsExactly("q: train[3]");
    assertThat(scene.incarnationOf(LAST)).isGreaterThan(before);
  }

  @Test
  @DisplayName(
      "SA-14: when the rank has joined again, its world is LIVE and the eviction is cancelled")
  void theWorldIsLiveAgain() {
    scene.exits(LAST, 137);

    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
    assertThat(scene.deadlines()).containsExactly(EVICTION);

    scene.join(LAST, scene.incarnationOf(LAST));

    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(scene.deadlines()).isEmpty();
    assertThat(scene.events())
        .extracting(event -> event.getClass().getSimpleName())
        .containsExactly("ProcLost", "Unhealthy", "ProcJoined", "Live");
  }

  @Test
  @DisplayName("SA-14: a world that is not LIVE again in time is evicted")
  void tooLateItIsEvicted() {
    scene.exits(LAST, 137);
    scene.evictionIsDue(TRAIN);

    assertThat(scene.all(Effect.StopProc.class)).hasSize(3);
  }

  @Test
  @DisplayName("a world is not evicted while a restarted rank may be waiting for its debugger")
  void waitsForTheDebugger() {
    Scene debugged = new Scene();
    debugged.poolHosts("p");
    Environment jvm =
        new Environment.Jvm(List.of(), List.of(), Optional.of(0), Map.of(), List.of(), 1);
    debugged.create(
        Given.with(
            Given.worldSpec(TRAIN, Shape.of(2), 2, jvm, Labels.none()),
            new Recovery.Respawn(2, Duration.ofMinutes(1), false)));
    debugged.join(TRAIN, 2);
    debugged.exits(FIRST, 137);

    debugged.evictionIsDue(TRAIN);

    assertThat(debugged.all(Effect.StopProc.class)).isEmpty();
  }

  @Test
  @DisplayName("SA-14: a world waits for an unreachable host, and then has its whole timeout")
  void waitsForTheLease() {
    scene.poolHosts("r");
    scene.unreachable("q");
    scene.exits(LAST, 137);

    scene.evictionIsDue(TRAIN);
    assertThat(scene.all(Effect.StopProc.class)).isEmpty();
    assertThat(scene.spawned()).isEmpty();

    scene.passes(Duration.ofSeconds(29));
    scene.removed("q");
    assertThat(scene.spawned()).containsExactly("r: train[2] train[3]");
    assertThat(scene.recordOf(TRAIN).evictionAt())
        .contains(scene.now.plus(Scene.LIMITS.worldRecovery()));
  }

  @Test
  @DisplayName("SA-26: a leased rank whose host is lost during its restart starts on another host")
  void theHostIsLostDuringARestart() {
    scene.poolHosts("r");
    scene.restart(TRAIN, 2, 3);

    scene.removed("q");

    assertThat(scene.spawned()).containsExactly("r: train[2] train[3]");
  }

  @Test
  @DisplayName("SA-14: repeated exits before the join do not extend the deadline")
  void repeatedExitsDoNotExtendTheDeadline() {
    scene.exits(LAST, 1);
    scene.passes(Duration.ofSeconds(10));
    scene.exits(LAST, 1);

    assertThat(scene.all(Effect.StartDeadline.class)).hasSize(1);
    assertThat(scene.all(Effect.CancelDeadline.class)).isEmpty();
  }

  @Test
  @DisplayName("SA-14: a world is not evicted while the code of a lost rank is being loaded")
  void loadingCodeExtendsTheDeadline() {
    scene.exits(LAST, 1);

    scene.loads(LAST, "is loading its code");

    assertThat(scene.all(Effect.CancelDeadline.class)).hasSize(1);
    assertThat(scene.all(Effect.StartDeadline.class)).hasSize(2);
    assertThat(scene.snapshot(TRAIN).pending())
        .extracting(Object::toString)
        .containsExactly("train[3]: is loading its code");
  }

  @Test
  @DisplayName(
      "SA-14: a rank that exceeds its restart limit is not restarted, and the eviction lists "
          + "each exit")
  void aRankOverItsLimitIsNotRestarted() {
    scene.exits(LAST, 1);
    scene.exits(LAST, 2);
    scene.exits(LAST, 3);

    assertThat(scene.spawned()).hasSize(2);
    scene.evictionIsDue(TRAIN);
    List.of(FIRST, TRAIN.proc(1), TRAIN.proc(2)).forEach(scene::answers);
    scene.hostAnswers("p", Optional.of(TRAIN));
    scene.hostAnswers("q", Optional.of(TRAIN));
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
      scene.exits(LAST, 1);
      scene.join(LAST, scene.incarnationOf(LAST));
      scene.passes(Duration.ofSeconds(31));
    }

    assertThat(scene.spawned()).hasSize(5);
  }

  @Test
  @DisplayName("TM-1: a wall clock that was set back does not lengthen the restart window")
  void deathsInTheFutureDoNotCount() {
    for (int i = 0; i < 5; i++) {
      scene.exits(LAST, 1);
      scene.join(LAST, scene.incarnationOf(LAST));
      scene.passes(Duration.ofHours(-1));
    }

    assertThat(scene.spawned()).hasSize(5);
  }

  @Test
  @DisplayName("SA-14: the ranks of a lost host move to a spare host together")
  void theRanksOfALostHostMoveToASpareHostTogether() {
    scene.poolHosts("s");
    scene.removed("q");
    scene.removed(ownNode(TRAIN.proc(2)));
    scene.removed(ownNode(LAST));

    assertThat(scene.spawned()).containsExactly("s: train[2] train[3]");
    joinsFromANewNode(TRAIN.proc(2));
    joinsFromANewNode(LAST);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  private void joinsFromANewNode(ProcId proc) {
    Incarnation next = new Incarnation(scene.incarnationOf(proc), 2);
    scene.join(Given.request(proc, next, "new-" + proc, ProcLifecycle.MANAGED_BY_SYSTEM));
  }

  @Test
  @DisplayName("SA-14: without a spare host, the ranks of a lost host wait for one")
  void lostRanksWaitForAHost() {
    scene.removed("q");
    scene.removed(ownNode(LAST));

    assertThat(scene.spawned()).isEmpty();
    scene.poolHosts("late");
    assertThat(scene.spawned()).containsExactly("late: train[2] train[3]");
  }

  @Test
  @DisplayName("SA-14, SA-16: a rank that waits for a host is not restarted in a stopping world")
  void aWaitingRankIsNotStartedInAStoppingWorld() {
    scene.removed("q");
    scene.removed(ownNode(LAST));
    scene.stop(TRAIN);

    scene.poolHosts("late");

    assertThat(scene.spawned()).isEmpty();
  }

  @Test
  @DisplayName("SA-14: a rank is not restarted while its host is unreachable")
  void aRankWaitsForItsHost() {
    scene.unreachable("q");
    scene.exits(LAST, 137);

    assertThat(scene.spawned()).isEmpty();
    scene.reachable("q");
    assertThat(scene.spawned())
        .as("notified again, then about the new incarnation")
        .containsExactly("q: train[2]", "q: train[3]");
    assertThat(scene.recordOf(TRAIN).ranks())
        .as("SA-19: the next control plane knows of the new incarnation")
        .extracting(some -> some.assignment().incarnation())
        .contains(scene.incarnationOf(LAST));
  }

  @Test
  @DisplayName("SA-14: a rank whose node was removed restarts when its host has stopped it")
  void aRemovedNodeIsReplacedByItsHost() {
    scene.removed(ownNode(LAST));
    assertThat(scene.ended()).containsExactly("q: train[3]");
    assertThat(scene.spawned()).isEmpty();

    scene.exits(LAST, 137);

    assertThat(scene.spawned()).containsExactly("q: train[3]");
    assertThat(scene.recordOf(TRAIN).deaths()).hasSize(1);
  }

  @Test
  @DisplayName("SA-14: a replaced incarnation cannot join, and its exit has no effect")
  void theReplacedIncarnationIsRefused() {
    long old = scene.incarnationOf(LAST);
    scene.exits(LAST, 137);

    assertThat(scene.join(LAST, old)).isInstanceOf(JoinReply.Refused.class);
    scene.join(LAST, scene.incarnationOf(LAST));
    scene.exits(LAST, old, 1);
    scene.removed(ownNode(LAST), 99);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(scene.spawned()).hasSize(1);
  }

  @Test
  @DisplayName("SA-14: a refused start is repeated up to the restart limit")
  void aRefusedRankIsGivenUp() {
    scene.exits(LAST, 137);
    for (int i = 0; i < 5; i++) {
      List<Effect.SpawnProcs> spawns = scene.all(Effect.SpawnProcs.class);
      scene.isRefused(
          spawns.get(spawns.size() - 1), new Refusal("host q", "it is stopping", "use another"));
    }

    assertThat(scene.spawned()).hasSize(2);
  }

  @Test
  @DisplayName("SA-14: no rank is restarted in a world that is being stopped")
  void nothingIsStartedInAStoppingWorld() {
    scene.stop(TRAIN);
    scene.exits(LAST, 0);

    assertThat(scene.spawned()).isEmpty();
  }

  @Test
  @DisplayName("SA-14: a rank that ends before its world was LIVE is restarted too")
  void aRankIsStartedAgainDuringCreation() {
    Scene fresh = new Scene();
    fresh.poolHosts("p", "q");
    fresh.create(respawning(TRAIN, 4, 2));
    fresh.exits(LAST, 1);
    fresh.join(TRAIN, 4);

    assertThat(fresh.spawned())
        .containsExactly("p: train[0] train[1]", "q: train[2] train[3]", "q: train[3]");
    assertThat(fresh.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }
}
