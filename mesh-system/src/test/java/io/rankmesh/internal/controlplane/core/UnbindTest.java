package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.TwoWorlds.ASKER;
import static io.rankmesh.internal.controlplane.core.TwoWorlds.FIRST;
import static io.rankmesh.internal.controlplane.core.TwoWorlds.SECOND;
import static io.rankmesh.internal.controlplane.core.TwoWorlds.SIBLING;
import static io.rankmesh.internal.controlplane.core.TwoWorlds.uid;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Notifications to subscribers when a proc ends (RT-3). */
class UnbindTest {
  private static final ProcId CLIENT = WorldId.USER.proc(4);
  private static final String REMOVED = "was on a node that was removed from the cluster";

  private final TwoWorlds worlds = new TwoWorlds();
  private final Scene scene = worlds.scene;

  @Test
  @DisplayName(
      "RT-3: when a proc exits, its subscribers receive one Unbind that contains its ended "
          + "process")
  void subscribersReceiveOneUnbind() {
    scene.asks(ASKER, FIRST);
    scene.asks(SECOND, FIRST);
    scene.asks(SIBLING, SECOND);
    scene.exits(FIRST, 137);
    scene.exits(FIRST, 137);

    assertThat(scene.notifications())
        .containsExactly(
            worlds.lost(
                FIRST, "exited with code 137", Set.of(uid(FIRST)), Set.of(), SECOND, ASKER));
  }

  @Test
  @DisplayName("RT-3: subscribers receive the Unbind before the loss is published")
  void theUnbindPrecedesTheEvent() {
    scene.asks(ASKER, FIRST);
    scene.exits(FIRST, 137);

    assertThat(scene.effects())
        .filteredOn(e -> e instanceof Effect.NotifyProcs || e instanceof Effect.Publish)
        .first()
        .isInstanceOf(Effect.NotifyProcs.class);
    assertThat(scene.events()).first().isInstanceOf(WorldEvent.ProcLost.class);
  }

  @Test
  @DisplayName("RT-3: when a node is removed, its procs are unbound, but its process may still run")
  void aRemovedNodeMayStillRun() {
    scene.asks(ASKER, FIRST);
    scene.removed(ownNode(FIRST), uid(FIRST));

    assertThat(scene.notifications())
        .containsExactly(worlds.lost(FIRST, REMOVED, Set.of(), Set.of(uid(FIRST)), ASKER));
  }

  static Stream<Outcome> stillRunning() {
    return Stream.of(new Outcome.NeverJoined(Duration.ofSeconds(45)), new Outcome.Abandoned());
  }

  @ParameterizedTest
  @MethodSource("stillRunning")
  @DisplayName("RT-3: the process of a proc that was given up may still run")
  void aProcThatWasGivenUpMayStillRun(Outcome outcome) {
    scene.asks(ASKER, FIRST);
    scene.exits(FIRST, outcome);

    assertThat(scene.notifications())
        .containsExactly(worlds.lost(FIRST, outcome.toString(), Set.of(), Set.of(), ASKER));
  }

  @Test
  @DisplayName("RT-3: a process that was ended by a signal is reported as ended")
  void aSignalEndsAProcess() {
    scene.asks(ASKER, FIRST);
    scene.exits(FIRST, new Outcome.Signaled(9));

    assertThat(scene.notifications())
        .containsExactly(
            worlds.lost(FIRST, "was killed by signal 9", Set.of(uid(FIRST)), Set.of(), ASKER));
  }

  @Test
  @DisplayName("RT-3: the end of a LOCAL proc does not end the node of its host")
  void theNodeOfALocalProcStays() {
    scene.stop(EVAL);
    scene.hostsConfirmStop(EVAL);
    worlds.begin(new Environment.Local());
    scene.asks(ASKER, FIRST);
    scene.asks(ASKER, SECOND);
    scene.exits(FIRST, 1);
    scene.stop(EVAL);
    scene.hostsConfirmStop(EVAL);

    assertThat(scene.notifications())
        .containsExactly(
            worlds.lost(FIRST, "exited with code 1", Set.of(), Set.of(), ASKER),
            worlds.unbind(EVAL, Set.of(), ASKER));
  }

  @Test
  @DisplayName("RT-3: an unreachable proc is not unbound, because it may be reachable again")
  void anUnreachableProcIsNotUnbound() {
    scene.asks(ASKER, FIRST);
    scene.unreachable(ownNode(FIRST));

    assertThat(scene.notifications()).isEmpty();
  }

  @Test
  @DisplayName("RT-3: an ended subscriber is not notified")
  void anEndedSubscriberIsNotNotified() {
    scene.asks(SIBLING, FIRST);
    scene.exits(SIBLING, 1);
    scene.exits(FIRST, 1);

    assertThat(scene.notifications()).isEmpty();
  }

  @Test
  @DisplayName("RT-3: procs that end together are not notified of each other")
  void procsThatEndTogetherAreNotNotified() {
    scene.asks(FIRST, ASKER);
    scene.join(Given.request(SIBLING, 1 + scene.incarnationOf(SIBLING), ownNode(ASKER)));
    scene.asks(ASKER, SIBLING);
    scene.asks(SIBLING, ASKER);
    scene.forgetEffects();
    scene.removed(ownNode(ASKER));

    assertThat(scene.notifications())
        .containsExactly(worlds.lost(ASKER, REMOVED, Set.of(), Set.of(1L), FIRST));
  }

  @Test
  @DisplayName("RT-3: the subscribers of a client are notified once when its node is removed")
  void theEndOfAClientIsReported() {
    scene.joinDetached(CLIENT, 1);
    scene.asks(ASKER, CLIENT);
    scene.removed(ownNode(CLIENT));
    assertThat(scene.worlds.lookup(CLIENT)).isEmpty();
    Incarnation next = new Incarnation(2, 1);
    scene.join(Given.request(CLIENT, next, "elsewhere", ProcLifecycle.DETACHED));
    scene.removed(ownNode(CLIENT));

    assertThat(scene.notifications()).containsExactly(worlds.unbind(CLIENT, Set.of(), ASKER));
    assertThat(scene.worlds.lookup(CLIENT)).contains(Given.address(CLIENT, 2));
  }

  @Test
  @DisplayName("RT-3: a detached subscriber on a removed node is not notified")
  void aRemovedDetachedSubscriberIsNotNotified() {
    ProcId detached = new WorldId("tool").proc(0);
    scene.joinDetached(detached, 1);
    scene.asks(detached, FIRST);
    scene.removed(ownNode(detached));
    scene.exits(FIRST, 1);

    assertThat(scene.notifications()).isEmpty();
  }

  @Test
  @DisplayName("RT-3: a client that has moved to another node does not end with its old node")
  void aClientElsewhereDoesNotEndWithItsOldNode() {
    scene.joinDetached(CLIENT, 1);
    Incarnation next = new Incarnation(2, 1);
    scene.join(Given.request(CLIENT, next, "elsewhere", ProcLifecycle.DETACHED));
    scene.asks(ASKER, CLIENT);
    scene.removed(ownNode(CLIENT));

    assertThat(scene.notifications()).isEmpty();
    assertThat(scene.worlds.lookup(CLIENT)).contains(Given.address(CLIENT, 2));
  }
}
