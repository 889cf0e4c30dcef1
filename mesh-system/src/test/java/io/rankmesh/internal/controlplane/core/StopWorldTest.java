package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.address;
import static io.rankmesh.internal.controlplane.core.Given.poolHost;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.PROC_TIMEOUT;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.protocol.proc.ProcStopResult;
import io.rankmesh.protocol.system.WorldSupervisionReply;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class StopWorldTest {
  private static final ProcId FIRST = TRAIN.proc(0);
  private static final ProcId SECOND = TRAIN.proc(1);

  private final Scene scene = new Scene();

  @BeforeEach
  void twoRanksOnOnePoolHost() {
    scene.poolHosts("p");
    scene.create(TRAIN, 2, 2);
  }

  @Test
  @DisplayName(
      "SA-16: each proc and each host receives one stop request, and the reply lists the worlds")
  void eachProcAndHostReceivesOneRequest() {
    scene.join(TRAIN, 2);
    scene.forgetEffects();
    long incarnation = scene.incarnationOf(FIRST);

    assertThat(scene.stop(TRAIN)).containsExactly(TRAIN);
    assertThat(scene.effects())
        .filteredOn(effect -> !(effect instanceof Effect.Publish))
        .containsExactlyInAnyOrder(
            stopProc(FIRST, incarnation),
            stopProc(SECOND, incarnation),
            new Effect.StopWorldOnHost(poolHost("p"), TRAIN, incarnation, PROC_TIMEOUT),
            new Effect.StartDeadline(
                new Deadline.StopTimeout(TRAIN), Scene.LIMITS.stopTimeout(PROC_TIMEOUT)));
  }

  @Test
  @DisplayName("SA-16: a second stop of a world sends no further requests")
  void aSecondStopSendsNoRequests() {
    scene.join(TRAIN, 2);
    scene.stop(TRAIN);
    scene.forgetEffects();

    assertThat(scene.stop(TRAIN, TRAIN)).containsExactly(TRAIN);
    assertThat(scene.effects()).isEmpty();
  }

  @Test
  @DisplayName("SA-16: a stop ignores unknown worlds and does not list them in its reply")
  void anUnknownWorldIsLeftOut() {
    scene.forgetEffects();

    assertThat(scene.stop(EVAL, WorldId.SYSTEM, WorldId.USER)).isEmpty();
    assertThat(scene.effects()).isEmpty();
    scene.join(TRAIN, 2);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-16: when all have answered, the world is removed and its grace period cancelled")
  void isForgottenWhenAllHaveAnswered() {
    scene.join(TRAIN, 2);
    scene.stop(TRAIN);
    scene.answers(FIRST);
    scene.hostAnswers("p", Optional.of(TRAIN));
    scene.answers(FIRST);
    assertThat(scene.snapshots()).hasSize(1);
    scene.forgetEffects();

    scene.answers(SECOND);
    assertThat(scene.effects())
        .containsExactly(
            new Effect.CancelDeadline(new Deadline.StopTimeout(TRAIN)),
            scene.all(Effect.Archive.class).get(0),
            scene.all(Effect.Publish.class).get(0));
    assertThat(scene.events()).containsExactly(new WorldEvent.Stopped(TRAIN));
    assertThat(scene.snapshots()).isEmpty();
    assertThat(scene.worlds.lookup(FIRST)).isEmpty();
    assertThat(scene.worlds.supervision(TRAIN))
        .isEqualTo(new WorldSupervisionReply.NotSupervised(TRAIN));
  }

  @Test
  @DisplayName("SA-16: the exit of a proc counts as its answer")
  void anExitCountsAsAnAnswer() {
    scene.join(TRAIN, 2);
    scene.stop(TRAIN);
    scene.hostAnswers("p", Optional.of(TRAIN));
    scene.exits(FIRST, 0);
    assertThat(scene.snapshots()).hasSize(1);

    scene.exits(SECOND, 143);
    assertThat(scene.snapshots()).isEmpty();
  }

  @Test
  @DisplayName("SA-21: the exit of an older incarnation does not count as an answer")
  void anOlderExitIsNoAnswer() {
    scene.join(TRAIN, 2);
    scene.stop(TRAIN);
    scene.hostAnswers("p", Optional.of(TRAIN));
    scene.answers(SECOND);
    scene.exits(FIRST, scene.incarnationOf(FIRST) - 1, 0);

    assertThat(scene.snapshots()).hasSize(1);
  }

  @Test
  @DisplayName("SA-16: the removal of a node counts as the answer of its procs and hosts")
  void aRemovedNodeCountsAsAnAnswer() {
    scene.join(TRAIN, 2);
    scene.stop(TRAIN);
    scene.removed("p");
    scene.removed(Given.ownNode(FIRST));
    assertThat(scene.snapshots()).hasSize(1);

    scene.removed(Given.ownNode(SECOND));
    assertThat(scene.snapshots()).isEmpty();
  }

  @Test
  @DisplayName("SA-16: a stop ignores lost procs")
  void lostProcsAreIgnored() {
    scene.join(TRAIN, 2);
    scene.exits(FIRST, 1);
    scene.removed(Given.ownNode(SECOND));
    scene.forgetEffects();
    scene.stop(TRAIN);
    assertThat(scene.all(Effect.StopProc.class)).isEmpty();

    scene.hostAnswers("p", Optional.of(TRAIN));
    assertThat(scene.snapshots()).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-16: unreachable procs receive a stop request, because they may be reachable again")
  void theUnreachableAreWaitedFor() {
    scene.join(TRAIN, 2);
    scene.unreachable(Given.ownNode(FIRST));
    scene.stop(TRAIN);

    assertThat(scene.all(Effect.StopProc.class)).hasSize(2);
  }

  @Test
  @DisplayName("SA-16: procs that have not joined are stopped by their host")
  void procsThatHaveNotJoinedAreLeftToTheirHost() {
    scene.stop(TRAIN);
    assertThat(scene.all(Effect.StopProc.class)).isEmpty();

    scene.hostAnswers("p", Optional.of(TRAIN));
    assertThat(scene.snapshots()).isEmpty();
  }

  @Test
  @DisplayName("SA-16: a world without procs and hosts ends immediately")
  void anEmptyWorldEndsAtOnce() {
    scene.removed("p");
    scene.create(EVAL, 1, 1);
    scene.stop(EVAL);

    assertThat(scene.snapshots()).extracting(world -> world.world()).containsExactly(TRAIN);
  }

  @Test
  @DisplayName(
      "SA-16: after the grace period, the world is removed, and late answers have no effect")
  void theGraceEndsIt() {
    scene.join(TRAIN, 2);
    scene.stop(TRAIN);
    scene.answers(FIRST);
    scene.graceIsOver(TRAIN);
    assertThat(scene.snapshots()).isEmpty();
    assertThat(scene.events()).endsWith(new WorldEvent.Stopped(TRAIN));
    scene.forgetEffects();

    scene.answers(SECOND);
    scene.hostAnswers("p", Optional.of(TRAIN));
    scene.exits(SECOND, 0);
    scene.graceIsOver(TRAIN);
    assertThat(scene.effects()).isEmpty();
    assertThat(scene.snapshots()).isEmpty();
  }

  @Test
  @DisplayName("SA-16: a cancelled grace period does not end the next world of that name")
  void aCancelledGraceDoesNotEndTheNextWorld() {
    scene.stop(TRAIN);
    scene.hostAnswers("p", Optional.of(TRAIN));
    scene.create(TRAIN, 2, 2);
    scene.graceIsOver(TRAIN);

    assertThat(scene.snapshots()).hasSize(1);
  }

  @Test
  @DisplayName(
      "SA-21: a late answer from an earlier world does not count for the next one of that name")
  void anAnswerFromAnEarlierWorldDoesNotCount() {
    scene.join(TRAIN, 2);
    long earlier = scene.incarnationOf(FIRST);
    scene.stop(TRAIN);
    scene.hostAnswers("p", Optional.of(TRAIN));
    scene.graceIsOver(TRAIN);
    scene.create(TRAIN, 1, 1);
    scene.join(TRAIN, 1);
    scene.stop(TRAIN);
    scene.hostAnswers("p", Optional.of(TRAIN));

    scene.answers(
        ProcStopResult.done(FIRST, new Incarnation(earlier, 1), List.of(), List.of(), List.of()));
    assertThat(scene.snapshots()).hasSize(1);
    scene.answers(FIRST);
    assertThat(scene.snapshots()).isEmpty();
  }

  private static Effect stopProc(ProcId proc, long incarnation) {
    return new Effect.StopProc(
        proc,
        new Incarnation(incarnation, 1),
        address(proc, incarnation),
        Optional.empty(),
        PROC_TIMEOUT);
  }
}
