package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.TwoWorlds.ASKER;
import static io.rankmesh.internal.controlplane.core.TwoWorlds.FIRST;
import static io.rankmesh.internal.controlplane.core.TwoWorlds.SECOND;
import static io.rankmesh.internal.controlplane.core.TwoWorlds.SIBLING;
import static io.rankmesh.internal.controlplane.core.TwoWorlds.uid;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.protocol.proc.ProcStopResult;
import io.rankmesh.topology.ProcId;
import java.util.List;
import java.util.Optional;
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
    scene.asks(ASKER, FIRST);
    scene.asks(ASKER, SECOND);
    scene.asks(SIBLING, SECOND);
    scene.asks(FIRST, SECOND);
    scene.asks(FIRST, ASKER);
    scene.stop(EVAL);
    scene.exits(FIRST, 0);
    assertThat(scene.notifications()).isEmpty();
    scene.forgetEffects();
    scene.answers(
        ProcStopResult.done(SECOND, worlds.life(SECOND), List.of(), List.of(), List.of()));
    scene.hostAnswers("q", Optional.of(EVAL));

    assertThat(scene.notifications())
        .containsExactly(worlds.unbind(EVAL, Set.of(uid(FIRST)), ASKER, SIBLING));
    List<Effect> effects = scene.effects();
    assertThat(effects.indexOf(scene.notifications().get(0)))
        .isLessThan(effects.indexOf(scene.all(Effect.Publish.class).get(0)));
    assertThat(scene.events()).containsExactly(new WorldEvent.Stopped(EVAL));
  }

  @Test
  @DisplayName("SA-13: the end of an evicted world contains the processes that ended before")
  void theEndOfAnEvictedWorldIsReported() {
    scene.exits(FIRST, 1);
    scene.asks(ASKER, SECOND);
    scene.evictionIsDue(EVAL);
    scene.graceIsOver(EVAL);

    assertThat(scene.notifications())
        .containsExactly(worlds.unbind(EVAL, Set.of(uid(FIRST)), ASKER));
  }

  @Test
  @DisplayName(
      "SA-13: a subscriber whose procs were all unbound is not notified of the end of their world")
  void unboundSubscribersAreNotNotified() {
    scene.asks(ASKER, FIRST);
    scene.exits(FIRST, 1);
    scene.forgetEffects();
    scene.evictionIsDue(EVAL);
    scene.graceIsOver(EVAL);

    assertThat(scene.notifications()).isEmpty();
  }

  @Test
  @DisplayName("SA-13: an ended world has neither subscribers nor subscriptions")
  void anEndedWorldHasNoSubscriptions() {
    scene.asks(ASKER, FIRST);
    scene.asks(FIRST, ASKER);
    scene.stop(EVAL);
    scene.hostsConfirmStop(EVAL);
    scene.create(EVAL, 2, 2);
    scene.forgetEffects();
    scene.join(EVAL, 2);
    scene.join(FIRST, scene.incarnationOf(FIRST) + 1);
    scene.join(ASKER, scene.incarnationOf(ASKER) + 1);

    assertThat(scene.notifications()).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-13: a detached proc is unbound with the world of its name, and its node no longer "
          + "matters")
  void aDetachedProcIsUnboundWithItsWorld() {
    ProcId proc = EVAL.proc(2);
    scene.joinDetached(proc, 1);
    scene.stop(EVAL);
    scene.hostsConfirmStop(EVAL);
    assertThat(scene.worlds.lookup(proc)).isEmpty();

    scene.create(EVAL, 3, 3);
    scene.join(Given.request(proc, scene.incarnationOf(proc), "elsewhere"));
    scene.removed(Given.ownNode(proc));
    assertThat(scene.worlds.lookup(proc)).contains(Given.address(proc, scene.incarnationOf(proc)));
  }
}
