package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Given.poolHost;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.LIMITS;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.protocol.system.WorldSupervisionReply;
import io.rankmesh.topology.ProcId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Worlds that stay unhealthy because of lost procs (SA-13). */
class EvictionTest {
  private static final ProcId FIRST = TRAIN.proc(0);
  private static final ProcId SECOND = TRAIN.proc(1);
  private static final Deadline EVICTION = new Deadline.Eviction(TRAIN);

  private final Scene scene = new Scene();

  @BeforeEach
  void aWorldOfTwo() {
    scene.poolHosts("p");
    scene.create(TRAIN, 2, 2);
  }

  @Test
  @DisplayName("SA-13: only the first unhealthy proc starts the eviction deadline")
  void theFirstUnhealthyProcStartsTheDeadline() {
    scene.join(TRAIN, 2);
    scene.exits(FIRST, 1);
    scene.unreachable(ownNode(SECOND));
    scene.exits(SECOND, 1);

    assertThat(scene.all(Effect.StartDeadline.class))
        .containsExactly(new Effect.StartDeadline(EVICTION, LIMITS.worldEviction()));
  }

  @Test
  @DisplayName("SA-13: when the deadline expires, each surviving proc receives one stop request")
  void survivorsAreStopped() {
    scene.join(TRAIN, 2);
    scene.exits(FIRST, 137);
    scene.evictionIsDue(TRAIN);
    scene.evictionIsDue(TRAIN);

    assertThat(scene.all(Effect.StopProc.class))
        .extracting(Effect.StopProc::proc)
        .containsExactly(SECOND);
    assertThat(scene.all(Effect.StopWorldOnHost.class))
        .containsExactly(
            new Effect.StopWorldOnHost(
                poolHost("p"), TRAIN, scene.incarnationOf(TRAIN.proc(0)), Given.GRACE_PERIOD));
  }

  @Test
  @DisplayName("SA-13: an evicted world is removed, and subscribers receive the causes")
  void nothingIsLeft() {
    scene.join(TRAIN, 2);
    scene.exits(FIRST, 137);
    scene.evictionIsDue(TRAIN);
    scene.answers(SECOND);
    scene.hostAnswers("p", Optional.of(TRAIN));

    assertThat(scene.events())
        .last()
        .hasToString("world train: evicted\n  proc train[0] exited with code 137");
    assertThat(scene.snapshots()).isEmpty();
    assertThat(scene.worlds.lookup(SECOND)).isEmpty();
    assertThat(scene.worlds.supervision(TRAIN))
        .isEqualTo(new WorldSupervisionReply.NotSupervised(TRAIN));
    assertThat(scene.deadlines()).isEmpty();
  }

  @Test
  @DisplayName("SA-13: an eviction waits no longer than the grace period for survivors")
  void theGraceEndsTheWait() {
    scene.join(TRAIN, 2);
    scene.exits(FIRST, 137);
    scene.evictionIsDue(TRAIN);
    assertThat(scene.deadlines()).containsExactly(new Deadline.StopTimeout(TRAIN));

    scene.graceIsOver(TRAIN);
    assertThat(scene.snapshots()).isEmpty();
    assertThat(scene.deadlines()).isEmpty();
  }

  @Test
  @DisplayName("SA-13: a world that only lacks procs is not evicted")
  void aShortWorldIsNotEvicted() {
    scene.create(EVAL, 4, 1);
    scene.join(TRAIN, 1);
    scene.evictionIsDue(TRAIN);
    scene.evictionIsDue(EVAL);

    assertThat(scene.all(Effect.StartDeadline.class)).isEmpty();
    assertThat(scene.snapshots()).hasSize(2);
  }

  @Test
  @DisplayName("SA-13: a world that was never LIVE is evicted when one of its procs has ended")
  void aWorldThatWasNeverLiveIsEvicted() {
    scene.exits(FIRST, 3);
    assertThat(scene.deadlines()).containsExactly(EVICTION);
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);

    scene.evictionIsDue(TRAIN);
    scene.hostAnswers("p", Optional.of(TRAIN));
    assertThat(scene.events())
        .last()
        .hasToString("world train: evicted\n  proc train[0] exited with code 3");
  }

  @Test
  @DisplayName("SA-13: an unreachable node starts the eviction deadline only when it is removed")
  void anUnreachableNodeStartsNoDeadline() {
    scene.join(TRAIN, 2);
    scene.unreachable(ownNode(FIRST));
    scene.evictionIsDue(TRAIN);
    scene.reachable(ownNode(FIRST));
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());

    scene.unreachable(ownNode(FIRST));
    assertThat(scene.deadlines()).isEmpty();
    scene.removed(ownNode(FIRST));
    assertThat(scene.deadlines()).containsExactly(EVICTION);
  }

  @Test
  @DisplayName("SA-13: a newer incarnation of the lost proc cancels the eviction")
  void aNewerIncarnationCancelsTheEviction() {
    scene.join(TRAIN, 2);
    scene.exits(FIRST, 1);
    scene.join(FIRST, scene.incarnationOf(FIRST) + 1);

    assertThat(scene.deadlines()).isEmpty();
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-13: a stop cancels the eviction, and the world ends as stopped")
  void aStopCancelsTheEviction() {
    scene.join(TRAIN, 2);
    scene.exits(FIRST, 1);
    scene.stop(TRAIN);
    assertThat(scene.deadlines()).containsExactly(new Deadline.StopTimeout(TRAIN));

    scene.evictionIsDue(TRAIN);
    scene.answers(SECOND);
    scene.hostAnswers("p", Optional.of(TRAIN));
    assertThat(scene.events()).last().isInstanceOf(WorldEvent.Stopped.class);
    assertThat(scene.all(Effect.StopProc.class)).hasSize(1);
  }

  @Test
  @DisplayName(
      "SA-13: a stop during an eviction sends no requests and waits for the end of the world")
  void aStopDuringTheEvictionWaits() {
    scene.join(TRAIN, 2);
    scene.exits(FIRST, 1);
    scene.evictionIsDue(TRAIN);
    scene.forgetEffects();
    scene.stopAndWait(1, TRAIN);
    assertThat(scene.effects()).isEmpty();

    scene.answers(SECOND);
    scene.hostAnswers("p", Optional.of(TRAIN));
    assertThat(scene.all(Effect.Reply.class))
        .extracting(reply -> reply.report().stopped())
        .containsExactly(List.of(SECOND));
  }

  @Test
  @DisplayName("SA-13: the name of an evicted world is free when its survivors have stopped")
  void theNameIsFreeAfterwards() {
    scene.join(TRAIN, 2);
    scene.exits(FIRST, 1);
    scene.evictionIsDue(TRAIN);
    assertThat(scene.create(Given.spec(TRAIN, 2, 2))).isInstanceOf(UpsertWorldReply.Refused.class);

    scene.answers(SECOND);
    scene.hostAnswers("p", Optional.of(TRAIN));
    scene.create(TRAIN, 2, 2);
    scene.join(TRAIN, 2);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName(
      "SA-13: dedicated hosts stay after an eviction and serve the next world of that name")
  void dedicatedHostsStay() {
    HostNode host = Given.dedicatedHost("d", EVAL, 0);
    scene.arrives(host);
    scene.create(EVAL, 1, 1);
    scene.exits(EVAL.proc(0), 1);
    scene.evictionIsDue(EVAL);
    assertThat(scene.all(Effect.StopHost.class)).isEmpty();
    scene.hostAnswers("d", Optional.of(EVAL));
    assertThat(scene.events()).last().isInstanceOf(WorldEvent.Evicted.class);
    assertThat(scene.snapshots()).hasSize(1);
    scene.forgetEffects();

    scene.create(EVAL, 1, 1);
    assertThat(scene.spawned()).containsExactly("d: eval[0]");
    scene.stop(EVAL);
    assertThat(scene.all(Effect.StopHost.class)).hasSize(1);
  }

  @Test
  @DisplayName("SA-13: a world with an ended proc is evicted only after its creation")
  void anAwaitingWorldIsNotEvicted() {
    scene.join(EVAL.proc(0), 5);
    scene.exits(EVAL.proc(0), 5, 1);
    assertThat(scene.deadlines()).isEmpty();

    scene.create(EVAL, 1, 1);
    assertThat(scene.deadlines()).containsExactly(new Deadline.Eviction(EVAL));
  }

  @Test
  @DisplayName("SA-18: the event for an evicted world names equal failures once")
  void equalCausesAreOne() {
    scene.create(EVAL, 100, 100);
    scene.join(EVAL, 100);
    for (int rank = 0; rank < 99; rank++) {
      scene.exits(EVAL.proc(rank), 1);
    }
    scene.evictionIsDue(EVAL);
    scene.graceIsOver(EVAL);

    WorldEvent.Evicted end = (WorldEvent.Evicted) scene.events().get(scene.events().size() - 1);
    assertThat(end.causes().lines())
        .containsExactly("proc eval[0] exited with code 1, and 98 more ranks (1-98)");
  }
}
