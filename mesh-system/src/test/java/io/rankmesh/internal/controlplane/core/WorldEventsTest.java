package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.exitCode;
import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Given.world;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_A;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_B;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_0;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WorldEventsTest {

  private final Scene scene = new Scene();

  private List<WorldEvent> eventsAfterReconnect(boolean isAfterTakeover) {
    if (isAfterTakeover) {
      scene.newControlPlaneTakesOver();
    }
    scene.subscriberReconnects();
    return List.copyOf(scene.events());
  }

  private List<WorldEvent> lossesAfterReconnect(boolean isAfterTakeover) {
    return eventsAfterReconnect(isAfterTakeover).stream()
        .filter(WorldEvent.ProcLost.class::isInstance)
        .toList();
  }

  @Test
  @DisplayName("SA-18: the events of a world are published in order, and none after its end")
  void eventsArePublishedInOrder() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(2).perHost(2));
    long incarnation = scene.incarnationOf(TRAIN_0);
    scene.allRanksJoin(TRAIN);
    scene.procExits(TRAIN_1, exitCode(9));
    WorldProblems causes = scene.snapshot(TRAIN).causes();
    scene.requestStop(TRAIN);
    scene.hostConfirmsStopOf(HOST_A, TRAIN);
    scene.procConfirmsStop(TRAIN_0);
    scene.nodeIsRemoved(ownNode(TRAIN_0));
    scene.nodeIsRemoved(HOST_A);
    scene.procExitsAs(TRAIN_0, incarnation, exitCode(0));
    scene.procConfirmsStop(TRAIN_0);
    scene.gracePeriodEnds(TRAIN);

    assertThat(scene.events())
        .containsExactly(
            new WorldEvent.Created(TRAIN, scene.uid(TRAIN), Shape.of(2)),
            joined(TRAIN_0, incarnation, Optional.of(HOST_A)),
            joined(TRAIN_1, incarnation, Optional.of(HOST_A)),
            new WorldEvent.Live(TRAIN),
            new WorldEvent.ProcLost(TRAIN_1, new ProcHealth.Exited(exitCode(9))),
            new WorldEvent.Unhealthy(TRAIN, causes),
            new WorldEvent.Stopped(TRAIN, WorldProblems.of(causes.first().orElseThrow())));
    assertThat(causes).hasToString("proc train[1] exited with code 9");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @DisplayName("SA-18: a subscriber that reconnects does not see the exits of a stop as losses")
  void aStopCausesNoLosses(boolean isAfterTakeover) {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(3).perHost(3));
    scene.allRanksJoin(TRAIN);
    scene.subscriberDisconnects();
    scene.procExits(TRAIN_0, exitCode(9));
    scene.requestStop(TRAIN);
    scene.procExits(TRAIN_1, exitCode(0));

    assertThat(lossesAfterReconnect(isAfterTakeover))
        .containsExactly(new WorldEvent.ProcLost(TRAIN_0, new ProcHealth.Exited(exitCode(9))));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @DisplayName("SA-18: a missed loss has its cause, even if the world has recovered since")
  void aMissedLossHasItsCause(boolean isAfterTakeover) {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(2).perHost(2).maxRestartsPerMinute(2));
    scene.allRanksJoin(TRAIN);
    scene.subscriberDisconnects();
    scene.procExits(TRAIN_1, exitCode(9));
    scene.allRanksJoin(TRAIN);

    assertThat(lossesAfterReconnect(isAfterTakeover))
        .containsExactly(new WorldEvent.ProcLost(TRAIN_1, new ProcHealth.Exited(exitCode(9))));
  }

  @Test
  @DisplayName("SA-18: a subscriber learns of a missed recovery even while the world stops")
  void aMissedRecoveryBeforeAStop() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(2).perHost(2).maxRestartsPerMinute(2));
    scene.allRanksJoin(TRAIN);
    scene.subscriberDisconnects();
    scene.forgetEffects();
    scene.procExits(TRAIN_0, exitCode(5));
    scene.procExits(TRAIN_1, exitCode(9));
    long successor = scene.incarnationOf(TRAIN_1);
    scene.procJoinsAs(TRAIN_1, successor);
    scene.requestStop(TRAIN);
    scene.procExits(TRAIN_1, exitCode(0));

    scene.subscriberReconnects();

    assertThat(scene.events())
        .filteredOn(event -> !(event instanceof WorldEvent.Unhealthy))
        .containsExactly(
            new WorldEvent.ProcLost(TRAIN_0, new ProcHealth.Exited(exitCode(5))),
            new WorldEvent.ProcLost(TRAIN_1, new ProcHealth.Exited(exitCode(9))),
            joined(TRAIN_1, successor, Optional.of(HOST_A)));
  }

  @ParameterizedTest
  @CsvSource({"0, false", "2, false", "0, true", "2, true"})
  @DisplayName(
      "SA-18: a subscriber that reconnects can tell a crash from a stop with the same exit code")
  void aLossAmongKills(int lost, boolean isAfterTakeover) {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(3).perHost(3));
    scene.allRanksJoin(TRAIN);
    scene.subscriberDisconnects();
    scene.procExits(TRAIN.proc(lost), exitCode(137));
    scene.requestStop(TRAIN);
    scene.procExits(TRAIN_1, exitCode(137));
    scene.procExits(TRAIN.proc(2 - lost), exitCode(137));

    assertThat(lossesAfterReconnect(isAfterTakeover))
        .containsExactly(
            new WorldEvent.ProcLost(TRAIN.proc(lost), new ProcHealth.Exited(exitCode(137))));
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "false, true", "true, true"})
  @DisplayName("SA-18: a missed loss is reported even if a stop has ended the rank's next proc")
  void aMissedLossOfAStoppedRank(boolean hasRejoined, boolean isAfterTakeover) {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(2).perHost(2).maxRestartsPerMinute(2));
    scene.allRanksJoin(TRAIN);
    scene.subscriberDisconnects();
    scene.procExits(TRAIN_1, exitCode(9));
    if (hasRejoined) {
      scene.procJoins(TRAIN_1);
    }
    scene.requestStop(TRAIN);
    scene.procExits(TRAIN_1, exitCode(143));

    assertThat(lossesAfterReconnect(isAfterTakeover))
        .containsExactly(new WorldEvent.ProcLost(TRAIN_1, new ProcHealth.Exited(exitCode(9))));
  }

  @Test
  @DisplayName("SA-18: a subscriber that reconnects does not see a killed proc as reachable again")
  void anUnreachableProcIsStopped() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(2).perHost(2));
    scene.allRanksJoin(TRAIN);
    scene.nodeBecomesUnreachable(ownNode(TRAIN_1));
    scene.subscriberDisconnects();
    scene.evictionDeadlineExpires(TRAIN);
    scene.procExits(TRAIN_1, exitCode(137));

    assertThat(eventsAfterReconnect(/* isAfterTakeover= */ false))
        .noneMatch(WorldEvent.ProcReachable.class::isInstance);
  }

  @Test
  @DisplayName(
      "SA-18: a subscriber that reconnects learns that a proc recovered before it was stopped")
  void aRecoveredProcIsStopped() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(2).perHost(2));
    scene.allRanksJoin(TRAIN);
    scene.nodeBecomesUnreachable(ownNode(TRAIN_1));
    scene.subscriberDisconnects();
    scene.nodeBecomesReachable(ownNode(TRAIN_1));
    scene.requestStop(TRAIN);
    scene.procExits(TRAIN_1, exitCode(0));

    scene.subscriberReconnects();

    assertThat(scene.subscribersCopy().rank(1).isHealthy()).isTrue();
  }

  @Test
  @DisplayName("SA-18: the last state of a world does not report an unreachable proc again")
  void aProcRecoversDuringAStop() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(2).perHost(2));
    scene.allRanksJoin(TRAIN);
    scene.nodeBecomesUnreachable(ownNode(TRAIN_1));
    scene.requestStop(TRAIN);
    scene.nodeBecomesReachable(ownNode(TRAIN_1));
    scene.subscriberReconnects();
    scene.forgetEffects();

    scene.hostsConfirmStop(TRAIN);

    assertThat(scene.events()).singleElement().isInstanceOf(WorldEvent.Stopped.class);
  }

  @Test
  @DisplayName("SA-18: an unreachable host that is removed during a stop is a cause of the end")
  void aHostIsLostDuringAStop() {
    scene.hostsArrive(HOST_A, HOST_B);
    scene.createWorld(world(TRAIN).ranks(2).perHost(1));
    scene.allRanksJoin(TRAIN);
    scene.nodeBecomesUnreachable(HOST_B);
    scene.nodeBecomesUnreachable(ownNode(TRAIN_1));
    scene.requestStop(TRAIN);
    scene.nodeIsRemoved(HOST_B);
    scene.forgetEffects();

    scene.gracePeriodEnds(TRAIN);

    assertThat(scene.events())
        .singleElement(InstanceOfAssertFactories.type(WorldEvent.Stopped.class))
        .extracting(stopped -> stopped.causes().first().orElseThrow().health())
        .isEqualTo(new ProcHealth.Expired(Optional.of(HOST_B)));
  }

  @Test
  @DisplayName("SA-18: a stop does not turn a missed restart into a failure")
  void aMissedRestartBeforeAStop() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(2).perHost(2).maxRestartsPerMinute(2));
    scene.allRanksJoin(TRAIN);
    scene.subscriberDisconnects();
    scene.requestRestart(TRAIN_1);
    scene.procsExitAndRejoin(TRAIN_1);
    scene.requestStop(TRAIN);
    scene.procExits(TRAIN_1, exitCode(0));

    assertThat(lossesAfterReconnect(/* isAfterTakeover= */ false))
        .containsExactly(new WorldEvent.ProcLost(TRAIN_1, new ProcHealth.Restarting()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @DisplayName(
      "SA-18: a subscriber that reconnects sees only exits from before a stop as completions")
  void aMissedCompletionBeforeAStop(boolean isAfterTakeover) {
    scene.hostsArrive("a:1");
    Environment program = new Environment.Exec("train.py", List.of());
    scene.createWorld(world(TRAIN).ranks(2).perHost(2).running(program));
    scene.hostFindsPort(29500);
    scene.allRanksJoin(TRAIN);
    scene.subscriberDisconnects();
    scene.procExits(TRAIN_0, exitCode(0));
    scene.requestStop(TRAIN);
    scene.procExits(TRAIN_1, exitCode(0));

    assertThat(eventsAfterReconnect(isAfterTakeover))
        .filteredOn(WorldEvent.ProcCompleted.class::isInstance)
        .containsExactly(new WorldEvent.ProcCompleted(TRAIN_0));
  }

  @Test
  @DisplayName("SA-18: a missed loss does not get the cause of an earlier loss of its rank")
  void aMissedLossHasNoOlderCause() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(2).perHost(2).maxRestartsPerMinute(2));
    scene.allRanksJoin(TRAIN);
    scene.procExits(TRAIN_0, exitCode(5));
    scene.procExits(TRAIN_1, exitCode(9));
    scene.procJoins(TRAIN_1);
    scene.subscriberDisconnects();
    scene.forgetEffects();
    scene.procExits(TRAIN_1, exitCode(7));
    scene.procJoins(TRAIN_1);

    assertThat(lossesAfterReconnect(/* isAfterTakeover= */ false))
        .containsExactly(new WorldEvent.ProcLost(TRAIN_1, new ProcHealth.Superseded()));
  }

  @Test
  @DisplayName("SA-18: joins before the creation are published before it")
  void earlyJoinsArePublishedFirst() {
    scene.procJoinsAs(TRAIN_0, /* incarnation= */ 5);
    scene.createWorld(world(TRAIN).ranks(1));

    assertThat(scene.events())
        .containsExactly(
            joined(TRAIN_0, /* incarnation= */ 5),
            new WorldEvent.Created(TRAIN, scene.uid(TRAIN), Shape.of(1)),
            new WorldEvent.Live(TRAIN));
  }

  @Test
  @DisplayName("SA-18: an outage is published once when it begins and once when it ends")
  void anOutageIsPublishedOnce() {
    scene.createWorld(world(TRAIN).ranks(2).perHost(2));
    scene.procJoinsAs(TRAIN_0, /* incarnation= */ 5);
    scene.procJoinsAs(TRAIN_1, /* incarnation= */ 5);
    scene.forgetEffects();
    scene.nodeBecomesUnreachable(ownNode(TRAIN_0));
    scene.nodeBecomesUnreachable(ownNode(TRAIN_0));
    scene.nodeBecomesUnreachable(ownNode(TRAIN_1));
    scene.nodeBecomesReachable(ownNode(TRAIN_1));
    scene.nodeBecomesReachable(ownNode(TRAIN_0));
    scene.nodeBecomesReachable(ownNode(TRAIN_0));

    assertThat(scene.events())
        .noneMatch(WorldEvent.ProcLost.class::isInstance)
        .map(Object::toString)
        .containsExactly(
            "proc train[0] is unreachable: its node does not respond",
            "world train: UNHEALTHY\n  proc train[0] is unreachable: its node does not respond",
            "proc train[1] is unreachable: its node does not respond",
            "world train: still UNHEALTHY\n  proc train[0] is unreachable: its node does not respond, and 1 more rank (1)",
            "proc train[1] is reachable again",
            "world train: still UNHEALTHY\n  proc train[0] is unreachable: its node does not respond",
            "proc train[0] is reachable again",
            "world train: LIVE");
  }

  @Test
  @DisplayName("SA-18: a world that is being stopped publishes only its end")
  void aStoppingWorldPublishesOnlyItsEnd() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(2).perHost(2));
    scene.allRanksJoin(TRAIN);
    scene.nodeBecomesUnreachable(ownNode(TRAIN_0));
    scene.requestStop(TRAIN);
    scene.forgetEffects();
    scene.nodeBecomesReachable(ownNode(TRAIN_0));
    scene.nodeBecomesUnreachable(ownNode(TRAIN_1));
    scene.procExits(TRAIN_0, exitCode(143));
    scene.nodeIsRemoved(ownNode(TRAIN_1));
    scene.procExits(TRAIN_1, exitCode(143));
    scene.hostConfirmsStopOf(HOST_A, TRAIN);

    assertThat(scene.events()).containsExactly(new WorldEvent.Stopped(TRAIN));
  }

  @Test
  @DisplayName("SA-18: a world that was never created is published as stopped too")
  void anAwaitingWorldIsStopped() {
    scene.procJoinsAs(TRAIN_0, /* incarnation= */ 5);
    scene.requestStop(TRAIN);
    scene.gracePeriodEnds(TRAIN);

    assertThat(scene.events())
        .containsExactly(joined(TRAIN_0, /* incarnation= */ 5), new WorldEvent.Stopped(TRAIN));
  }

  @Test
  @DisplayName("SA-26: a proc that leaves the cluster during its planned stop has not failed")
  void aStoppingProcMayLeaveTheCluster() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(1));
    scene.allRanksJoin(TRAIN);
    scene.requestRestart(TRAIN_0);
    scene.forgetEffects();

    scene.nodeBecomesUnreachable(ownNode(TRAIN_0));
    scene.nodeIsRemoved(ownNode(TRAIN_0));
    assertThat(scene.snapshot(TRAIN).procs()).noneMatch(proc -> proc.health().hasEnded());
    scene.procExits(TRAIN_0, exitCode(0));

    assertThat(scene.events())
        .containsExactly(
            new WorldEvent.ProcLost(TRAIN_0, new ProcHealth.Restarting()),
            new WorldEvent.Updating(TRAIN));
  }

  @Test
  @DisplayName(
      "SA-19: a proc that was given up after a takeover is lost once, even if it joins late")
  void aLateJoinDoesNotReviveALostProc() {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(1).maxRestartsPerMinute(2));
    scene.allRanksJoin(TRAIN);
    long incarnation = scene.incarnationOf(TRAIN_0);
    scene.newControlPlaneTakesOver();
    scene.hostsArrive(HOST_A);
    scene.takeoverTimesOut();
    scene.rejoinDeadlineExpires(TRAIN);

    scene.procJoinsAs(TRAIN_0, incarnation);
    assertThat(scene.snapshot(TRAIN).procs()).isEmpty();
    scene.procExitsAs(TRAIN_0, incarnation, exitCode(143));

    assertThat(scene.events())
        .noneMatch(WorldEvent.ProcJoined.class::isInstance)
        .filteredOn(WorldEvent.ProcLost.class::isInstance)
        .hasSize(1);
  }

  private static WorldEvent.ProcJoined joined(ProcId proc, long incarnation) {
    return joined(proc, incarnation, Optional.empty());
  }

  private static WorldEvent.ProcJoined joined(
      ProcId proc, long incarnation, Optional<String> host) {
    return new WorldEvent.ProcJoined(
        proc,
        new Incarnation(incarnation, 1),
        ownNode(proc),
        100 + proc.rank().value(),
        Given.address(proc, incarnation),
        host);
  }
}
