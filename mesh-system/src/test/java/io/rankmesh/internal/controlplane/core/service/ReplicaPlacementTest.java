package io.rankmesh.internal.controlplane.core.service;

import static io.rankmesh.internal.controlplane.core.Given.exitCode;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_0;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_1;
import static io.rankmesh.internal.controlplane.core.service.ServiceHosts.VERSION_1;
import static io.rankmesh.internal.controlplane.core.service.ServiceHosts.VERSION_2;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.Scene;
import io.rankmesh.internal.protocol.Change.Progress;
import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.service.MemberState;
import io.rankmesh.service.ServiceStatus;
import io.rankmesh.service.ShardHealth;
import io.rankmesh.service.WaitReason;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Where the replicas of a service run, and when they may stop. Hosts are named by letters. */
class ReplicaPlacementTest {

  private final Scene scene = new Scene();
  private final ServiceHosts hosts = new ServiceHosts(scene);
  private Shape shape = Shape.parse("replica=2,shard=3");

  private void nodesJoin(String version, String... nodes) {
    hosts.nodesJoin(Map.of(TRAIN, shape), version, nodes);
  }

  private void loadsFinishExceptOn(String... nodes) {
    hosts.isStillLoading = (node, rank) -> List.of(nodes).contains(node);
    hosts.runUntilIdle();
  }

  private void allLoadsFinish() {
    loadsFinishExceptOn();
  }

  private List<ServiceStatus.Shard> shards() {
    return scene.snapshot(TRAIN).service().orElseThrow().shards();
  }

  /**
   * Checks that each shard has as many replicas as the nodes allow, and that the nodes are even.
   */
  private void assertEvenlySpreadOverHosts(String nodes) {
    for (ServiceStatus.Shard shard : shards()) {
      assertThat(shard.replicas().stream().flatMap(replica -> replica.node().stream()))
          .as(hosts.hostOfEachRank())
          .doesNotHaveDuplicates()
          .hasSize(Math.min(shard.replicas().size(), nodes.length()));
    }
    assertThat(Stream.of(nodes.split("")).mapToLong(hosts::ranksOn).summaryStatistics())
        .as(hosts.hostOfEachRank())
        .matches(all -> all.getMax() - all.getMin() <= 1);
  }

  private void assertInDifferentZones() {
    for (ServiceStatus.Shard shard : shards()) {
      assertThat(shard.replicas())
          .as(hosts.hostOfEachRank())
          .map(replica -> replica.zone().orElseThrow())
          .doesNotHaveDuplicates();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      value = {
        "replica=2,shard=3 ab",
        "replica=2,shard=3 abc",
        "replica=2,shard=3 abcdef",
        "replica=3,x=2,y=2 ab",
        "replica=3,x=2,y=2 abcde",
        "replica=3,shard=1 abc"
      })
  @DisplayName("SA-35: the replicas of a shard start on different hosts, and ranks use all hosts")
  void startApart(String dimensions, String nodes) {
    shape = Shape.parse(dimensions);

    nodesJoin(VERSION_1, nodes.split(""));

    assertEvenlySpreadOverHosts(nodes);
    assertThat(hosts.memberStarts).isEqualTo(hosts.hostOfEachRank().length());
  }

  @ParameterizedTest
  @ValueSource(strings = {"replica=2,shard=3", "replica=2,shard=4", "replica=3,shard=2"})
  @DisplayName("SA-35: replicas stay apart while hosts join and crash")
  void stayApart(String dimensions) {
    shape = Shape.parse(dimensions);
    String nodes = "abcde";

    for (int count = 1; count <= nodes.length(); count++) {
      nodesJoin(VERSION_1, nodes.substring(count - 1, count));
      assertEvenlySpreadOverHosts(nodes.substring(0, count));
    }
    for (int lost = 1; lost < nodes.length(); lost++) {
      hosts.nodeIsRemoved(nodes.substring(lost - 1, lost));
      assertEvenlySpreadOverHosts(nodes.substring(lost));
    }
  }

  @Test
  void aSecondHostOfAnotherVersionGetsAReplicaOfEachShard() {
    nodesJoin(VERSION_1, "a");

    nodesJoin(VERSION_2, "x");

    assertEvenlySpreadOverHosts("ax");
  }

  @Test
  void aBrokenReleaseGetsNoSecondTry() {
    nodesJoin(VERSION_1, "a", "b");
    hosts.failsToLoad = (node, rank) -> node.equals("x");
    nodesJoin(VERSION_2, "x");
    hosts.memberStarts = 0;

    hosts.isBackingOff = false;
    hosts.runUntilIdle();

    assertEvenlySpreadOverHosts("ab");
    assertThat(hosts.memberStarts).isZero();
  }

  @Test
  @DisplayName("SA-35: a leaving host keeps one replica of each shard until the other one serves")
  void aLeavingHostStopsOneReplicaAtATime() {
    nodesJoin(VERSION_1, "a");
    hosts.skipsRebalanceDelay = false;
    loadsFinishExceptOn("x");
    nodesJoin(VERSION_2, "x");
    assertThat(hosts.asksToShutDown("a")).isFalse();
    assertThat(hosts.hostOfEachRank()).isEqualTo("aaaxxx");

    allLoadsFinish();
    hosts.nodeShutsDown("a");
    assertThat(hosts.hostOfEachRank()).isEqualTo("xxx");
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Degraded());
  }

  @Test
  void aRestartOfAllRanksWaitsUntilTheFirstReplicasHaveSettled() {
    nodesJoin(VERSION_1, "a", "b");
    hosts.memberStarts = 0;
    ChangeReply restart = scene.requestRestart(scene.allProcsOf(TRAIN));
    hosts.isStillLoading = (node, rank) -> rank < 3 && hosts.memberStarts > 0;
    hosts.runUntilIdle();
    hosts.haveMembersJustStarted = true;
    allLoadsFinish();
    assertThat(hosts.memberStarts).isEqualTo(3);
    assertThat(scene.remainingStepsOf(restart).toString()).contains("train[3]", "another replica");

    hosts.haveMembersJustStarted = false;
    hosts.runUntilIdle();

    assertThat(hosts.memberStarts).isEqualTo(6);
  }

  @Test
  @DisplayName(
      "SA-35: a replica that hangs is shown as failing, and does not stand in for the other")
  void aHungReplicaDoesNotCount() {
    shape = Shape.parse("replica=2,shard=1");
    nodesJoin(VERSION_1, "a", "b", "c");
    hosts.memberHangs = (node, rank) -> node.equals("b");
    hosts.runUntilIdle();

    assertThat(scene.requestDrain("a"))
        .isInstanceOf(ChangeReply.Refused.class)
        .asString()
        .contains("failing");
    assertThat(hosts.asksToShutDown("a")).isFalse();
    assertThat(hosts.hostOfEachRank()).isEqualTo("ab");
    assertThat(shards().get(0).replicas().get(1).state()).isEqualTo(MemberState.FAILING);
    assertThat(scene.subscribersCopy().toSnapshot().problems().others())
        .hasAtLeastOneElementOfType(WorldCause.MemberHangs.class);
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);

    hosts.memberHangs = (node, rank) -> false;
    hosts.runUntilIdle();
    assertThat(hosts.hostOfEachRank()).isEqualTo("cb");
  }

  @Test
  void aHungReplicaIsShownAsFailingWhileARestartStopsIt() {
    shape = Shape.parse("replica=2,shard=1");
    nodesJoin(VERSION_1, "a", "b");
    hosts.memberHangs = (node, rank) -> rank == 0;
    hosts.membersThatIgnoreStops = Set.of(TRAIN_0);
    hosts.runUntilIdle();

    scene.requestRestart(TRAIN_0);
    hosts.runUntilIdle();

    assertThat(shards().get(0).replicas().get(0).state()).isEqualTo(MemberState.FAILING);
  }

  @Test
  void replicasThatAllHangAreRestartedOneAfterTheOther() {
    shape = Shape.parse("replica=2,shard=1");
    nodesJoin(VERSION_1, "a", "b");
    hosts.memberHangs = (node, rank) -> true;
    hosts.runUntilIdle();
    hosts.memberStarts = 0;

    scene.requestRestart(TRAIN_0, TRAIN_1);
    hosts.isStillLoading = (node, rank) -> rank == 0 && hosts.memberStarts > 0;
    hosts.runUntilIdle();
    assertThat(hosts.memberStarts).isOne();

    allLoadsFinish();
    assertThat(hosts.memberStarts).isEqualTo(2);
  }

  @Test
  @DisplayName("SA-46: when all nodes stop, a service outlasts the later ones on every node")
  void servicesStopInReverseOrder() {
    WorldId store = new WorldId("store");
    Map<WorldId, Shape> services = new LinkedHashMap<>();
    services.put(store, Shape.of(2));
    services.put(TRAIN, Shape.of(2));
    hosts.nodesJoin(services, VERSION_1, "a", "b");
    hosts.membersThatIgnoreStops = Set.of(TRAIN_1);

    for (int report = 0; report < 3; report++) {
      List.of("a", "b").forEach(scene::nodeAsksToLeave);
      hosts.runUntilIdle();
    }
    assertThat(hosts.ranksOn("a") + hosts.ranksOn("b")).as("the members of the store").isEqualTo(2);

    scene.procExits(TRAIN_1, exitCode(0));
    List.of("a", "b").forEach(scene::nodeAsksToLeave);
    hosts.runUntilIdle();
    assertThat(hosts.ranksOn("a") + hosts.ranksOn("b")).isZero();
  }

  @Test
  void aReplicaOnAnUnreachableHostDoesNotCount() {
    shape = Shape.parse("replica=2,shard=1");
    nodesJoin(VERSION_1, "a", "b", "c");
    scene.nodeBecomesUnreachable("b");

    scene.requestDrain("a");
    hosts.runUntilIdle();
    assertThat(hosts.hostOfEachRank()).isEqualTo("ab");
    scene.nodeBecomesReachable("b");
    hosts.runUntilIdle();

    assertThat(hosts.hostOfEachRank()).isEqualTo("cb");
  }

  @Test
  @DisplayName("SA-35: while no member can start, a restart of all ranks spares the last replica")
  void aRestartWaitsForAFailingReplica() {
    shape = Shape.parse("replica=2,shard=1");
    nodesJoin(VERSION_1, "a", "b");
    hosts.failsToLoad = (node, rank) -> rank == 0;
    hosts.runUntilIdle();
    hosts.memberStarts = 0;

    scene.requestRestart(TRAIN_1);
    hosts.runUntilIdle();
    assertThat(hosts.memberStarts).isZero();
    hosts.failsToLoad = (node, rank) -> false;
    hosts.runUntilIdle();

    assertThat(hosts.memberStarts).isPositive();
  }

  @Test
  void aReleaseThatMendsAFailingReplicaBecomesReady() {
    shape = Shape.parse("replica=2,shard=1");
    hosts.hasPreparation = true;
    hosts.failsToLoad = (node, rank) -> node.equals("b");
    nodesJoin(VERSION_1, "a", "b");

    nodesJoin(VERSION_2, "x");

    assertThat(hosts.isReady("x", TRAIN)).isTrue();
    assertThat(scene.status(TRAIN).isUp()).isTrue();
  }

  @Test
  @DisplayName("SA-29: a host that declares the replicas as further shards gets no ranks")
  void theShardsMustMatch() {
    nodesJoin(VERSION_1, "a");

    hosts.nodesJoin(Map.of(TRAIN, Shape.parse("copy=2,shard=3")), VERSION_1, "b");

    assertThat(hosts.hostOfEachRank()).isEqualTo("aaa");
    assertThat(hosts.isReady("b", TRAIN)).isFalse();
  }

  @Test
  @DisplayName("SA-35: a single node runs one replica of each shard, and is ready without a delay")
  void aSingleNodeRunsOneReplica() {
    hosts.hasPreparation = true;
    hosts.skipsRebalanceDelay = false;

    nodesJoin(VERSION_1, "a");

    assertThat(hosts.hostOfEachRank()).isEqualTo("aaa");
    assertThat(hosts.isReady("a", TRAIN)).isTrue();
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Degraded());
    assertThat(scene.subscribersCopy().summary().problems().others())
        .containsExactly(
            new WorldCause.Unplaced(
                RankSet.range(3, 6), WaitReason.REPLICA_ON_HOST, /* isTemporary= */ false));
  }

  @Test
  void aRestartOfAllRanksSkipsThoseWithoutAPlace() {
    nodesJoin(VERSION_1, "a");
    hosts.memberStarts = 0;

    ChangeReply restart = scene.requestRestart(scene.allProcsOf(TRAIN));
    hosts.runUntilIdle();

    assertThat(scene.progressOf(restart)).isInstanceOf(Progress.Reached.class);
    assertThat(hosts.memberStarts).isEqualTo(3);
    assertThat(scene.requestRestart(TRAIN.proc(3))).isInstanceOf(ChangeReply.Refused.class);
  }

  @Test
  @DisplayName("SA-35: if a node leaves and all others have its shards, nothing is loaded")
  void noNodeTakesASecondCopy() {
    shape = Shape.parse("replica=3,shard=2");
    hosts.hasPreparation = true;
    nodesJoin(VERSION_1, "a", "b", "c");
    hosts.loadsBegun = 0;

    hosts.nodeShutsDown("c");

    assertThat(hosts.loadsBegun).isZero();
    assertThat(shards()).allMatch(shard -> shard.health() == ShardHealth.UNDER_REPLICATED);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Degraded());
  }

  @Test
  void replicasWithoutAPlaceOutlastATakeover() {
    nodesJoin(VERSION_1, "a", "b");
    hosts.nodeIsRemoved("b");

    scene.newControlPlaneTakesOver();
    scene.takeoverTimesOut();
    hosts.nodeDeclares("a", Map.of(TRAIN, shape));
    hosts.runUntilIdle();
    assertThat(scene.snapshot(TRAIN).problems().others())
        .hasAtLeastOneElementOfType(WorldCause.Unplaced.class);

    nodesJoin(VERSION_1, "c");
    assertThat(hosts.ranksOn("c")).isEqualTo(3);
  }

  @Test
  @DisplayName("SA-35: ranks that are tried again on new nodes never join their other replica")
  void aRetryKeepsReplicasApart() {
    nodesJoin(VERSION_1, "a", "b", "c");
    hosts.failsToLoad = (node, rank) -> "de".contains(node);
    nodesJoin(VERSION_1, "d");
    nodesJoin(VERSION_1, "e");
    Set<String> layouts = new HashSet<>();
    hosts.isStillLoading =
        (node, rank) -> {
          layouts.add(hosts.hostOfEachRank()); // at each report of a host
          return false;
        };

    hosts.failsToLoad = (node, rank) -> false;
    hosts.isBackingOff = false;
    hosts.runUntilIdle();

    assertThat(layouts)
        .hasSizeGreaterThan(1)
        .as("no host has both replicas of a shard, which are three ranks apart")
        .noneMatch(it -> it.length() == 6 && it.matches(".*(.)..\\1.*"));
    assertEvenlySpreadOverHosts("abcde");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1122", "1212", "1221", "112233", "123123", "121323", "11123"})
  @DisplayName("SA-39: the replicas of a shard start in different zones, in any order of the nodes")
  void startInDifferentZones(String zones) {
    shape = Shape.parse("replica=2,shard=12");
    hosts.zone = node -> Optional.of("zone" + zones.charAt(node.charAt(0) - 'a'));
    String nodes = "abcdef".substring(0, zones.length());

    nodesJoin(VERSION_1, nodes.split(""));

    assertInDifferentZones();
    assertThat(hosts.loadsBegun).isEqualTo(24);
  }

  @Test
  @DisplayName("SA-39: replicas share a zone rather than stay away, and part when they can")
  void shareAZoneOnlyWhileThereIsNoOther() {
    hosts.zone = node -> Optional.of("ab".contains(node) ? "east" : "west");
    nodesJoin(VERSION_1, "a", "b");
    assertEvenlySpreadOverHosts("ab");

    nodesJoin(VERSION_1, "c");
    assertInDifferentZones();
    assertThat(hosts.ranksOn("c")).isEqualTo(3);
  }

  @Test
  @DisplayName("SA-40: while nodes are joining, a new service starts one replica of each shard")
  void furtherReplicasWaitForTheLastNode() {
    hosts.skipsRebalanceDelay = false;
    nodesJoin(VERSION_1, "a", "b");
    nodesJoin(VERSION_1, "c");
    assertThat(hosts.memberStarts).isEqualTo(3);
    assertThat(hosts.isReady("c", TRAIN)).isFalse();

    hosts.rebalanceDelayPasses();
    assertEvenlySpreadOverHosts("abc");
    assertThat(hosts.memberStarts).isEqualTo(6);
  }
}
