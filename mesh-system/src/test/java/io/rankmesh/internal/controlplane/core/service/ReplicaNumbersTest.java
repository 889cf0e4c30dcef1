package io.rankmesh.internal.controlplane.core.service;

import static io.rankmesh.internal.controlplane.core.Given.world;
import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.Scene.refusalOf;
import static io.rankmesh.internal.controlplane.core.service.ServiceHosts.VERSION_1;
import static io.rankmesh.internal.controlplane.core.service.ServiceHosts.VERSION_2;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.controlplane.core.Scene;
import io.rankmesh.internal.protocol.Change.Progress;
import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.internal.protocol.service.PerShard;
import io.rankmesh.internal.protocol.service.ReplicaTable;
import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.service.ServiceStatus;
import io.rankmesh.service.ShardHealth;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which number of replicas applies to the two shards of a service. */
class ReplicaNumbersTest {
  private static final Map<WorldId, Shape> WITHOUT_REPLICAS = Map.of(TRAIN, Shape.parse("shard=2"));

  private final Scene scene = new Scene();
  private final ServiceHosts hosts = new ServiceHosts(scene);

  ReplicaNumbersTest() {
    hosts.hasPreparation = true;
  }

  private static Map<WorldId, Shape> withReplicas(int replicas) {
    return Map.of(TRAIN, Shape.parse("replica=%s,shard=2".formatted(replicas)));
  }

  private void start(int replicas) {
    hosts.nodesJoin(withReplicas(replicas), VERSION_1, "a", "b", "c");
  }

  /** Replaces a, b and c with x, y and z. */
  private void rollingUpdate(Map<WorldId, Shape> services, Runnable afterEachArrival) {
    for (String pair : List.of("ax", "by", "cz")) {
      hosts.nodeJoinsAndBecomesReady(services, VERSION_2, pair.substring(1));
      afterEachArrival.run();
      hosts.nodeShutsDown(pair.substring(0, 1));
    }
    hosts.rebalanceDelayPasses();
  }

  private void takeover() {
    scene.newControlPlaneTakesOver();
    hosts.allReportToNewControlPlane();
  }

  private List<ServiceStatus.Shard> shards() {
    return scene.snapshot(TRAIN).service().orElseThrow().shards();
  }

  /** Checks how many replicas each shard should have, and that it has just these. */
  private void assertReplicas(Integer... numbers) {
    hosts.runUntilIdle();
    assertThat(shards()).map(ServiceStatus.Shard::wantedReplicas).containsExactly(numbers);
    assertThat(shards()).map(shard -> shard.replicas().size()).containsExactly(numbers);
    assertThat(shards()).allMatch(shard -> shard.health() == ShardHealth.COMPLETE);
  }

  // Declarations

  @Test
  void eachShardCanDeclareItsOwnNumber() {
    hosts.declaration =
        (node, shape) ->
            new Declaration(ServiceLayout.of(shape), Optional.of(new PerShard(List.of(1L, 3L))));

    hosts.nodesJoin(WITHOUT_REPLICAS, VERSION_1, "a", "b", "c");

    assertReplicas(1, 3);
  }

  @Test
  void aNewServiceStartsWithTheLowestDeclaration() {
    scene.hostsArrive("a", "b", "c");
    hosts.nodeDeclares("a", withReplicas(3));
    hosts.nodeDeclares("b", withReplicas(2));
    hosts.nodeDeclares("c", withReplicas(3));

    assertReplicas(2, 2);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aCanaryChangesNothingEvenAfterATakeover(int replicas) {
    start(/* replicas= */ 2);

    hosts.nodesJoin(withReplicas(replicas), VERSION_2, "x");
    assertReplicas(2, 2);
    assertThat(hosts.isReady("x", TRAIN)).isTrue();

    takeover();
    assertReplicas(2, 2);
    hosts.nodeShutsDown("x");
    assertReplicas(2, 2);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aReleaseChangesTheNumberWhenAllNodesHaveIt(int replicas) {
    start(/* replicas= */ 2);

    rollingUpdate(withReplicas(replicas), () -> assertReplicas(2, 2));

    assertReplicas(replicas, replicas);
  }

  @Test
  void aNewNumberWaitsUntilNoNodeIsJoining() {
    start(/* replicas= */ 2);
    hosts.skipsRebalanceDelay = false;
    hosts.nodesJoin(withReplicas(3), VERSION_2, "x", "y", "z");
    List.of("a", "b", "c").forEach(hosts::nodeShutsDown);
    assertReplicas(2, 2);

    hosts.rebalanceDelayPasses();

    assertReplicas(3, 3);
  }

  @Test
  void aNewNumberWaitsForANodeThatMayReturn() {
    hosts.hasDisks = true;
    hosts.returnTimeout = Duration.ofMinutes(5);
    hosts.nodesJoin(withReplicas(2), VERSION_1, "a");
    hosts.nodesJoin(withReplicas(1), VERSION_2, "x");
    hosts.nodeShutsDown("a");
    assertThat(shards()).map(ServiceStatus.Shard::wantedReplicas).containsExactly(2, 2);

    hosts.returnTimeoutExpires();

    assertReplicas(1, 1);
  }

  @Test
  void aReleaseCanGiveAServiceItsFirstReplicas() {
    hosts.nodesJoin(WITHOUT_REPLICAS, VERSION_1, "a", "b", "c");

    rollingUpdate(withReplicas(2), () -> assertReplicas(1, 1));

    assertReplicas(2, 2);
  }

  // A node without withReplicas

  @Test
  void aNodeWithoutReplicasTakesEachShardBackToItsFirstOneAtOnce() {
    start(/* replicas= */ 2);
    scene.requestReplicas(TRAIN, /* replicas= */ 3, /* shards...= */ 1);
    hosts.runUntilIdle();
    hosts.skipsRebalanceDelay = false;

    hosts.nodesJoin(WITHOUT_REPLICAS, VERSION_2, "x");

    assertReplicas(1, 1);
    assertThat(shards()).map(shard -> shard.replicas().getFirst().number()).containsOnly(0);
    assertThat(shards()).noneMatch(ServiceStatus.Shard::isOverridden);
  }

  @Test
  void aReleaseWithoutReplicasTakesOverShardsThatHaveGivenUpTheirFirstOnes() {
    start(/* replicas= */ 3);
    hosts.isStillLoading = (node, rank) -> rank < 2;
    hosts.runUntilIdle();
    scene.requestReplicas(TRAIN, /* replicas= */ 2);
    assertReplicas(2, 2);
    hosts.isStillLoading = (node, rank) -> false;

    rollingUpdate(WITHOUT_REPLICAS, () -> assertReplicas(1, 1));

    assertReplicas(1, 1);
    assertThat(scene.storedRecordOf(TRAIN).replicas()).isEmpty();
    assertThat(scene.storedRecordOf(TRAIN).request().shape()).isEqualTo(Shape.parse("shard=2"));
  }

  // An operator's number

  @Test
  void anOperatorsNumberAppliesUntilItIsReset() {
    start(/* replicas= */ 2);

    scene.requestReplicas(TRAIN, /* replicas= */ 1);
    assertReplicas(1, 1);
    scene.requestReplicas(TRAIN, /* replicas= */ 3, /* shards...= */ 1);
    assertReplicas(1, 3);
    scene.requestResetOfReplicas(TRAIN, /* shards...= */ 0);
    assertReplicas(2, 3);
    assertThat(shards()).map(ServiceStatus.Shard::isOverridden).containsExactly(false, true);
    scene.requestResetOfReplicas(TRAIN);
    assertReplicas(2, 2);
  }

  @Test
  void anOperatorsNumberOutlastsAReleaseAndAResetGivesThatOfTheRelease() {
    start(/* replicas= */ 2);
    scene.requestReplicas(TRAIN, /* replicas= */ 1, /* shards...= */ 0);

    rollingUpdate(withReplicas(3), () -> assertReplicas(1, 2));
    assertReplicas(1, 3);

    scene.requestResetOfReplicas(TRAIN);
    assertReplicas(3, 3);
  }

  @Test
  void aReleaseThatDeclaresAnOperatorsNumberTakesItOver() {
    start(/* replicas= */ 2);
    scene.requestReplicas(TRAIN, /* replicas= */ 3, /* shards...= */ 0);
    scene.requestReplicas(TRAIN, /* replicas= */ 1, /* shards...= */ 1);

    rollingUpdate(withReplicas(3), () -> assertReplicas(3, 1));

    assertReplicas(3, 1);
    assertThat(shards()).map(ServiceStatus.Shard::isOverridden).containsExactly(false, true);
  }

  @Test
  void anOperatorsNumberIsStoredWhenItIsAccepted() {
    start(/* replicas= */ 2);
    ChangeReply reply = scene.requestReplicas(TRAIN, /* replicas= */ 3, /* shards...= */ 1);
    assertThat(scene.progressOf(reply)).isInstanceOf(Progress.Reached.class);

    takeover();

    assertReplicas(2, 3);
  }

  @Test
  void aTakeoverStoresTheSameReplicasAgain() {
    start(/* replicas= */ 2);
    scene.requestReplicas(TRAIN, /* replicas= */ 4, /* shards...= */ 1);
    hosts.runUntilIdle();
    ReplicaTable table =
        new ReplicaTable(
            /* ranks= */ RankSet.of(List.of(0, 1, 2, 3, 5, 7)),
            /* optional= */ RankSet.of(List.of(7)),
            /* declared= */ PerShard.all(2),
            /* requested= */ new PerShard(List.of(0L, 4L)));
    assertThat(scene.storedRecordOf(TRAIN).replicas()).contains(table);

    takeover();

    assertThat(scene.storedRecordOf(TRAIN).replicas()).contains(table);
    assertThat(scene.subscribersCopy().toSnapshot().replicas()).contains(table);
  }

  // Refusals

  @ParameterizedTest
  @ValueSource(ints = {-1, 0, 33})
  void aNumberOutOfRangeIsRefused(int replicas) {
    start(/* replicas= */ 2);

    assertThat(refusalOf(scene.requestReplicas(TRAIN, replicas))).contains("from 1 to 32");
    assertReplicas(2, 2);
  }

  @Test
  void aDeclarationAboveTheLimitRaisesIt() {
    start(/* replicas= */ 40);

    assertThat(scene.requestReplicas(TRAIN, 40)).isInstanceOf(ChangeReply.Accepted.class);
    assertThat(refusalOf(scene.requestReplicas(TRAIN, 41))).contains("from 1 to 40");
  }

  @Test
  void aShardThatDoesNotExistIsRefused() {
    start(/* replicas= */ 2);

    assertThat(refusalOf(scene.requestReplicas(TRAIN, /* replicas= */ 3, /* shards...= */ 2)))
        .contains("no shard 2", "from 0 to 1");
  }

  @Test
  void tooManyRanksAreRefused() {
    hosts.nodesJoin(Map.of(TRAIN, Shape.parse("replica=1,shard=313")), VERSION_1, "a");

    assertThat(refusalOf(scene.requestReplicas(TRAIN, /* replicas= */ 32)))
        .contains("10016 replicas", "the limit is 10000");
  }

  @Test
  void aNumberIsRefusedWhileAnyNodeDeclaresNoReplicas() {
    start(/* replicas= */ 1);
    hosts.nodesJoin(WITHOUT_REPLICAS, VERSION_2, "x");

    assertThat(refusalOf(scene.requestReplicas(TRAIN, /* replicas= */ 2))).contains("withReplicas");
    assertReplicas(1, 1);
  }

  @Test
  void aWorldThatIsNoServiceIsRefused() {
    scene.createWorld(world(EVAL).ranks(1));

    assertThat(refusalOf(scene.requestReplicas(EVAL, /* replicas= */ 2))).contains("service");
  }
}
