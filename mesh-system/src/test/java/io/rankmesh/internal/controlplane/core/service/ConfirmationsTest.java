package io.rankmesh.internal.controlplane.core.service;

import static io.rankmesh.internal.controlplane.core.Given.exitCode;
import static io.rankmesh.internal.controlplane.core.Given.joinRequest;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_0;
import static io.rankmesh.internal.controlplane.core.service.ServiceHosts.VERSION_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.WorldCause.MoveDelayed;
import io.rankmesh.internal.controlplane.core.Scene;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.service.WaitReason;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The check that precedes each planned stop of a service's member. */
class ConfirmationsTest {
  private static final Deadline REPEAT = new Deadline.Confirmations(WorldId.SYSTEM);

  private final Scene scene = new Scene();
  private final ServiceHosts hosts = new ServiceHosts(scene);
  private Map<WorldId, Shape> services = Map.of(TRAIN, Shape.parse("part=1"));

  private void hostFallsSilent(String silent) {
    hosts.isSilent = silent::equals;
  }

  private void planOneRound() {
    scene.forgetEffects();
    scene.deadlineExpires(new Deadline.Planning(WorldId.SYSTEM));
  }

  /** Runs the only rank on a, and begins to move it to b. */
  private void requestMoveFromAToB() {
    hosts.nodesJoin(services, VERSION_1, "a");
    hosts.nodesJoin(services, VERSION_1, "b");
    scene.requestMoveTo("b", TRAIN_0);
    hosts.memberStarts = 0;
  }

  /** Goes on until both hosts have confirmed their state, so that the next round could stop a. */
  private void bothHostsConfirmAMoveFromAToB() {
    requestMoveFromAToB();
    planOneRound();
    hosts.followPlans();
  }

  private static MoveDelayed waitsFor(String node) {
    return new MoveDelayed(RankSet.range(0, 1), WaitReason.UNCONFIRMED, Optional.of(node));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  @DisplayName("SA-32: a member stops for a move only when its old and new host have answered")
  void aMoveWaitsForBothHosts(String silent) {
    requestMoveFromAToB();
    hostFallsSilent(silent);
    hosts.runUntilIdle();
    assertThat(hosts.hostOfEachRank()).isEqualTo("a");
    assertThat(hosts.delayedMoves()).containsExactly(waitsFor(silent));

    hosts.endSilence();
    assertThat(hosts.hostOfEachRank()).isEqualTo("b");
    assertThat(hosts.delayedMoves()).isEmpty();
  }

  @Test
  @DisplayName("SA-32: a new host that has crashed unnoticed stops no member")
  void aCrashedTargetStopsNoMember() {
    requestMoveFromAToB();
    hostFallsSilent("b");
    hosts.runUntilIdle();
    scene.nodeBecomesUnreachable("b");
    hosts.nodeIsRemoved("b");

    assertThat(hosts.memberStarts).isZero();
    assertThat(hosts.delayedMoves()).isEmpty();
  }

  @Test
  @DisplayName("SA-35: a replica does not stop while the host of the other one is silent")
  void aRestartWaitsForTheHostOfTheOtherReplica() {
    services = Map.of(TRAIN, Shape.parse("replica=2,shard=1"));
    hosts.nodesJoin(services, VERSION_1, "a", "b");
    hosts.memberStarts = 0;

    hostFallsSilent("b");
    scene.requestRestart(TRAIN_0);
    hosts.runUntilIdle();
    assertThat(hosts.delayedMoves()).containsExactly(waitsFor("b"));
    assertThat(hosts.memberStarts).isZero();

    hosts.endSilence();
    assertThat(hosts.memberStarts).isEqualTo(1);
  }

  @Test
  void theRequestWaitsForAWriteAndTheStopForNone() {
    requestMoveFromAToB();
    scene.forgetEffects();
    List<WorldRecord> before = scene.storedRecords();
    planOneRound();
    assertThat(scene.storedRecords()).isNotEqualTo(before);

    hosts.followPlans();
    planOneRound();
    assertThat(scene.effects(Effect.TerminateProcs.class))
        .singleElement()
        .matches(Effect.TerminateProcs::isImmediate);
  }

  @Test
  @DisplayName("SA-32: a confirmation that has grown old is asked for again")
  void anOldConfirmationDoesNotCount() {
    bothHostsConfirmAMoveFromAToB();
    scene.timePasses(Scene.LIMITS.slowWrite().multipliedBy(5));

    planOneRound();
    assertThat(scene.terminateRequests()).isEmpty();
    hosts.runUntilIdle();
    assertThat(hosts.hostOfEachRank()).isEqualTo("b");
  }

  @Test
  void aLostRequestIsRepeated() {
    requestMoveFromAToB();
    planOneRound();
    assertThat(scene.runningDeadlines()).contains(REPEAT);
    scene.forgetEffects();

    scene.timePasses(Scene.LIMITS.slowWrite().multipliedBy(5));
    scene.deadlineExpires(REPEAT);
    hosts.runUntilIdle();
    assertThat(hosts.hostOfEachRank()).isEqualTo("b");
  }

  @Test
  void theConfirmationOfACancelledMoveDoesNotCountForTheNextOne() {
    bothHostsConfirmAMoveFromAToB();
    scene.nodeBecomesUnreachable("b");
    planOneRound();
    scene.nodeBecomesReachable("b");

    scene.requestMoveTo("b", TRAIN_0);
    planOneRound();
    assertThat(scene.terminateRequests()).isEmpty();
  }

  @Test
  void aConfirmationDoesNotCountForTheNextControlPlane() {
    bothHostsConfirmAMoveFromAToB();
    long incarnation = scene.incarnationOf(TRAIN_0);
    scene.newControlPlaneTakesOver();
    scene.procJoins(joinRequest(TRAIN_0, incarnation, "a"));
    hosts.nodeDeclares("a", services);
    hosts.nodeDeclares("b", services);

    planOneRound();
    assertThat(scene.terminateRequests()).isEmpty();
    hosts.runUntilIdle();
    assertThat(hosts.hostOfEachRank()).isEqualTo("b");
  }

  @Test
  @DisplayName(
      "SA-26: a stop that was sent but not stored is no failure for the next control plane")
  void aStopThatWasNotStoredIsStillPlanned() {
    bothHostsConfirmAMoveFromAToB();
    WorldRecord beforeTheStop = scene.storedRecordOf(TRAIN);
    planOneRound();
    scene.storeRevertsTo(beforeTheStop);
    scene.newControlPlaneTakesOver();

    scene.procExits(TRAIN_0, exitCode(0));
    hosts.nodeDeclares("a", services);
    hosts.nodeDeclares("b", services);

    assertThat(scene.snapshot(TRAIN).problems().problems()).isEmpty();
    assertThat(scene.effects(Effect.SpawnProcs.class))
        .singleElement()
        .matches(spawn -> spawn.plannedRestarts().contains(0));
  }
}
