package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.exitCode;
import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Given.poolHost;
import static io.rankmesh.internal.controlplane.core.Given.world;
import static io.rankmesh.internal.controlplane.core.Scene.CALLER;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL_0;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_A;
import static io.rankmesh.internal.controlplane.core.Scene.LIMITS;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_0;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.protocol.system.WorldSupervisionReply;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Worlds that stay unhealthy because of lost procs (SA-13). */
class EvictionTest {
  private static final Deadline EVICTION = new Deadline.Eviction(TRAIN);

  private final Scene scene = new Scene();

  @BeforeEach
  void aWorldOfTwo() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(2).perHost(2));
  }

  @Test
  @DisplayName("SA-13: only the first unhealthy proc starts the eviction deadline")
  void theFirstUnhealthyProcStartsTheDeadline() {
    scene.allRanksJoin(TRAIN);
    scene.procExits(TRAIN_0, exitCode(1));
    scene.nodeBecomesUnreachable(ownNode(TRAIN_1));
    scene.procExits(TRAIN_1, exitCode(1));

    assertThat(scene.effects(Effect.StartDeadline.class))
        .containsExactly(new Effect.StartDeadline(EVICTION, LIMITS.worldEviction()));
  }

  @Test
  @DisplayName("SA-13: when the deadline expires, each surviving proc receives one stop request")
  void survivorsAreStopped() {
    scene.allRanksJoin(TRAIN);
    scene.procExits(TRAIN_0, exitCode(137));
    scene.evictionDeadlineExpires(TRAIN);
    scene.evictionDeadlineExpires(TRAIN);

    assertThat(scene.effects(Effect.StopProc.class))
        .extracting(Effect.StopProc::proc)
        .containsExactly(TRAIN_1);
    assertThat(scene.effects(Effect.StopWorldOnHost.class))
        .containsExactly(
            new Effect.StopWorldOnHost(
                poolHost(HOST_A), TRAIN, scene.incarnationOf(TRAIN_0), Given.GRACE_PERIOD));
  }

  @Test
  @DisplayName("SA-13: an evicted world is removed, and subscribers receive the causes")
  void nothingIsLeft() {
    scene.allRanksJoin(TRAIN);
    scene.procExits(TRAIN_0, exitCode(137));
    scene.evictionDeadlineExpires(TRAIN);
    scene.procStops(TRAIN_1);
    scene.hostConfirmsStopOf(HOST_A, TRAIN);

    assertThat(scene.events())
        .last()
        .hasToString("world train: evicted\n  proc train[0] exited with code 137");
    assertThat(scene.snapshots()).isEmpty();
    assertThat(scene.worlds.lookup(TRAIN_1)).isEmpty();
    assertThat(scene.worlds.supervision(TRAIN))
        .isEqualTo(new WorldSupervisionReply.NotSupervised(TRAIN));
    assertThat(scene.runningDeadlines()).isEmpty();
  }

  @Test
  @DisplayName("SA-13: an eviction waits no longer than the grace period for survivors")
  void theGraceEndsTheWait() {
    scene.allRanksJoin(TRAIN);
    scene.procExits(TRAIN_0, exitCode(137));
    scene.evictionDeadlineExpires(TRAIN);
    assertThat(scene.runningDeadlines()).containsExactly(new Deadline.StopTimeout(TRAIN));

    scene.gracePeriodEnds(TRAIN);
    assertThat(scene.snapshots()).isEmpty();
    assertThat(scene.runningDeadlines()).isEmpty();
  }

  @Test
  @DisplayName("SA-13: a world that only lacks procs is not evicted")
  void aShortWorldIsNotEvicted() {
    scene.createWorld(world(EVAL).ranks(4).perHost(1));
    scene.procsJoin(TRAIN_0);
    scene.evictionDeadlineExpires(TRAIN);
    scene.evictionDeadlineExpires(EVAL);

    assertThat(scene.effects(Effect.StartDeadline.class)).isEmpty();
    assertThat(scene.snapshots()).hasSize(2);
  }

  @Test
  @DisplayName("SA-13: a world that was never LIVE is evicted when one of its procs has ended")
  void aWorldThatWasNeverLiveIsEvicted() {
    scene.procExits(TRAIN_0, exitCode(3));
    assertThat(scene.runningDeadlines()).containsExactly(EVICTION);
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);

    scene.evictionDeadlineExpires(TRAIN);
    scene.hostConfirmsStopOf(HOST_A, TRAIN);
    assertThat(scene.events())
        .last()
        .hasToString("world train: evicted\n  proc train[0] exited with code 3");
  }

  @Test
  @DisplayName("SA-13: an unreachable node starts the eviction deadline only when it is removed")
  void anUnreachableNodeStartsNoDeadline() {
    scene.allRanksJoin(TRAIN);
    scene.nodeBecomesUnreachable(ownNode(TRAIN_0));
    scene.evictionDeadlineExpires(TRAIN);
    scene.nodeBecomesReachable(ownNode(TRAIN_0));
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());

    scene.nodeBecomesUnreachable(ownNode(TRAIN_0));
    assertThat(scene.runningDeadlines()).isEmpty();
    scene.nodeIsRemoved(ownNode(TRAIN_0));
    assertThat(scene.runningDeadlines()).containsExactly(EVICTION);
  }

  @Test
  @DisplayName("SA-13: a newer incarnation of the lost proc cancels the eviction")
  void aNewerIncarnationCancelsTheEviction() {
    scene.allRanksJoin(TRAIN);
    scene.procExits(TRAIN_0, exitCode(1));
    scene.procJoinsAs(TRAIN_0, scene.incarnationOf(TRAIN_0) + 1);

    assertThat(scene.runningDeadlines()).isEmpty();
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-13: a stop cancels the eviction, and the world ends as stopped")
  void aStopCancelsTheEviction() {
    scene.allRanksJoin(TRAIN);
    scene.procExits(TRAIN_0, exitCode(1));
    scene.requestStop(TRAIN);
    assertThat(scene.runningDeadlines()).containsExactly(new Deadline.StopTimeout(TRAIN));

    scene.evictionDeadlineExpires(TRAIN);
    scene.procStops(TRAIN_1);
    scene.hostConfirmsStopOf(HOST_A, TRAIN);
    assertThat(scene.events()).last().isInstanceOf(WorldEvent.Stopped.class);
    assertThat(scene.effects(Effect.StopProc.class)).hasSize(1);
  }

  @Test
  @DisplayName(
      "SA-13: a stop during an eviction sends no requests and waits for the end of the world")
  void aStopDuringTheEvictionWaits() {
    scene.allRanksJoin(TRAIN);
    scene.procExits(TRAIN_0, exitCode(1));
    scene.evictionDeadlineExpires(TRAIN);
    scene.forgetEffects();
    scene.requestStopAndWait(CALLER, TRAIN);
    assertThat(scene.effects()).isEmpty();

    scene.procStops(TRAIN_1);
    scene.hostConfirmsStopOf(HOST_A, TRAIN);
    assertThat(scene.effects(Effect.Reply.class))
        .extracting(reply -> reply.report().stopped())
        .containsExactly(List.of(TRAIN_1));
  }

  @Test
  @DisplayName("SA-13: the name of an evicted world is free when its survivors have stopped")
  void theNameIsFreeAfterwards() {
    scene.allRanksJoin(TRAIN);
    scene.procExits(TRAIN_0, exitCode(1));
    scene.evictionDeadlineExpires(TRAIN);
    assertThat(scene.requestWorld(world(TRAIN).ranks(2).perHost(2).request()))
        .isInstanceOf(UpsertWorldReply.Refused.class);

    scene.procStops(TRAIN_1);
    scene.hostConfirmsStopOf(HOST_A, TRAIN);
    scene.createWorld(world(TRAIN).ranks(2).perHost(2));
    scene.allRanksJoin(TRAIN);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName(
      "SA-13: dedicated hosts stay after an eviction and serve the next world of that name")
  void dedicatedHostsStay() {
    HostNode host = Given.dedicatedHost("dedicated", EVAL, /* hostRank= */ 0);
    scene.hostArrives(host);
    scene.createWorld(world(EVAL).ranks(1));
    scene.procExits(EVAL_0, exitCode(1));
    scene.evictionDeadlineExpires(EVAL);
    assertThat(scene.effects(Effect.StopHost.class)).isEmpty();
    scene.hostConfirmsStopOf("dedicated", EVAL);
    assertThat(scene.events()).last().isInstanceOf(WorldEvent.Evicted.class);
    assertThat(scene.snapshots()).hasSize(1);
    scene.forgetEffects();

    scene.createWorld(world(EVAL).ranks(1));
    assertThat(scene.startRequests()).containsExactly("dedicated: eval[0]");
    scene.requestStop(EVAL);
    assertThat(scene.effects(Effect.StopHost.class)).hasSize(1);
  }

  @Test
  @DisplayName(
      "SA-13: if a proc exits before its world is created, eviction starts with the creation")
  void anAwaitingWorldIsNotEvicted() {
    scene.procJoinsAs(EVAL_0, /* incarnation= */ 5);
    scene.procExitsAs(EVAL_0, /* incarnation= */ 5, exitCode(1));
    assertThat(scene.runningDeadlines()).isEmpty();

    scene.createWorld(world(EVAL).ranks(1));
    assertThat(scene.runningDeadlines()).containsExactly(new Deadline.Eviction(EVAL));
  }

  @Test
  @DisplayName("SA-18: the event for an evicted world names equal failures once")
  void equalCausesAreOne() {
    scene.createWorld(world(EVAL).ranks(100).perHost(100));
    scene.allRanksJoin(EVAL);
    for (int rank = 0; rank < 99; rank++) {
      scene.procExits(EVAL.proc(rank), exitCode(1));
    }
    scene.evictionDeadlineExpires(EVAL);
    scene.gracePeriodEnds(EVAL);

    WorldEvent.Evicted end = (WorldEvent.Evicted) scene.events().getLast();
    assertThat(end.causes().lines())
        .containsExactly("proc eval[0] exited with code 1, and 98 more ranks (1-98)");
  }
}
