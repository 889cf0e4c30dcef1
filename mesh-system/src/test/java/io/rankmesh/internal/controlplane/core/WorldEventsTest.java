package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.exit;
import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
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
  private static final ProcId FIRST = TRAIN.proc(0);
  private static final ProcId SECOND = TRAIN.proc(1);

  private final Scene scene = new Scene();

  private List<WorldEvent> eventsAfterTheGap(boolean failsOver) {
    if (failsOver) {
      scene.movesControlPlane();
    }
    scene.resubscribes();
    return List.copyOf(scene.events());
  }

  private List<WorldEvent> lossesAfterTheGap(boolean failsOver) {
    return eventsAfterTheGap(failsOver).stream()
        .filter(WorldEvent.ProcLost.class::isInstance)
        .toList();
  }

  @Test
  @DisplayName("SA-18: the events of a world are published in order, and none after its end")
  void eventsArePublishedInOrder() {
    scene.poolHosts("p");
    scene.create(TRAIN, 2, 2);
    long incarnation = scene.incarnationOf(FIRST);
    scene.join(TRAIN, 2);
    scene.exits(SECOND, 9);
    WorldProblems causes = scene.snapshot(TRAIN).causes();
    scene.stop(TRAIN);
    scene.hostAnswers("p", Optional.of(TRAIN));
    scene.answers(FIRST);
    scene.removed(ownNode(FIRST));
    scene.removed("p");
    scene.exits(FIRST, incarnation, 0);
    scene.answers(FIRST);
    scene.graceIsOver(TRAIN);

    assertThat(scene.events())
        .containsExactly(
            new WorldEvent.Created(TRAIN, scene.uid(TRAIN), Shape.of(2)),
            joined(FIRST, incarnation, Optional.of("p")),
            joined(SECOND, incarnation, Optional.of("p")),
            new WorldEvent.Live(TRAIN),
            new WorldEvent.ProcLost(SECOND, new ProcHealth.Exited(exit(9))),
            new WorldEvent.Unhealthy(TRAIN, causes),
            new WorldEvent.Stopped(TRAIN, WorldProblems.of(causes.first().orElseThrow())));
    assertThat(causes).hasToString("proc train[1] exited with code 9");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @DisplayName("SA-18: after a gap, the exits that a stop has caused are no losses")
  void aStopCausesNoLosses(boolean failsOver) {
    scene.poolHosts("p");
    scene.create(TRAIN, 3, 3);
    scene.join(TRAIN, 3);
    scene.losesSubscription();
    scene.exits(FIRST, 9);
    scene.stop(TRAIN);
    scene.exits(SECOND, 0);

    assertThat(lossesAfterTheGap(failsOver))
        .containsExactly(new WorldEvent.ProcLost(FIRST, new ProcHealth.Exited(exit(9))));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @DisplayName("SA-18: a missed loss has its cause, even if the world has recovered since")
  void aMissedLossHasItsCause(boolean failsOver) {
    scene.poolHosts("p");
    scene.create(Given.respawning(TRAIN, 2, 2));
    scene.join(TRAIN, 2);
    scene.losesSubscription();
    scene.exits(SECOND, 9);
    scene.join(TRAIN, 2);

    assertThat(lossesAfterTheGap(failsOver))
        .containsExactly(new WorldEvent.ProcLost(SECOND, new ProcHealth.Exited(exit(9))));
  }

  @Test
  @DisplayName("SA-18: a subscriber learns of a missed recovery even while the world stops")
  void aMissedRecoveryBeforeAStop() {
    scene.poolHosts("p");
    scene.create(Given.respawning(TRAIN, 2, 2));
    scene.join(TRAIN, 2);
    scene.losesSubscription();
    scene.forgetEffects();
    scene.exits(FIRST, 5);
    scene.exits(SECOND, 9);
    long successor = scene.incarnationOf(SECOND);
    scene.join(SECOND, successor);
    scene.stop(TRAIN);
    scene.exits(SECOND, 0);

    scene.resubscribes();

    assertThat(scene.events())
        .filteredOn(event -> !(event instanceof WorldEvent.Unhealthy))
        .containsExactly(
            new WorldEvent.ProcLost(FIRST, new ProcHealth.Exited(exit(5))),
            new WorldEvent.ProcLost(SECOND, new ProcHealth.Exited(exit(9))),
            joined(SECOND, successor, Optional.of("p")));
  }

  @ParameterizedTest
  @CsvSource({"0, false", "2, false", "0, true", "2, true"})
  @DisplayName("SA-18: after a gap, a loss differs from a stop's kill with the same exit code")
  void aLossAmongKills(int lost, boolean failsOver) {
    scene.poolHosts("p");
    scene.create(TRAIN, 3, 3);
    scene.join(TRAIN, 3);
    scene.losesSubscription();
    scene.exits(TRAIN.proc(lost), 137);
    scene.stop(TRAIN);
    scene.exits(SECOND, 137);
    scene.exits(TRAIN.proc(2 - lost), 137);

    assertThat(lossesAfterTheGap(failsOver))
        .containsExactly(
            new WorldEvent.ProcLost(TRAIN.proc(lost), new ProcHealth.Exited(exit(137))));
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "false, true", "true, true"})
  @DisplayName("SA-18: a missed loss is reported even if a stop has ended the rank's next proc")
  void aMissedLossOfAStoppedRank(boolean hasRejoined, boolean failsOver) {
    scene.poolHosts("p");
    scene.create(Given.respawning(TRAIN, 2, 2));
    scene.join(TRAIN, 2);
    scene.losesSubscription();
    scene.exits(SECOND, 9);
    if (hasRejoined) {
      scene.join(SECOND, scene.incarnationOf(SECOND));
    }
    scene.stop(TRAIN);
    scene.exits(SECOND, 143);

    assertThat(lossesAfterTheGap(failsOver))
        .containsExactly(new WorldEvent.ProcLost(SECOND, new ProcHealth.Exited(exit(9))));
  }

  @Test
  @DisplayName("SA-18: after a gap, an unreachable proc that a stop has ended is not reachable")
  void anUnreachableProcIsStopped() {
    scene.poolHosts("p");
    scene.create(TRAIN, 2, 2);
    scene.join(TRAIN, 2);
    scene.unreachable(ownNode(SECOND));
    scene.losesSubscription();
    scene.evictionIsDue(TRAIN);
    scene.exits(SECOND, 137);

    assertThat(eventsAfterTheGap(false)).noneMatch(WorldEvent.ProcReachable.class::isInstance);
  }

  @Test
  @DisplayName("SA-18: a proc that recovers and is stopped during a gap does not stay unreachable")
  void aRecoveredProcIsStopped() {
    scene.poolHosts("p");
    scene.create(TRAIN, 2, 2);
    scene.join(TRAIN, 2);
    scene.unreachable(ownNode(SECOND));
    scene.losesSubscription();
    scene.reachable(ownNode(SECOND));
    scene.stop(TRAIN);
    scene.exits(SECOND, 0);

    scene.resubscribes();

    assertThat(scene.cachedWorld().rank(1).isHealthy()).isTrue();
  }

  @Test
  @DisplayName("SA-18: the last state of a world does not report an unreachable proc again")
  void aProcRecoversDuringAStop() {
    scene.poolHosts("p");
    scene.create(TRAIN, 2, 2);
    scene.join(TRAIN, 2);
    scene.unreachable(ownNode(SECOND));
    scene.stop(TRAIN);
    scene.reachable(ownNode(SECOND));
    scene.resubscribes();
    scene.forgetEffects();

    scene.hostsConfirmStop(TRAIN);

    assertThat(scene.events()).singleElement().isInstanceOf(WorldEvent.Stopped.class);
  }

  @Test
  @DisplayName("SA-18: an unreachable host that is removed during a stop is a cause of the end")
  void aHostIsLostDuringAStop() {
    scene.poolHosts("p", "q");
    scene.create(TRAIN, 2, 1);
    scene.join(TRAIN, 2);
    scene.unreachable("q");
    scene.unreachable(ownNode(SECOND));
    scene.stop(TRAIN);
    scene.removed("q");
    scene.forgetEffects();

    scene.graceIsOver(TRAIN);

    assertThat(scene.events())
        .singleElement(InstanceOfAssertFactories.type(WorldEvent.Stopped.class))
        .extracting(stopped -> stopped.causes().first().orElseThrow().health())
        .isEqualTo(new ProcHealth.Expired(Optional.of("q")));
  }

  @Test
  @DisplayName("SA-18: a stop does not turn a missed restart into a failure")
  void aMissedRestartBeforeAStop() {
    scene.poolHosts("p");
    scene.create(Given.respawning(TRAIN, 2, 2));
    scene.join(TRAIN, 2);
    scene.losesSubscription();
    scene.restart(TRAIN, 1);
    scene.endAndJoin(TRAIN, 1);
    scene.stop(TRAIN);
    scene.exits(SECOND, 0);

    assertThat(lossesAfterTheGap(false))
        .containsExactly(new WorldEvent.ProcLost(SECOND, new ProcHealth.Restarting()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @DisplayName("SA-18: after a gap, only the programs that exited before a stop have completed")
  void aMissedCompletionBeforeAStop(boolean failsOver) {
    scene.poolHosts("p:1");
    Environment program = new Environment.Exec("train.py", List.of());
    scene.create(Given.worldSpec(TRAIN, Shape.of(2), 2, program, Labels.none()));
    scene.portIsFound(29500);
    scene.join(TRAIN, 2);
    scene.losesSubscription();
    scene.exits(FIRST, 0);
    scene.stop(TRAIN);
    scene.exits(SECOND, 0);

    assertThat(eventsAfterTheGap(failsOver))
        .filteredOn(WorldEvent.ProcCompleted.class::isInstance)
        .containsExactly(new WorldEvent.ProcCompleted(FIRST));
  }

  @Test
  @DisplayName("SA-18: a missed loss does not get the cause of an earlier loss of its rank")
  void aMissedLossHasNoOlderCause() {
    scene.poolHosts("p");
    scene.create(Given.respawning(TRAIN, 2, 2));
    scene.join(TRAIN, 2);
    scene.exits(FIRST, 5);
    scene.exits(SECOND, 9);
    scene.join(SECOND, scene.incarnationOf(SECOND));
    scene.losesSubscription();
    scene.forgetEffects();
    scene.exits(SECOND, 7);
    scene.join(SECOND, scene.incarnationOf(SECOND));

    assertThat(lossesAfterTheGap(false))
        .containsExactly(new WorldEvent.ProcLost(SECOND, new ProcHealth.Superseded()));
  }

  @Test
  @DisplayName("SA-18: joins before the creation are published before it")
  void earlyJoinsArePublishedFirst() {
    scene.join(FIRST, 5);
    scene.create(TRAIN, 1, 1);

    assertThat(scene.events())
        .containsExactly(
            joined(FIRST, 5),
            new WorldEvent.Created(TRAIN, scene.uid(TRAIN), Shape.of(1)),
            new WorldEvent.Live(TRAIN));
  }

  @Test
  @DisplayName("SA-18: an outage is published once when it begins and once when it ends")
  void anOutageIsPublishedOnce() {
    scene.create(TRAIN, 2, 2);
    scene.join(FIRST, 5);
    scene.join(SECOND, 5);
    scene.forgetEffects();
    scene.unreachable(ownNode(FIRST));
    scene.unreachable(ownNode(FIRST));
    scene.unreachable(ownNode(SECOND));
    scene.reachable(ownNode(SECOND));
    scene.reachable(ownNode(FIRST));
    scene.reachable(ownNode(FIRST));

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
    scene.poolHosts("p");
    scene.create(TRAIN, 2, 2);
    scene.join(TRAIN, 2);
    scene.unreachable(ownNode(FIRST));
    scene.stop(TRAIN);
    scene.forgetEffects();
    scene.reachable(ownNode(FIRST));
    scene.unreachable(ownNode(SECOND));
    scene.exits(FIRST, 143);
    scene.removed(ownNode(SECOND));
    scene.hostAnswers("p", Optional.of(TRAIN));

    assertThat(scene.events()).containsExactly(new WorldEvent.Stopped(TRAIN));
  }

  @Test
  @DisplayName("SA-18: a world that was never created is published as stopped too")
  void anAwaitingWorldIsStopped() {
    scene.join(FIRST, 5);
    scene.stop(TRAIN);
    scene.graceIsOver(TRAIN);

    assertThat(scene.events()).containsExactly(joined(FIRST, 5), new WorldEvent.Stopped(TRAIN));
  }

  @Test
  @DisplayName("SA-26: a proc that leaves the cluster during its planned stop has not failed")
  void aStoppingProcMayLeaveTheCluster() {
    scene.poolHosts("p");
    scene.create(TRAIN, 1, 1);
    scene.join(TRAIN, 1);
    scene.restart(TRAIN, 0);
    scene.forgetEffects();

    scene.unreachable(ownNode(FIRST));
    scene.removed(ownNode(FIRST));
    assertThat(scene.snapshot(TRAIN).procs()).noneMatch(proc -> proc.health().hasEnded());
    scene.exits(FIRST, 0);

    assertThat(scene.events())
        .containsExactly(
            new WorldEvent.ProcLost(FIRST, new ProcHealth.Restarting()),
            new WorldEvent.Updating(TRAIN));
  }

  @Test
  @DisplayName(
      "SA-19: a proc that was given up after a takeover is lost once, even if it joins late")
  void aLateJoinDoesNotReviveALostProc() {
    scene.poolHosts("p");
    scene.create(Given.respawning(TRAIN, 1, 1));
    scene.join(TRAIN, 1);
    long incarnation = scene.incarnationOf(FIRST);
    scene.movesControlPlane();
    scene.poolHosts("p");
    scene.takeoverTimesOut();
    scene.rejoinIsDue(TRAIN);

    scene.join(FIRST, incarnation);
    assertThat(scene.snapshot(TRAIN).procs()).isEmpty();
    scene.exits(FIRST, incarnation, 143);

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
