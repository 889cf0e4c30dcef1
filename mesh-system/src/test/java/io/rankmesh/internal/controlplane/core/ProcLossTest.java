package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.exit;
import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Given.request;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.ProcSupervisionState;
import io.rankmesh.protocol.system.WorldSupervisionReply;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ProcLossTest {
  private static final ProcId FIRST = TRAIN.proc(0);
  private static final ProcId SECOND = TRAIN.proc(1);

  private final Scene scene = new Scene();

  @BeforeEach
  void twoRanksOnOneHost() {
    scene.poolHosts("h");
    scene.create(TRAIN, 2, 2);
  }

  @Test
  @DisplayName("SA-12: the exit of a joined proc makes its world unhealthy")
  void anExitMakesALiveWorldUnhealthy() {
    scene.join(TRAIN, 2);
    Instant then = scene.now = scene.now.plusSeconds(60);
    scene.exits(SECOND, 3);

    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Unhealthy(then));
    assertThat(unhealthy())
        .singleElement()
        .satisfies(
            state -> {
              assertThat(state.proc()).isEqualTo(SECOND);
              assertThat(state.health()).isEqualTo(new ProcHealth.Exited(exit(3)));
            });
  }

  @Test
  @DisplayName("SA-12: an exit with code 0 is a loss too")
  void aCleanExitIsALossToo() {
    scene.join(TRAIN, 2);
    scene.exits(SECOND, 0);

    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
  }

  @Test
  @DisplayName("SA-12: an exit before the join is published, and the rank stays pending")
  void anExitBeforeJoiningIsPublished() {
    scene.exits(SECOND, 3);
    scene.exits(SECOND, 3);

    assertThat(scene.events())
        .filteredOn(WorldEvent.ProcLost.class::isInstance)
        .containsExactly(new WorldEvent.ProcLost(SECOND, new ProcHealth.Exited(exit(3))));
    assertThat(scene.snapshot(TRAIN).pending().get(1).activity())
        .isEqualTo("lost before it joined: it exited with code 3");
    assertThat(scene.all(Effect.DownNode.class)).isEmpty();
  }

  @Test
  @DisplayName("SA-21: reports on an older incarnation are ignored")
  void anOlderIncarnationChangesNothing() {
    long incarnation = scene.incarnationOf(FIRST);
    scene.join(TRAIN, 2);
    scene.forgetEffects();

    scene.exits(FIRST, incarnation - 1, 1);
    scene.worlds.procs().started(FIRST, incarnation - 1, "h", 5);
    scene.exits(EVAL.proc(0), 1, 1);
    scene.exits(TRAIN.proc(7), 1, 1);

    assertThat(scene.effects()).isEmpty();
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-12: the exit of a proc with its own node downs that node once")
  void anExitDownsTheProcsOwnNodeOnce() {
    scene.join(TRAIN, 2);
    scene.exits(FIRST, 137);
    scene.exits(FIRST, 137);

    assertThat(scene.all(Effect.DownNode.class))
        .containsExactly(new Effect.DownNode(Given.node(ownNode(FIRST))));
  }

  @Test
  @DisplayName("SA-12: the exit of a proc in its host's JVM does not down the host's node")
  void anExitNeverDownsTheHost() {
    scene.join(request(FIRST, scene.incarnationOf(FIRST), "h"));
    scene.join(request(SECOND, scene.incarnationOf(SECOND), "h"));
    scene.exits(FIRST, 1);

    assertThat(scene.all(Effect.DownNode.class)).isEmpty();
    assertThat(unhealthy()).extracting(ProcSupervisionState::proc).containsExactly(FIRST);
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
  }

  @Test
  @DisplayName(
      "SA-10: the procs on an unreachable node are expired until the node is reachable again")
  void anUnreachableNodeExpiresItsProcs() {
    scene.join(TRAIN, 2);
    scene.unreachable(ownNode(FIRST));
    assertThat(unhealthy())
        .extracting(ProcSupervisionState::health)
        .containsExactly(new ProcHealth.Unreachable());
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);

    scene.reachable(ownNode(FIRST));
    assertThat(unhealthy()).isEmpty();
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-7: a world is LIVE again when all of its procs are reachable again")
  void isLiveAgainWithTheLast() {
    scene.join(TRAIN, 2);
    scene.unreachable(ownNode(FIRST));
    scene.unreachable(ownNode(SECOND));
    scene.reachable(ownNode(FIRST));
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);

    scene.reachable(ownNode(SECOND));
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-12: the procs on a removed node are expired permanently, but exits are kept")
  void aRemovedNodeExpiresItsProcsPermanently() {
    scene.join(TRAIN, 2);
    scene.exits(FIRST, 1);
    scene.removed(ownNode(FIRST));
    scene.removed(ownNode(SECOND));
    scene.reachable(ownNode(SECOND));

    assertThat(unhealthy())
        .extracting(ProcSupervisionState::health)
        .containsExactly(new ProcHealth.Exited(exit(1)), new ProcHealth.Expired());
  }

  @Test
  @DisplayName(
      "SA-12: all procs of a removed host are lost, and the host is removed from its worlds")
  void aRemovedHostTakesItsProcsAlong() {
    scene.join(request(FIRST, scene.incarnationOf(FIRST), "h"));
    scene.removed("h");
    scene.removed("h");

    assertThat(scene.events())
        .filteredOn(WorldEvent.ProcLost.class::isInstance)
        .containsExactlyInAnyOrder(
            new WorldEvent.ProcLost(FIRST, new ProcHealth.Expired(Optional.of("h"))),
            new WorldEvent.ProcLost(SECOND, new ProcHealth.Expired(Optional.of("h"))));
    assertThat(scene.snapshot(TRAIN).hosts()).isEmpty();
    scene.create(EVAL, 1, 1);
    assertThat(scene.spawned()).containsExactly("h: train[0] train[1]");
  }

  @Test
  @DisplayName("SA-12: events of an unknown node are ignored")
  void anUnknownNodeChangesNothing() {
    scene.join(TRAIN, 2);
    scene.forgetEffects();
    scene.unreachable("elsewhere");
    scene.reachable("elsewhere");
    scene.removed("elsewhere");

    assertThat(scene.effects()).isEmpty();
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("HA-4: the last output of a lost process is shown with its rank")
  void theLastOutputIsKept() {
    ProcExit exit =
        new ProcExit(new ProcExit.Outcome.Signaled(9), List.of("loading", "out of memory"));
    scene.worlds.procs().exited(FIRST, scene.incarnationOf(FIRST), exit, scene.now);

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
    scene.worlds.procs().started(FIRST, scene.incarnationOf(FIRST), "h", 4711);
    scene.worlds.procs().exited(FIRST, scene.incarnationOf(FIRST), exit, scene.now);

    JoinReply late = scene.join(FIRST, scene.incarnationOf(FIRST));
    scene.exits(FIRST, 0);

    assertThat(late)
        .isInstanceOfSatisfying(
            JoinReply.Refused.class,
            refused -> assertThat(refused.refusal().reason()).startsWith(why));
    assertThat(scene.snapshot(TRAIN).pending().get(0).activity())
        .startsWith(why)
        .endsWith("\n  no license");
  }

  private List<ProcSupervisionState> unhealthy() {
    return ((WorldSupervisionReply.Supervised) scene.worlds.supervision(TRAIN)).unhealthy();
  }
}
