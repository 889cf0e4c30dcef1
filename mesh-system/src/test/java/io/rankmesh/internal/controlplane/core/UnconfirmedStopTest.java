package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Given.poolHost;
import static io.rankmesh.internal.controlplane.core.Given.world;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL_0;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_A;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_B;
import static io.rankmesh.internal.controlplane.core.Scene.PROC_TIMEOUT;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_0;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.Environment;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.WorldComparison;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.topology.ProcIncarnation;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Procs that keep running although they have no goal, because their host has missed a stop. */
class UnconfirmedStopTest {

  private final Scene scene = new Scene();
  private ProcIncarnation old;
  private Effect.StopWorldOnHost stop;

  @BeforeEach
  void oneRankAndASpareHost() {
    scene.hostsArrive(HOST_A, HOST_B);
    scene.createWorld(world(TRAIN).ranks(1).maxRestartsPerMinute(2));
    scene.allRanksJoin(TRAIN);
    old = new ProcIncarnation(TRAIN_0, scene.incarnationOf(TRAIN_0));
    stop = new Effect.StopWorldOnHost(poolHost(HOST_A), TRAIN, old.incarnation(), PROC_TIMEOUT);
  }

  @Test
  @DisplayName("SA-16: a host receives a stop whenever it reports, until it has confirmed it")
  void aStopIsRepeatedUntilItIsConfirmed() {
    scene.requestStop(TRAIN);
    assertThat(scene.hostListsProcs(HOST_A, old)).containsExactly(stop);
    scene.gracePeriodEnds(TRAIN);
    assertThat(scene.hostListsNoProcs(HOST_A)).containsExactly(stop);
    assertThat(scene.hostListsNoProcs(HOST_B)).isEmpty();

    scene.hostConfirms(stop);

    assertThat(scene.hostListsNoProcs(HOST_A)).isEmpty();
  }

  @Test
  @DisplayName("SA-26: the name of a world stays taken until its hosts have confirmed the stop")
  void theNameStaysTakenUntilTheHostConfirms() {
    worldStopsWhileHostAIsUnreachable();
    assertThat(refusalToReuseTheName()).contains("have not confirmed its stop: a");
    assertThat(scene.worlds.compare(world(TRAIN).ranks(1).maxRestartsPerMinute(2).request()))
        .isEqualTo(new WorldComparison.Stopping());

    scene.nodeBecomesReachable(HOST_A);
    assertThat(scene.effects()).containsExactly(stop);
    scene.hostConfirms(stop);
    scene.createWorld(world(TRAIN).ranks(1));

    assertThat(scene.startRequests()).containsExactly("a: train[0]");
  }

  @Test
  @DisplayName("SA-19: the next control plane keeps the name taken, and repeats the stop")
  void anUnconfirmedStopOutlastsATakeover() {
    worldStopsWhileHostAIsUnreachable();

    scene.newControlPlaneTakesOver();

    assertThat(scene.worlds.hosts().nodes())
        .as("it waits for their leases")
        .containsExactly(Given.node(HOST_A));
    assertThat(refusalToReuseTheName()).contains("have not confirmed its stop: a");
    assertThat(scene.hostListsProcs(HOST_A, old)).contains(stop);
  }

  @Test
  @DisplayName("SA-26: the next world starts when the programs of a removed host have been killed")
  void theNameIsFreeWhenTheHostIsLost() {
    worldStopsWhileHostAIsUnreachable();
    scene.nodeIsRemoved(HOST_A);
    scene.newControlPlaneTakesOver();
    scene.hostsArrive(HOST_B);

    scene.createWorld(world(TRAIN).ranks(1));
    assertThat(scene.startRequests()).isEmpty();
    scene.waitForProgramsOfLostHostEnds(TRAIN);

    assertThat(scene.startRequests()).containsExactly("b: train[0]");
  }

  @Test
  @DisplayName(
      "SA-26: if the loss of a host completes a stop, the next world waits for the old programs")
  void theNextWorldWaitsForTheProgramsOfALostHost() {
    Environment program = new Environment.Exec("train", List.of());
    scene.createWorld(world(EVAL).ranks(1).running(program));

    scene.requestStop(EVAL);
    scene.nodeIsRemoved(HOST_B);
    scene.forgetEffects();

    scene.createWorld(world(EVAL).ranks(1));
    assertThat(scene.startRequests()).isEmpty();
    scene.waitForProgramsOfLostHostEnds(EVAL);

    assertThat(scene.startRequests()).containsExactly("a: eval[0]");
  }

  @Test
  @DisplayName("SA-21: a late reply to the stop of an earlier world confirms nothing")
  void aLateReplyDoesNotConfirmALaterStop() {
    scene.requestStop(TRAIN);
    scene.procStops(TRAIN_0);
    scene.hostConfirms(stop);
    scene.createWorld(world(TRAIN).ranks(1));
    scene.requestStop(TRAIN);

    scene.hostConfirms(stop);
    assertThat(scene.snapshots()).hasSize(1);
    scene.gracePeriodEnds(TRAIN);
    scene.hostConfirms(stop);

    assertThat(refusalToReuseTheName()).contains("have not confirmed its stop: a");
  }

  @Test
  @DisplayName("SA-16: a host that stops with its world is asked again, and is not used again")
  void aDedicatedHostIsAskedAgain() {
    HostNode host = Given.dedicatedHost("dedicated", EVAL, /* hostRank= */ 0);
    scene.hostArrives(host);
    scene.createWorld(world(EVAL).ranks(1));
    scene.requestStop(EVAL);
    Effect.StopHost shutDown = scene.effects(Effect.StopHost.class).get(0);
    scene.gracePeriodEnds(EVAL);
    scene.forgetEffects();

    scene.hostArrives(host);
    assertThat(scene.effects()).contains(shutDown);
    scene.hostConfirms(shutDown);
    scene.createWorld(world(EVAL).ranks(1));

    assertThat(scene.startRequests()).containsExactly("b: eval[0]");
  }

  @Test
  @DisplayName("SA-16: a listed proc is stopped if its world is unknown or its start was replaced")
  void procsWithoutAGoalAreStopped() {
    assertThat(scene.hostListsProcs(HOST_A, old)).isEmpty();
    scene.requestMove(TRAIN_0);
    scene.procsExitAndRejoin(TRAIN_0);
    ProcIncarnation unknown = new ProcIncarnation(EVAL_0, old.incarnation());

    assertThat(
            scene.hostListsProcs(
                HOST_B, new ProcIncarnation(TRAIN_0, scene.incarnationOf(TRAIN_0))))
        .isEmpty();
    assertThat(scene.hostListsProcs(HOST_A, old, unknown))
        .containsExactly(terminate(old), terminate(unknown));
  }

  @Test
  @DisplayName("SA-16: a listed proc of an earlier world with the same name is stopped")
  void procsOfAnEarlierWorldAreStopped() {
    scene.requestStop(TRAIN);
    scene.procStops(TRAIN_0);
    scene.hostConfirmsStopOf(HOST_A, TRAIN);
    assertThat(scene.hostListsProcs(HOST_A, old)).containsExactly(terminate(old));

    scene.createWorld(world(TRAIN).ranks(1));

    assertThat(scene.hostListsProcs(HOST_A, old)).containsExactly(terminate(old));
  }

  @Test
  @DisplayName("SA-16: a listed proc is stopped if its rank has been given up")
  void aProcThatWasGivenUpIsStopped() {
    scene.createWorld(world(EVAL).ranks(1));
    scene.allRanksJoin(EVAL);
    ProcIncarnation lost = new ProcIncarnation(EVAL_0, scene.incarnationOf(EVAL_0));
    scene.nodeIsRemoved(ownNode(lost.id()));

    assertThat(scene.hostListsProcs(HOST_B, lost))
        .hasAtLeastOneElementOfType(Effect.TerminateProcs.class);
  }

  @Test
  @DisplayName("SA-26: a host that has ignored a stop has not confirmed it")
  void anIgnoredStopStaysUnconfirmed() {
    worldStopsWhileHostAIsUnreachable();

    HostStopResult ignored =
        new HostStopResult(HOST_A, List.of(), List.of(), Optional.of("an older epoch"));
    scene.worlds.hosts().stopped(stop, ignored, scene.now);

    assertThat(refusalToReuseTheName()).contains("have not confirmed its stop: a");
  }

  private void worldStopsWhileHostAIsUnreachable() {
    scene.nodeBecomesUnreachable(HOST_A);
    scene.requestStop(TRAIN);
    scene.gracePeriodEnds(TRAIN);
    assertThat(scene.snapshots()).isEmpty();
    scene.forgetEffects();
  }

  private String refusalToReuseTheName() {
    UpsertWorldReply reply =
        scene.requestWorld(world(TRAIN).ranks(1).maxRestartsPerMinute(2).request());
    assertThat(reply).isInstanceOf(UpsertWorldReply.Refused.class);
    return ((UpsertWorldReply.Refused) reply).refusal().toString();
  }

  private static Effect terminate(ProcIncarnation proc) {
    return new Effect.TerminateProcs(poolHost(HOST_A), ProcIncarnations.of(List.of(proc)).get(0));
  }
}
