package io.rankmesh.internal.controlplane.core.service;

import static io.rankmesh.internal.controlplane.core.Given.world;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.service.ServiceHosts.VERSION_1;
import static io.rankmesh.internal.controlplane.core.service.ServiceHosts.VERSION_2;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.DurableCommits;
import io.rankmesh.internal.controlplane.core.Scene;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.service.ServiceStatus;
import io.rankmesh.service.ShardHealth;
import io.rankmesh.service.WaitReason;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Nodes that keep their shards on disk, and come back. Six nodes in three zones run six shards with
 * two replicas, and each has room for three ranks. A node returns with a new address: {@code A} has
 * the disk and the zone of {@code a}.
 */
class ReturningNodesTest {
  private static final List<String> NODES = List.of("a", "b", "c", "d", "e", "f");
  private static final Map<WorldId, Shape> INDEX = Map.of(TRAIN, Shape.parse("replica=2,shard=6"));
  private static final Duration RETURN_TIMEOUT = Duration.ofMinutes(5);

  private final Scene scene = new Scene();
  private final ServiceHosts hosts = emptyHosts(scene);

  /** The node of each rank after the first start. */
  private String firstHostOfEachRank = "";

  private static ServiceHosts emptyHosts(Scene scene) {
    ServiceHosts hosts = new ServiceHosts(scene);
    hosts.hasPreparation = true;
    hosts.hasDisks = true;
    hosts.returnTimeout = RETURN_TIMEOUT;
    hosts.diskOf = node -> node.toLowerCase(Locale.ROOT);
    return hosts;
  }

  ReturningNodesTest() {
    hosts.zone = node -> Optional.of("zone" + hosts.diskOf.apply(node).charAt(0) % 3);
    hosts.rankBytes = (node, service) -> 2;
    hosts.capacityBytes = node -> 6;
  }

  @BeforeEach
  void start() {
    hosts.nodesJoin(INDEX, VERSION_1, NODES.toArray(String[]::new));
    firstHostOfEachRank = hosts.hostOfEachRank();
    hosts.loadsBegun = 0;
    hosts.coldLoads = 0;
  }

  private static int shardOf(int rank) {
    return rank % 6;
  }

  /** Returns the new address of a node that comes back with its disk. */
  private static String returned(String node) {
    return node.toUpperCase(Locale.ROOT);
  }

  private void crash(String node) {
    scene.nodeBecomesUnreachable(node);
    hosts.nodeIsRemoved(node);
  }

  /** Returns a node that has the other replica of one of this node's shards. */
  private String nodeWithOtherReplicaOf(String node) {
    return String.valueOf(firstHostOfEachRank.charAt((firstHostOfEachRank.indexOf(node) + 6) % 12));
  }

  private ServiceStatus status() {
    return scene.snapshots().get(0).service().orElseThrow();
  }

  private long waitingReplicas() {
    return status().shards().stream()
        .flatMap(shard -> shard.replicas().stream())
        .filter(replica -> replica.waitsFor().equals(Optional.of(WaitReason.NODE_ABSENT)))
        .count();
  }

  private void assertCompleteWithColdLoads(int coldLoads) {
    assertThat(status().health()).isEqualTo(ShardHealth.COMPLETE);
    assertThat(hosts.coldLoads)
        .as("cold loads for %s", hosts.hostOfEachRank())
        .isEqualTo(coldLoads);
  }

  private void assertAllAreBackWithColdLoads(int coldLoads) {
    assertCompleteWithColdLoads(coldLoads);
    assertThat(hosts.hostOfEachRank()).isEqualToIgnoringCase(firstHostOfEachRank);
  }

  // The wait

  @ParameterizedTest
  @ValueSource(strings = {"1", "2"})
  @DisplayName("SA-44: in an update in place, each node leaves at once, and gets its ranks back")
  void anUpdateInPlace(String version) {
    for (String node : NODES) {
      hosts.nodeShutsDown(node);
      assertThat(waitingReplicas()).isEqualTo(2);
      hosts.nodeJoinsAndBecomesReady(INDEX, version, returned(node));
      assertThat(status().health()).isEqualTo(ShardHealth.COMPLETE);
    }
    hosts.rebalanceDelayPasses();

    assertAllAreBackWithColdLoads(0);
    assertThat(hosts.loadsBegun).isEqualTo(12);
    assertThat(hosts.returnDeadlines()).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-44: the replicas of a crashed node stay unplaced until it returns with their files")
  void aCrashedNodeReturns() {
    crash("c");

    assertThat(scene.snapshots().get(0).status()).isInstanceOf(WorldStatus.Degraded.class);
    assertThat(scene.snapshots().get(0).problems().others())
        .singleElement()
        .isInstanceOfSatisfying(
            WorldCause.Unplaced.class,
            cause -> assertThat(cause.isTemporary()).as("or requests would wait").isFalse());
    assertThat(hosts.returnDeadlines()).containsExactly(RETURN_TIMEOUT);
    hosts.nodesJoin(INDEX, VERSION_1, returned("c"));
    assertAllAreBackWithColdLoads(0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "2"})
  void aNodeThatReturnsBeforeItsCrashIsCertainIsKeptFreeAndUnready(String version) {
    scene.nodeBecomesUnreachable("c");
    hosts.nodesJoin(INDEX, version, returned("c"));
    assertThat(hosts.isReady(returned("c"), TRAIN)).isFalse();
    assertThat(hosts.loadsBegun).isZero();

    hosts.nodeIsRemoved("c");

    assertThat(hosts.isReady(returned("c"), TRAIN)).isTrue();
    assertAllAreBackWithColdLoads(0);
  }

  @Test
  @DisplayName("SA-44: a node that returns with an empty disk loads its ranks at once")
  void aNodeReturnsWithAnEmptyDisk() {
    hosts.nodeShutsDown("c");
    hosts.shardsOnDisk("c").clear();

    hosts.nodesJoin(INDEX, VERSION_1, returned("c"));

    assertAllAreBackWithColdLoads(2);
  }

  @Test
  void aNodeThatHasLostOneShardLoadsThatToo() {
    hosts.nodeShutsDown("c");
    hosts.shardsOnDisk("c").remove(shardOf(firstHostOfEachRank.indexOf("c")));

    hosts.nodesJoin(INDEX, VERSION_1, returned("c"));

    assertAllAreBackWithColdLoads(1);
  }

  @Test
  void eachOfTwoAbsentNodesGetsItsOwnRanks() {
    String other =
        NODES.stream()
            .filter(node -> Collections.disjoint(hosts.shardsOnDisk(node), hosts.shardsOnDisk("a")))
            .findFirst()
            .orElseThrow();
    hosts.nodeShutsDown("a");
    hosts.nodeShutsDown(other);

    hosts.nodesJoin(INDEX, VERSION_1, returned(other));
    assertThat(waitingReplicas()).isEqualTo(2);
    hosts.nodesJoin(INDEX, VERSION_1, returned("a"));

    assertAllAreBackWithColdLoads(0);
  }

  @Test
  void twoCrashedNodesWithACommonShardReturnBeforeTheirCrashesAreCertain() {
    Scene other = new Scene();
    ServiceHosts four = emptyHosts(other);
    Map<WorldId, Shape> index = Map.of(TRAIN, Shape.parse("replica=2,shard=5"));
    four.nodesJoin(index, VERSION_1, "a", "b", "c", "d");
    four.coldLoads = 0;
    List.of("b", "c").forEach(other::nodeBecomesUnreachable);
    four.nodesJoin(index, VERSION_1, returned("b"), returned("c"));

    List.of("b", "c").forEach(four::nodeIsRemoved);

    assertThat(four.hostOfEachRank()).hasSize(10);
    assertThat(four.coldLoads).isZero();
  }

  @Test
  void aCrashedNodeThatReturnsDoesNotEndTheWaitForAnother() {
    hosts.nodeShutsDown("a");
    scene.nodeBecomesUnreachable("e");

    hosts.nodesJoin(INDEX, VERSION_1, returned("e"));
    hosts.nodeIsRemoved("e");

    assertThat(waitingReplicas()).isEqualTo(2);
    hosts.nodesJoin(INDEX, VERSION_1, returned("a"));
    assertAllAreBackWithColdLoads(0);
  }

  @Test
  void aNodeThatReturnsLateDoesNotEndTheWaitForAnother() {
    hosts.nodeShutsDown("a");
    hosts.returnTimeoutExpires();
    hosts.coldLoads = 0;
    hosts.nodeShutsDown("e");

    hosts.nodesJoin(INDEX, VERSION_1, returned("a"));
    hosts.nodesJoin(INDEX, VERSION_1, returned("e"));

    assertCompleteWithColdLoads(0);
  }

  @ParameterizedTest
  @CsvSource({"a, d", "d, a", "b, c", "c, b", "a, b", "b, a"})
  void ofTwoAbsentNodesWithCommonShardsNeitherLoadsFromScratch(String first, String second) {
    ServiceHosts four = emptyHosts(new Scene());
    Map<WorldId, Shape> index = Map.of(TRAIN, Shape.parse("replica=3,shard=2"));
    four.nodesJoin(index, VERSION_1, "a", "b", "c", "d");
    four.coldLoads = 0;
    four.nodeShutsDown(first);
    four.nodeShutsDown(second);

    four.nodesJoin(index, VERSION_1, returned(second));
    four.nodesJoin(index, VERSION_1, returned(first));

    assertThat(four.hostOfEachRank()).hasSize(6);
    assertThat(four.coldLoads).isZero();
  }

  @Test
  void aReplicaThatHasLoadedElsewhereIsNoLongerPartOfItsAbsence() {
    Scene other = new Scene();
    ServiceHosts three = emptyHosts(other);
    three.nodesJoin(Map.of(TRAIN, Shape.parse("replica=2,shard=3")), "1", "a", "b", "c");
    three.nodeShutsDown("a");

    other.nodeBecomesUnreachable("b");
    three.runUntilIdle();

    assertThat(
            ServiceWorkload.allIn(other.worlds.hosts().state()).get(0).workload().storedAbsences())
        .singleElement()
        .matches(absence -> absence.ranks().size() == 1);
  }

  @Test
  void aSpareNodeDoesNotEndTheWait() {
    hosts.nodesJoin(INDEX, VERSION_1, "g", "h", "i", "j", "k", "l", "m");
    String busy = hosts.hostOfEachRank().substring(0, 1);

    hosts.nodeShutsDown(busy);

    assertThat(waitingReplicas()).isOne();
  }

  @Test
  @DisplayName(
      "SA-44: when the return timeout expires, the replicas of an absent node load elsewhere")
  void theTimeIsUp() {
    hosts.nodeShutsDown("c");
    assertThat(hosts.loadsBegun).isZero();

    hosts.returnTimeoutExpires();

    assertCompleteWithColdLoads(2);
    assertThat(hosts.warnings).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"120, 180", "400, 0", "-3600, 300"})
  @DisplayName("SA-44: the next control plane waits for the rest of the time, and never for longer")
  void theWaitOutlivesItsControlPlane(int secondsByTheWallClock, int secondsLeft) {
    hosts.nodeShutsDown("c");
    scene.now = scene.now.plusSeconds(secondsByTheWallClock);

    scene.newControlPlaneTakesOver();
    hosts.allReportToNewControlPlane();

    assertThat(waitingReplicas()).isEqualTo(2);
    assertThat(hosts.returnDeadlines()).containsExactly(Duration.ofSeconds(secondsLeft));
    hosts.returnTimeoutExpires();
    assertCompleteWithColdLoads(2);
  }

  @Test
  @DisplayName("SA-44: the return timeout begins before the absence is stored")
  void aSlowWriteDoesNotDelayTheStartOfTheWait() {
    List<Effect> carriedOut = new ArrayList<>();
    DurableCommits commits =
        new DurableCommits(scene.worlds, records -> {}, carriedOut::addAll, event -> {});
    scene.nodeIsRemoved("c");

    scene.worlds.deadlineExpired(new Effect.Deadline.Planning(WorldId.SYSTEM), scene.now);
    commits.submit(() -> {}, scene.now);

    assertThat(carriedOut)
        .singleElement()
        .isInstanceOfSatisfying(
            Effect.StartDeadline.class,
            start -> assertThat(start.after()).isEqualTo(RETURN_TIMEOUT));
  }

  @Test
  @DisplayName("SA-44: a return timeout that expires during an overdue write does not begin again")
  void aSlowWriteDoesNotProlongTheWait() {
    hosts.nodeShutsDown("c");
    DurableCommits commits =
        new DurableCommits(scene.worlds, records -> {}, effects -> {}, event -> {});
    scene.worlds.upsert(world(Scene.EVAL).ranks(1).request(), scene.now);
    commits.submit(() -> {}, scene.now);
    commits.overdue();
    assertThat(commits.isOverdue()).isTrue();

    hosts.returnDeadlines.forEach(
        (deadline, after) -> commits.expired(new Effect.StartDeadline(deadline, after), scene.now));

    assertThat(ServiceWorkload.allIn(scene.worlds.hosts().state()))
        .singleElement()
        .satisfies(service -> assertThat(service.workload().storedAbsences()).isEmpty());
  }

  @Test
  void theRanksOfTheControlPlanesOwnNodeWaitToo() {
    scene.newControlPlaneTakesOver();
    hosts.nodeIsRemoved("c");
    hosts.allReportToNewControlPlane();

    assertThat(waitingReplicas()).isEqualTo(2);
  }

  @Test
  @DisplayName("SA-44: a replica stops waiting as soon as the other one falls silent")
  void aSecondCrashDuringTheWait() {
    crash("a");

    scene.nodeBecomesUnreachable(nodeWithOtherReplicaOf("a"));
    hosts.runUntilIdle();

    assertThat(hosts.coldLoads).isPositive();
    hosts.nodeIsRemoved(nodeWithOtherReplicaOf("a"));
    assertThat(status().health()).isEqualTo(ShardHealth.UNDER_REPLICATED);
  }

  @Test
  @DisplayName("SA-44: a node with the last replica of a shard serves until another replica does")
  void aSecondNodeLeavesDuringTheWait() {
    hosts.nodeShutsDown("a");
    hosts.isStillLoading = (node, rank) -> !hosts.shardsOnDisk(node).contains(shardOf(rank));

    assertThat(hosts.asksToShutDown(nodeWithOtherReplicaOf("a"))).isFalse();
    assertThat(status().health()).isEqualTo(ShardHealth.UNDER_REPLICATED);

    hosts.isStillLoading = (node, rank) -> false;
    assertThat(hosts.asksToShutDown(nodeWithOtherReplicaOf("a"))).isTrue();
    assertThat(status().health()).isNotEqualTo(ShardHealth.DOWN);
  }

  @Test
  @DisplayName(
      "SA-44: a replica stops with its node only when the other one has confirmed that it serves")
  void anUndetectedCrashKeepsTheOtherReplicaServing() {
    hosts.isSilent = nodeWithOtherReplicaOf("a")::equals;

    assertThat(hosts.asksToShutDown("a")).isFalse();

    assertThat(hosts.hostOfEachRank()).contains("a");
    hosts.endSilence();
    assertThat(hosts.asksToShutDown("a")).isTrue();
  }

  @Test
  void aNodeThatCrashesAgainBeforeItServesIsNotAwaitedAgain() {
    crash("c");
    hosts.isStillLoading = (node, rank) -> node.equals(returned("c"));
    hosts.nodesJoin(INDEX, VERSION_1, returned("c"));

    crash(returned("c"));

    assertCompleteWithColdLoads(2);
  }

  @Test
  void aNodeIsAwaitedAgainWhenItHasServed() {
    crash("c");
    hosts.nodesJoin(INDEX, VERSION_1, returned("c"));

    crash(returned("c"));

    assertThat(waitingReplicas()).isEqualTo(2);
  }

  @Test
  void aDrainedNodeIsNotAwaited() {
    scene.requestDrain("c");
    hosts.runUntilIdle();

    assertCompleteWithColdLoads(2);
    assertThat(hosts.hostOfEachRank()).doesNotContain("c");
  }

  @Test
  void theTimeoutOfAFormerServiceLeavesAPlainWorldOfTheSameNameAlone() {
    hosts.nodeShutsDown("c");
    Scene later = new Scene();
    later.createWorld(world(TRAIN).ranks(1));
    var before = later.snapshot(TRAIN);

    assertThat(hosts.returnDeadlines.keySet()).isNotEmpty().allSatisfy(later::deadlineExpires);

    assertThat(later.snapshot(TRAIN)).isEqualTo(before);
  }

  @Test
  void nothingWaitsWithoutAReturnTimeout() {
    hosts.returnTimeout = Duration.ZERO;
    hosts.runUntilIdle();

    hosts.nodeShutsDown("c");

    assertCompleteWithColdLoads(2);
  }

  @Test
  @DisplayName(
      "SA-34: a broken release stalls at its first node, which keeps its files for the rollback")
  void aBrokenRelease() {
    Set<Integer> files = Set.copyOf(hosts.shardsOnDisk("f"));
    hosts.failsToLoad = (node, rank) -> node.equals(returned("f"));
    hosts.nodeShutsDown("f");

    hosts.nodesJoin(INDEX, VERSION_2, returned("f"));

    assertThat(hosts.isReady(returned("f"), TRAIN)).isFalse();
    assertCompleteWithColdLoads(2);
    assertThat(hosts.shardsOnDisk("f")).isEqualTo(files);
    hosts.nodeShutsDown(returned("f"));
    hosts.diskOf = node -> node.equals("x") ? "f" : node;
    hosts.nodesJoin(INDEX, VERSION_1, "x");
    assertCompleteWithColdLoads(2);
    assertThat(hosts.ranksOn("x")).isEqualTo(2);
  }

  // The files

  static Stream<List<String>> pairs() {
    return NODES.stream()
        .flatMap(one ->
            NODES.stream()
                .filter(other -> one.compareTo(other) < 0)
                .map(other -> List.of(one, other)));
  }

  @ParameterizedTest
  @MethodSource("pairs")
  @DisplayName("SA-43: nodes that return after a long time get ranks whose files they have")
  void twoNodesReturnLate(List<String> pair) {
    pair.forEach(hosts::nodeShutsDown);
    hosts.returnTimeoutExpires();
    hosts.coldLoads = 0;

    hosts.nodesJoin(INDEX, VERSION_1, returned(pair.get(0)), returned(pair.get(1)));

    assertCompleteWithColdLoads(0);
    assertThat(pair).map(node -> hosts.ranksOn(returned(node))).containsOnly(2L);
  }

  @Test
  void theMovesToALateNodeAreListedWhileTheyWait() {
    hosts.nodeShutsDown("c");
    hosts.returnTimeoutExpires();
    hosts.skipsRebalanceDelay = false;

    hosts.nodesJoin(INDEX, VERSION_1, returned("c"));

    assertThat(hosts.delayedMoves())
        .singleElement()
        .isInstanceOfSatisfying(
            WorldCause.MoveDelayed.class, delay -> assertThat(delay.ranks().size()).isEqualTo(2));
  }

  @Test
  @DisplayName(
      "SA-43: a node that returns late gets its ranks back if other nodes are still loading them")
  void aNodeReturnsJustAfterTheTimeIsUp() {
    hosts.nodeShutsDown("c");
    hosts.isStillLoading = (node, rank) -> !hosts.shardsOnDisk(node).contains(shardOf(rank));
    hosts.returnTimeoutExpires();

    hosts.nodeJoinsAndBecomesReady(INDEX, VERSION_1, returned("c"));

    assertAllAreBackWithColdLoads(2);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  @DisplayName(
      "SA-43: after a stop of the whole cluster, each node gets its shards, in any order of arrival")
  void theWholeClusterStartsAgain(long seed) {
    ServiceHosts next = stoppedCluster();
    List<String> order = new ArrayList<>(NODES);
    Collections.shuffle(order, new Random(seed));

    order.forEach(node -> next.nodesJoin(INDEX, VERSION_1, node));
    next.rebalanceDelayPasses();

    assertThat(next.hostOfEachRank()).hasSize(12);
    assertThat(next.coldLoads).isZero();
    assertThat(next.loadsBegun).isEqualTo(12);
  }

  @Test
  void theOtherNodesOvertakeAnEmptyOneThatStartsFirst() {
    ServiceHosts next = stoppedCluster();
    next.shardsOnDisk("a").clear();
    next.isStillLoading = (node, rank) -> !next.shardsOnDisk(node).contains(shardOf(rank));

    NODES.forEach(node -> next.nodesJoin(INDEX, VERSION_1, node));

    assertThat(NODES).map(next::ranksOn).containsOnly(2L);
    assertThat(next.coldLoads).as("only those that the empty node has begun").isEqualTo(6);
  }

  /** Returns the hosts of a new mesh, which have the disks of this one and don't run yet. */
  private ServiceHosts stoppedCluster() {
    ServiceHosts next = emptyHosts(new Scene());
    next.zone = hosts.zone;
    next.skipsRebalanceDelay = false;
    NODES.forEach(node -> next.shardsOnDisk(node).addAll(hosts.shardsOnDisk(node)));
    return next;
  }

  @Test
  void aNodeKeepsItsFilesWhileARequestedMoveDelaysItsRanks() {
    hosts.nodeShutsDown("c");
    hosts.returnTimeoutExpires();
    hosts.isStillLoading = (node, rank) -> !hosts.shardsOnDisk(node).contains(shardOf(rank));
    assertThat(scene.requestMove(TRAIN.proc(11))).isInstanceOf(ChangeReply.Accepted.class);

    hosts.nodesJoin(INDEX, VERSION_1, returned("c"));

    assertThat(hosts.shardsOnDisk("c")).hasSize(2);
  }

  @Test
  @DisplayName("SA-45: a node deletes the files of a shard only when that serves elsewhere")
  void filesAreDeletedAfterAMove() {
    hosts.isStillLoading = (node, rank) -> node.equals("g");
    hosts.nodeShutsDown("f");
    hosts.returnTimeoutExpires();
    hosts.nodesJoin(INDEX, VERSION_1, "g");
    assertThat(shardsOnDisksOf("a", "b", "c", "d", "e")).isEqualTo(12);

    hosts.isStillLoading = (node, rank) -> false;
    hosts.haveMembersJustStarted = true;
    hosts.runUntilIdle();
    assertThat(shardsOnDisksOf("a", "b", "c", "d", "e")).isEqualTo(12);

    hosts.haveMembersJustStarted = false;
    hosts.runUntilIdle();
    assertThat(shardsOnDisksOf("a", "b", "c", "d", "e")).isEqualTo(10);
    assertThat(shardsOnDisksOf("g")).isEqualTo(2);
  }

  @Test
  @DisplayName("SA-45: a node deletes nothing while another one is absent")
  void filesAreKeptDuringAnAbsence() {
    hosts.nodeShutsDown("c");
    hosts.shardsOnDisk("a").addAll(Set.of(0, 1, 2, 3, 4, 5));
    hosts.rebalanceDelayPasses();
    assertThat(hosts.shardsOnDisk("a")).hasSize(6);

    hosts.nodesJoin(INDEX, VERSION_1, returned("c"));

    assertThat(hosts.shardsOnDisk("a")).hasSize(2);
    assertAllAreBackWithColdLoads(0);
  }

  private int shardsOnDisksOf(String... nodes) {
    return Stream.of(nodes).mapToInt(node -> hosts.shardsOnDisk(node).size()).sum();
  }

  @ParameterizedTest
  @MethodSource("pairs")
  @DisplayName(
      "SA-43: two nodes that crash together and return one by one load nothing from scratch")
  void twoCrashedNodesReturn(List<String> pair) {
    Scene other = new Scene();
    ServiceHosts grown = emptyHosts(other);
    grown.zone = hosts.zone;
    Stream.of("b", "e", "c", "a", "f", "d")
        .forEach(node -> grown.nodesJoin(INDEX, VERSION_1, node));
    pair.forEach(other::nodeBecomesUnreachable);
    pair.forEach(grown::nodeIsRemoved);
    grown.coldLoads = 0;

    grown.skipsRebalanceDelay = false;
    pair.reversed().forEach(node -> grown.nodesJoin(INDEX, VERSION_1, returned(node)));
    grown.rebalanceDelayPasses();

    assertThat(grown.coldLoads).as(grown.hostOfEachRank()).isZero();
  }
}
