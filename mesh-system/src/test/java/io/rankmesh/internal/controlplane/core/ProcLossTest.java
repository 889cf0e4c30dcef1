package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.exitCode;
import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Given.world;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL_0;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_A;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_0;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.ProcSupervisionState;
import io.rankmesh.protocol.system.WorldSupervisionReply;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ProcLossTest {

  private final Scene scene = new Scene();

  @BeforeEach
  void twoRanksOnOneHost() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(2).perHost(2));
  }

  @Test
  @DisplayName("SA-12: the exit of a joined proc makes its world unhealthy")
  void anExitMakesALiveWorldUnhealthy() {
    scene.allRanksJoin(TRAIN);
    Instant then = scene.now = scene.now.plusSeconds(60);
    scene.procExits(TRAIN_1, exitCode(3));

    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Unhealthy(then));
    assertThat(unhealthyProcs())
        .singleElement()
        .satisfies(state -> {
          assertThat(state.proc()).isEqualTo(TRAIN_1);
          assertThat(state.health()).isEqualTo(new ProcHealth.Exited(exitCode(3)));
        });
  }

  @Test
  @DisplayName("SA-12: an exit with code 0 is a loss too")
  void aCleanExitIsALossToo() {
    scene.allRanksJoin(TRAIN);
    scene.procExits(TRAIN_1, exitCode(0));

    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
  }

  @Test
  @DisplayName("SA-12: an exit before the join is published, and the rank stays pending")
  void anExitBeforeJoiningIsPublished() {
    scene.procExits(TRAIN_1, exitCode(3));
    scene.procExits(TRAIN_1, exitCode(3));

    assertThat(scene.events())
        .filteredOn(WorldEvent.ProcLost.class::isInstance)
        .containsExactly(new WorldEvent.ProcLost(TRAIN_1, new ProcHealth.Exited(exitCode(3))));
    assertThat(scene.snapshot(TRAIN).pending().get(1).activity())
        .isEqualTo("lost before it joined: it exited with code 3");
    assertThat(scene.effects(Effect.DownNode.class)).isEmpty();
  }

  @Test
  @DisplayName("SA-21: reports on an older incarnation are ignored")
  void anOlderIncarnationChangesNothing() {
    long incarnation = scene.incarnationOf(TRAIN_0);
    scene.allRanksJoin(TRAIN);
    scene.forgetEffects();

    scene.procExitsAs(TRAIN_0, incarnation - 1, exitCode(1));
    scene.worlds.procs().started(TRAIN_0, incarnation - 1, HOST_A, /* pid= */ 5);
    scene.procExitsAs(EVAL_0, /* incarnation= */ 1, exitCode(1));
    scene.procExitsAs(TRAIN.proc(7), /* incarnation= */ 1, exitCode(1));

    assertThat(scene.effects()).isEmpty();
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-12: the exit of a proc with its own node downs that node once")
  void anExitDownsTheProcsOwnNodeOnce() {
    scene.allRanksJoin(TRAIN);
    scene.procExits(TRAIN_0, exitCode(137));
    scene.procExits(TRAIN_0, exitCode(137));

    assertThat(scene.effects(Effect.DownNode.class))
        .containsExactly(new Effect.DownNode(Given.node(ownNode(TRAIN_0))));
  }

  @Test
  @DisplayName("SA-12: the exit of a proc in its host's JVM does not down the host's node")
  void anExitNeverDownsTheHost() {
    scene.procJoinsFrom(TRAIN_0, HOST_A);
    scene.procJoinsFrom(TRAIN_1, HOST_A);
    scene.procExits(TRAIN_0, exitCode(1));

    assertThat(scene.effects(Effect.DownNode.class)).isEmpty();
    assertThat(unhealthyProcs()).extracting(ProcSupervisionState::proc).containsExactly(TRAIN_0);
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
  }

  @Test
  @DisplayName(
      "SA-10: the procs on an unreachable node are unhealthy until the node is reachable again")
  void anUnreachableNodeExpiresItsProcs() {
    scene.allRanksJoin(TRAIN);
    scene.nodeBecomesUnreachable(ownNode(TRAIN_0));
    assertThat(unhealthyProcs())
        .extracting(ProcSupervisionState::health)
        .containsExactly(new ProcHealth.Unreachable());
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);

    scene.nodeBecomesReachable(ownNode(TRAIN_0));
    assertThat(unhealthyProcs()).isEmpty();
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-7: a world is LIVE again when all of its procs are reachable again")
  void isLiveAgainWithTheLast() {
    scene.allRanksJoin(TRAIN);
    scene.nodeBecomesUnreachable(ownNode(TRAIN_0));
    scene.nodeBecomesUnreachable(ownNode(TRAIN_1));
    scene.nodeBecomesReachable(ownNode(TRAIN_0));
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);

    scene.nodeBecomesReachable(ownNode(TRAIN_1));
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-12: the procs on a removed node are expired permanently, but exits are kept")
  void aRemovedNodeExpiresItsProcsPermanently() {
    scene.allRanksJoin(TRAIN);
    scene.procExits(TRAIN_0, exitCode(1));
    scene.nodeIsRemoved(ownNode(TRAIN_0));
    scene.nodeIsRemoved(ownNode(TRAIN_1));
    scene.nodeBecomesReachable(ownNode(TRAIN_1));

    assertThat(unhealthyProcs())
        .extracting(ProcSupervisionState::health)
        .containsExactly(new ProcHealth.Exited(exitCode(1)), new ProcHealth.Expired());
  }

  @Test
  @DisplayName(
      "SA-12: all procs of a removed host are lost, and the host is removed from its worlds")
  void aRemovedHostTakesItsProcsAlong() {
    scene.procJoinsFrom(TRAIN_0, HOST_A);
    scene.nodeIsRemoved(HOST_A);
    scene.nodeIsRemoved(HOST_A);

    assertThat(scene.events())
        .filteredOn(WorldEvent.ProcLost.class::isInstance)
        .containsExactlyInAnyOrder(
            new WorldEvent.ProcLost(TRAIN_0, new ProcHealth.Expired(Optional.of(HOST_A))),
            new WorldEvent.ProcLost(TRAIN_1, new ProcHealth.Expired(Optional.of(HOST_A))));
    assertThat(scene.snapshot(TRAIN).hosts()).isEmpty();
    scene.createWorld(world(EVAL).ranks(1));
    assertThat(scene.startRequests()).containsExactly("a: train[0] train[1]");
  }

  @Test
  @DisplayName("SA-12: events of an unknown node are ignored")
  void anUnknownNodeChangesNothing() {
    scene.allRanksJoin(TRAIN);
    scene.forgetEffects();
    scene.nodeBecomesUnreachable("elsewhere");
    scene.nodeBecomesReachable("elsewhere");
    scene.nodeIsRemoved("elsewhere");

    assertThat(scene.effects()).isEmpty();
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("HA-4: the last output of a lost process is shown with its rank")
  void theLastOutputIsKept() {
    ProcExit exit =
        new ProcExit(new ProcExit.Outcome.Signaled(9), List.of("loading", "out of memory"));
    scene.worlds.procs().exited(TRAIN_0, scene.incarnationOf(TRAIN_0), exit, scene.now);

    assertThat(scene.snapshot(TRAIN).pending().get(0).activity())
        .startsWith("lost before it joined: it was killed by signal 9")
        .endsWith("\n  loading\n  out of memory");
  }

  @Test
  @DisplayName("SA-21: a rank that did not join in time is lost, and its late join is refused")
  void aRankThatNeverJoinedIsLostForGood() {
    ProcExit exit =
        new ProcExit(
            new ProcExit.Outcome.NeverJoined(Duration.ofSeconds(60)), List.of("no license"));
    String why = "lost before it joined: it was started but did not join within 60000 ms";
    scene.worlds.procs().started(TRAIN_0, scene.incarnationOf(TRAIN_0), HOST_A, /* pid= */ 4711);
    scene.worlds.procs().exited(TRAIN_0, scene.incarnationOf(TRAIN_0), exit, scene.now);

    JoinReply late = scene.procJoins(TRAIN_0);
    scene.procExits(TRAIN_0, exitCode(0));

    assertThat(late)
        .isInstanceOfSatisfying(
            JoinReply.Refused.class,
            refused -> assertThat(refused.refusal().reason()).startsWith(why));
    assertThat(scene.snapshot(TRAIN).pending().get(0).activity())
        .startsWith(why)
        .endsWith("\n  no license");
  }

  private List<ProcSupervisionState> unhealthyProcs() {
    return ((WorldSupervisionReply.Supervised) scene.worlds.supervision(TRAIN)).unhealthy();
  }
}
