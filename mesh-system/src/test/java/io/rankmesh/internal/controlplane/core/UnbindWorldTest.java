package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.exitCode;
import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Given.world;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL_0;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL_1;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_B;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_0;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_1;
import static io.rankmesh.internal.controlplane.core.TwoWorlds.nodeUidOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.topology.ProcId;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Notifications to subscribers when a world ends (SA-13). */
class UnbindWorldTest {
  private final TwoWorlds worlds = new TwoWorlds();
  private final Scene scene = worlds.scene;

  @Test
  @DisplayName("SA-13: the end of a stopped world is reported once to each subscriber outside it")
  void theEndOfAStoppedWorldIsReported() {
    scene.procAsksForAddressOf(TRAIN_0, EVAL_0);
    scene.procAsksForAddressOf(TRAIN_0, EVAL_1);
    scene.procAsksForAddressOf(TRAIN_1, EVAL_1);
    scene.procAsksForAddressOf(EVAL_0, EVAL_1);
    scene.procAsksForAddressOf(EVAL_0, TRAIN_0);
    scene.requestStop(EVAL);
    scene.procExits(EVAL_0, exitCode(0));
    assertThat(scene.addressNotifications()).isEmpty();
    scene.forgetEffects();
    scene.hostConfirmsStopOf(
        HOST_B,
        EVAL,
        new ProcTermination(EVAL_1, exitCode(0).outcome(), ProcTermination.Step.STOPPED));

    assertThat(scene.addressNotifications())
        .containsExactly(
            worlds.unbindNotice(
                EVAL,
                /* endedNodes= */ Set.of(nodeUidOf(EVAL_0)),
                /* recipients= */ List.of(TRAIN_0, TRAIN_1)));
    List<Effect> effects = scene.effects();
    assertThat(effects.indexOf(scene.addressNotifications().get(0)))
        .isLessThan(effects.indexOf(scene.effects(Effect.Publish.class).get(0)));
    assertThat(scene.events()).containsExactly(new WorldEvent.Stopped(EVAL));
  }

  @Test
  @DisplayName("SA-13: the Unbind of an evicted world lists the nodes of procs that exited earlier")
  void theEndOfAnEvictedWorldIsReported() {
    scene.procExits(EVAL_0, exitCode(1));
    scene.procAsksForAddressOf(TRAIN_0, EVAL_1);
    scene.evictionDeadlineExpires(EVAL);
    scene.gracePeriodEnds(EVAL);

    assertThat(scene.addressNotifications())
        .containsExactly(
            worlds.unbindNotice(
                EVAL,
                /* endedNodes= */ Set.of(nodeUidOf(EVAL_0)),
                /* recipients= */ List.of(TRAIN_0)));
  }

  @Test
  @DisplayName(
      "SA-13: a proc that already knows that its peer has exited gets no Unbind for the peer's world")
  void unboundSubscribersAreNotNotified() {
    scene.procAsksForAddressOf(TRAIN_0, EVAL_0);
    scene.procExits(EVAL_0, exitCode(1));
    scene.forgetEffects();
    scene.evictionDeadlineExpires(EVAL);
    scene.gracePeriodEnds(EVAL);

    assertThat(scene.addressNotifications()).isEmpty();
  }

  @Test
  @DisplayName("SA-13: an ended world has neither subscribers nor subscriptions")
  void anEndedWorldHasNoSubscriptions() {
    scene.procAsksForAddressOf(TRAIN_0, EVAL_0);
    scene.procAsksForAddressOf(EVAL_0, TRAIN_0);
    scene.requestStop(EVAL);
    scene.hostsConfirmStop(EVAL);
    scene.createWorld(world(EVAL).ranks(2).perHost(2));
    scene.forgetEffects();
    scene.allRanksJoin(EVAL);
    scene.procJoinsAs(EVAL_0, scene.incarnationOf(EVAL_0) + 1);
    scene.procJoinsAs(TRAIN_0, scene.incarnationOf(TRAIN_0) + 1);

    assertThat(scene.addressNotifications()).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-13: a detached proc is unbound with its world, and its node does not affect a successor")
  void aDetachedProcIsUnboundWithItsWorld() {
    ProcId proc = EVAL.proc(2);
    scene.detachedProcJoins(proc, /* incarnation= */ 1);
    scene.requestStop(EVAL);
    scene.hostsConfirmStop(EVAL);
    assertThat(scene.worlds.lookup(proc)).isEmpty();

    scene.createWorld(world(EVAL).ranks(3).perHost(3));
    scene.procJoinsFrom(proc, "elsewhere");
    scene.nodeIsRemoved(ownNode(proc));
    assertThat(scene.worlds.lookup(proc)).contains(Given.address(proc, scene.incarnationOf(proc)));
  }
}
