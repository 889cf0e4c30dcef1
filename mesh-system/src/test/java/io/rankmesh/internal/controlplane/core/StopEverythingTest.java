package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.address;
import static io.rankmesh.internal.controlplane.core.Given.dedicatedHost;
import static io.rankmesh.internal.controlplane.core.Given.poolHost;
import static io.rankmesh.internal.controlplane.core.Given.world;
import static io.rankmesh.internal.controlplane.core.Scene.CALLER;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL_0;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_A;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_B;
import static io.rankmesh.internal.controlplane.core.Scene.OTHER_CALLER;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_0;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.JoinRequest;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.StopScope;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class StopEverythingTest {
  private final Scene scene = new Scene();

  @Test
  @DisplayName("SA-17: a system without worlds and hosts ends immediately")
  void endsAtOnceWithNothing() {
    assertThat(scene.requestStopOfEverything()).isEmpty();

    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
    assertThat(scene.effects(Effect.TerminateSystem.class)).hasSize(1);
    assertThat(scene.effects(Effect.CancelDeadline.class))
        .containsExactly(new Effect.CancelDeadline(new Deadline.StopTimeout(WorldId.SYSTEM)));
  }

  @Test
  @DisplayName("SA-17: a caller that waits is answered before the system ends")
  void theWaitingCallerIsAnsweredFirst() {
    scene.requestStopAndWait(CALLER, new StopScope.Everything());

    assertThat(scene.effects(Effect.Reply.class)).hasSize(1);
    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
  }

  @Test
  @DisplayName("SA-17: each proc and each host receives one stop request, including idle hosts")
  void eachProcAndHostReceivesOneRequest() {
    scene.hostsArrive(HOST_A, HOST_B);
    scene.hostArrives(dedicatedHost("dedicated", EVAL, /* hostRank= */ 0));
    scene.createWorld(world(TRAIN).ranks(1));
    scene.createWorld(world(EVAL).ranks(1));
    scene.allRanksJoin(TRAIN);
    scene.allRanksJoin(EVAL);
    scene.forgetEffects();

    assertThat(scene.requestStopOfEverything()).containsExactly(EVAL, TRAIN);
    scene.requestStopOfEverything();
    scene.requestStop(TRAIN);
    assertThat(scene.effects(Effect.StopProc.class))
        .extracting(Effect.StopProc::proc)
        .containsExactly(EVAL_0, TRAIN_0);
    assertThat(scene.effects(Effect.StopHost.class))
        .extracting(Effect.StopHost::host)
        .containsExactlyInAnyOrder(
            poolHost(HOST_A),
            poolHost(HOST_B),
            dedicatedHost("dedicated", EVAL, /* hostRank= */ 0));
    assertThat(scene.effects(Effect.StopWorldOnHost.class)).isEmpty();
  }

  @Test
  @DisplayName("SA-17: the system ends once, after all worlds and hosts have ended")
  void theSystemEndsLast() {
    scene.hostsArrive(HOST_A, HOST_B);
    scene.createWorld(world(TRAIN).ranks(1));
    scene.allRanksJoin(TRAIN);
    scene.requestStopOfEverything();
    scene.procStops(TRAIN_0);
    scene.hostConfirmsShutdown(HOST_A);
    assertThat(scene.snapshots()).isEmpty();
    assertThat(scene.effects(Effect.TerminateSystem.class)).isEmpty();

    scene.hostConfirmsShutdown(HOST_B);
    assertThat(scene.effects(Effect.TerminateSystem.class)).hasSize(1);
    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
  }

  @Test
  @DisplayName("SA-17: the system waits for the slowest world")
  void theSystemWaitsForTheSlowestWorld() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(1));
    scene.allRanksJoin(TRAIN);
    scene.requestStopOfEverything();
    scene.hostConfirmsShutdown(HOST_A);
    assertThat(scene.effects(Effect.TerminateSystem.class)).isEmpty();

    scene.procStops(TRAIN_0);
    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
  }

  @Test
  @DisplayName(
      "SA-17: a world that is already being stopped receives no second request, but its host does")
  void aStoppingWorldReceivesNoSecondRequest() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(1));
    scene.allRanksJoin(TRAIN);
    scene.requestStopAndWait(CALLER, TRAIN);
    scene.forgetEffects();
    scene.requestStopAndWait(OTHER_CALLER, new StopScope.Everything());
    assertThat(scene.effects(Effect.StopProc.class)).isEmpty();
    assertThat(scene.effects(Effect.StopHost.class)).hasSize(1);

    scene.procStops(TRAIN_0);
    scene.hostConfirmsStopOf(HOST_A, TRAIN);
    assertThat(scene.effects(Effect.Reply.class))
        .extracting(Effect.Reply::caller)
        .containsExactly(CALLER);
    assertThat(scene.effects(Effect.TerminateSystem.class)).isEmpty();

    scene.hostConfirmsShutdown(HOST_A);
    assertThat(scene.effects(Effect.Reply.class)).hasSize(2);
    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
  }

  @Test
  @DisplayName(
      "SA-17: the system ends after the grace period, and the result lists missing answers")
  void theGraceEndsItRegardless() {
    scene.hostsArrive(HOST_A, HOST_B);
    scene.createWorld(world(TRAIN).ranks(1));
    scene.createWorld(world(EVAL).ranks(1));
    scene.allRanksJoin(TRAIN);
    scene.requestStopAndWait(CALLER, EVAL);
    scene.requestStopAndWait(OTHER_CALLER, new StopScope.Everything());
    scene.gracePeriodEnds(WorldId.SYSTEM);

    assertThat(scene.snapshots()).isEmpty();
    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
    assertThat(scene.effects(Effect.TerminateSystem.class)).hasSize(1);
    assertThat(scene.effects(Effect.Reply.class))
        .extracting(Effect.Reply::caller)
        .containsExactly(CALLER, OTHER_CALLER);
    ShutdownReport outcome = scene.effects(Effect.Reply.class).get(1).report();
    assertThat(outcome.unresponsive())
        .containsExactlyInAnyOrder("proc train[0] on node-train[0]", "host on a", "host on b");
  }

  @Test
  @DisplayName(
      "SA-17: the system ends when all hosts have ended and the grace period of the last world "
          + "expires")
  void theGraceOfTheLastWorldEndsTheSystem() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(1));
    scene.allRanksJoin(TRAIN);
    scene.requestStopOfEverything();
    scene.hostConfirmsShutdown(HOST_A);
    scene.gracePeriodEnds(TRAIN);

    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
  }

  @Test
  @DisplayName("SA-17: the system does not wait for a removed host")
  void aRemovedHostIsNotWaitedFor() {
    scene.hostsArrive(HOST_A);
    scene.requestStopOfEverything();
    scene.nodeIsRemoved(HOST_A);

    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
  }

  @Test
  @DisplayName("SA-17: detached procs in world user receive no stop request")
  void worldUserIsSpared() {
    ProcId client = WorldId.USER.proc(0);
    scene.procJoins(
        new JoinRequest(
            client,
            new Incarnation(5, 1),
            "n",
            1,
            address(client, /* incarnation= */ 5),
            Labels.none(),
            ProcLifecycle.DETACHED));
    scene.hostsArrive(HOST_A);
    scene.requestStopOfEverything();

    assertThat(scene.effects(Effect.StopProc.class)).isEmpty();
    assertThat(scene.worlds.lookup(client)).isPresent();
    scene.hostConfirmsShutdown(HOST_A);
    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
  }

  @Test
  @DisplayName("SA-17: a system that is ending refuses new worlds and procs")
  void nothingNewBegins() {
    scene.hostsArrive(HOST_A);
    scene.requestStopOfEverything();
    scene.forgetEffects();

    assertThat(scene.requestWorld(world(TRAIN).ranks(1).request()))
        .isInstanceOf(UpsertWorldReply.Refused.class);
    assertThat(scene.procJoinsAs(TRAIN_0, /* incarnation= */ 5))
        .isInstanceOf(JoinReply.Refused.class);
    assertThat(scene.effects()).isEmpty();
    assertThat(scene.snapshots()).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-17: a host that arrives while the system ends receives a stop request and is awaited")
  void aLateHostReceivesAStopRequest() {
    scene.hostsArrive(HOST_A);
    scene.requestStopOfEverything();
    scene.forgetEffects();

    scene.hostArrives(poolHost(HOST_B));
    scene.hostArrives(poolHost(HOST_B));
    assertThat(scene.effects(Effect.StopHost.class))
        .extracting(Effect.StopHost::host)
        .as("once for each report")
        .containsExactly(poolHost(HOST_B), poolHost(HOST_B));
    scene.hostConfirmsShutdown(HOST_A);
    assertThat(scene.effects(Effect.TerminateSystem.class)).isEmpty();
    scene.hostConfirmsShutdown(HOST_B);
    assertThat(scene.effects(Effect.TerminateSystem.class)).hasSize(1);
  }

  @Test
  @DisplayName("SA-17: the system waits for hosts that are members, but have not reported yet")
  void expectedHostsAreAwaited() {
    scene.hostIsUpButUnannounced("early");
    scene.requestStopOfEverything();
    scene.hostIsUpButUnannounced("late");

    for (String host : List.of("early", "late")) {
      assertThat(scene.effects(Effect.TerminateSystem.class)).isEmpty();
      scene.hostArrives(poolHost(host));
      scene.hostConfirmsShutdown(host);
    }

    assertThat(scene.effects(Effect.StopHost.class))
        .extracting(Effect.StopHost::host)
        .containsExactly(poolHost("early"), poolHost("late"));
    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
  }

  @Test
  @DisplayName("SA-17: the result lists a host that never announces itself, unless it was removed")
  void aSilentMemberIsListed() {
    scene.hostIsUpButUnannounced("removed");
    scene.hostIsUpButUnannounced("silent");
    scene.nodeIsRemoved("removed");
    scene.requestStopAndWait(CALLER, new StopScope.Everything());
    scene.gracePeriodEnds(WorldId.SYSTEM);

    assertThat(scene.effects(Effect.Reply.class).get(0).report().unresponsive())
        .containsExactly("host on silent");
  }

  @Test
  @DisplayName("SA-17: after a takeover, the system does not end before its members are known")
  void anInheritedStopWaitsForTheMembers() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(1));
    scene.hostsArrive("idle");
    scene.requestStopOfEverything();
    scene.newControlPlaneLoadsRecords();

    scene.nodeIsRemoved(HOST_A);
    scene.hostIsUpButUnannounced("idle");
    scene.clusterHasOnly("idle");
    scene.hostArrives(poolHost("idle"));
    assertThat(scene.effects(Effect.TerminateSystem.class)).isEmpty();

    scene.hostConfirmsShutdown("idle");
    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
  }

  @Test
  @DisplayName("SA-17: after a takeover, the host of a world that was already stopping stops, too")
  void anInheritedStopReachesEveryHost() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(1));
    scene.requestStop(TRAIN);
    scene.requestStopOfEverything();
    scene.newControlPlaneTakesOver();

    scene.hostArrives(poolHost(HOST_A));
    scene.hostConfirmsStopOf(HOST_A, TRAIN);
    assertThat(scene.effects(Effect.StopHost.class)).hasSize(1);
    assertThat(scene.effects(Effect.TerminateSystem.class)).isEmpty();

    scene.hostConfirmsShutdown(HOST_A);
    assertThat(scene.effects()).endsWith(new Effect.TerminateSystem());
  }
}
