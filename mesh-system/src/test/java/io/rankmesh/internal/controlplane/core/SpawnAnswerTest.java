package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.system.JoinReply;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Hosts that refuse a start request or do not answer it (SA-22). */
class SpawnAnswerTest {
  private static final Refusal STOPPING =
      new Refusal("host on p", "it is stopping", "start them on another host");

  private final Scene scene = new Scene();
  private Effect.SpawnProcs spawn;

  @BeforeEach
  void aWorldIsScheduled() {
    scene.poolHosts("p");
    scene.create(TRAIN, 2, 2);
    spawn = scene.all(Effect.SpawnProcs.class).get(0);
    scene.forgetEffects();
  }

  @Test
  @DisplayName(
      "SA-22: ranks that their host refuses to start are lost immediately, with the reason of "
          + "the host")
  void refusedRanksAreLost() {
    scene.isRefused(spawn, STOPPING);

    assertThat(scene.snapshot(TRAIN).pending())
        .hasSize(1)
        .allMatch(run -> run.count() == 2)
        .extracting(run -> run.activity())
        .containsExactly(
            "lost before it joined: it could not be started: host on p: it is stopping; start them"
                + " on another host");
    assertThat(scene.events())
        .map(event -> event.getClass().getSimpleName())
        .containsExactly("ProcLost", "ProcLost", "CausesChanged");
    assertThat(scene.deadlines()).containsExactly(new Deadline.Eviction(TRAIN));
  }

  @Test
  @DisplayName("SA-22: a refusal does not affect ranks that have joined")
  void joinedRanksAreNotLost() {
    scene.join(TRAIN, 1);
    scene.isRefused(spawn, STOPPING);

    assertThat(scene.snapshot(TRAIN).procs()).hasSize(1);
    assertThat(scene.snapshot(TRAIN).pending()).hasSize(1);
  }

  @Test
  @DisplayName("SA-22: a start request is repeated unchanged until its host answers")
  void aStartRequestIsRepeated() {
    assertThat(scene.effectsOf(worlds -> worlds.timedOut(spawn))).isEqualTo(List.of(spawn));
    assertThat(scene.effectsOf(worlds -> worlds.timedOut(spawn))).isEqualTo(List.of(spawn));
  }

  @Test
  @DisplayName("SA-22: a start request is not repeated if its procs have started, joined or ended")
  void anEffectiveRequestIsNotRepeated() {
    scene.worlds.procs().started(TRAIN.proc(0), spawn.procs().incarnation(), "p", 4711);
    scene.exits(TRAIN.proc(1), 1);

    assertThat(scene.effectsOf(worlds -> worlds.timedOut(spawn))).isEmpty();
  }

  @Test
  @DisplayName("SA-22: a start request is not repeated for a stopped world or a lost host")
  void anObsoleteRequestIsNotRepeated() {
    scene.stop(TRAIN);
    assertThat(scene.effectsOf(worlds -> worlds.timedOut(spawn))).isEmpty();
    scene.hostsConfirmStop(TRAIN);
    assertThat(scene.effectsOf(worlds -> worlds.timedOut(spawn))).isEmpty();

    scene.create(TRAIN, 2, 2);
    Effect.SpawnProcs second = scene.all(Effect.SpawnProcs.class).get(0);
    assertThat(scene.effectsOf(worlds -> worlds.timedOut(spawn)))
        .as("starts of an older life")
        .isEmpty();
    scene.removed("p");
    assertThat(scene.effectsOf(worlds -> worlds.timedOut(second))).isEmpty();
    assertThat(scene.join(TRAIN.proc(0), scene.incarnationOf(TRAIN.proc(0))))
        .as("it was given up with its host")
        .isInstanceOf(JoinReply.Refused.class);
  }

  @Test
  @DisplayName("SA-6: an unreachable host is not used until it is reachable again")
  void anUnreachableHostIsNotUsed() {
    scene.unreachable("p");
    scene.create(Scene.EVAL, 1, 1);
    assertThat(scene.spawned()).isEmpty();

    scene.forgetEffects();
    scene.reachable("p");
    assertThat(scene.spawned())
        .as("the notification may be lost, so it is repeated")
        .containsExactly("p: train[0] train[1]", "p: eval[0]");
  }

  @Test
  @DisplayName("SA-6: ranks scheduled on a lost host do not move to a spare host")
  void aLostHostIsNotReplaced() {
    scene.removed("p");
    scene.poolHosts("q");

    assertThat(scene.spawned()).isEmpty();
    assertThat(scene.snapshot(TRAIN).hosts()).isEmpty();
  }
}
