package io.rankmesh.internal.controlplane.core.service;

import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.service.ServiceHosts.VERSION_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.Given;
import io.rankmesh.internal.controlplane.core.Scene;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.protocol.Change.Progress;
import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.internal.protocol.service.PerShard;
import io.rankmesh.service.MemberState;
import io.rankmesh.service.ServiceStatus;
import io.rankmesh.service.ShardHealth;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Shards that gain and give up replicas while they serve. Hosts are named by letters, and keep
 * their shards on disk.
 */
class ResizingTest {
  private final Scene scene = new Scene();
  private final ServiceHosts hosts = new ServiceHosts(scene);
  private Map<WorldId, Shape> index = Map.of();

  ResizingTest() {
    hosts.hasPreparation = true;
    hosts.hasDisks = true;
  }

  private void start(String shape, String nodes) {
    index = Map.of(TRAIN, Shape.parse(shape));
    hosts.nodesJoin(index, VERSION_1, nodes.split(""));
    hosts.loads.clear();
  }

  private void scaleTo(int replicas, Integer... shards) {
    assertThat(scene.requestReplicas(TRAIN, replicas, shards))
        .isInstanceOf(ChangeReply.Accepted.class);
    hosts.runUntilIdle();
  }

  private ServiceStatus status() {
    return scene.snapshot(TRAIN).service().orElseThrow();
  }

  private void assertEachShardServesWith(int replicas) {
    assertThat(status().shards())
        .allSatisfy(shard ->
            assertThat(shard.replicas())
                .hasSize(replicas)
                .allMatch(replica -> replica.state() == MemberState.SERVING));
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  private void assertEven(String nodes) {
    assertThat(Stream.of(nodes.split("")).mapToLong(hosts::ranksOn).summaryStatistics())
        .as(hosts.hostOfEachRank())
        .matches(all -> all.getMax() - all.getMin() <= 1);
  }

  /** Returns the optional ranks, as the subscribers know them. */
  private RankSet optional() {
    return scene.subscribersCopy().toSnapshot().replicas().orElseThrow().optional();
  }

  // More replicas

  @ParameterizedTest
  @CsvSource({"4, abc", "4, abcd", "6, abcdef", "8, abcd", "7, abcde", "12, abcdef"})
  void aThirdReplicaCostsOneLoadForEachShard(int shards, String nodes) {
    start("replica=2,shard=" + shards, nodes);
    String before = hosts.hostOfEachRank();

    scaleTo(3);

    assertEachShardServesWith(3);
    assertThat(hosts.hostOfEachRank()).startsWith(before);
    assertThat(hosts.loads).hasSize(shards);
    assertEven(nodes);
  }

  @Test
  void aHotShardGrowsAndShrinksWithoutALoadOfAnother() {
    hosts.shardBytes.put(TRAIN, PerShard.of(8, shard -> shard == 0 ? 5 : 1));
    hosts.capacityBytes = node -> 20;
    start("replica=2,shard=8", "abcd");

    scaleTo(4, /* shards...= */ 0);
    assertThat(hosts.nodesOf(0).split("")).containsExactlyInAnyOrder("a", "b", "c", "d");
    scaleTo(2, /* shards...= */ 0);

    assertEachShardServesWith(2);
    assertThat(hosts.loads).map(ServiceHosts.Load::shard).containsExactly(0, 0);
  }

  @Test
  void theNextNodeEvensOutAllShardsAgain() {
    start("replica=1,shard=8", "ab");
    scaleTo(2, /* shards...= */ 0);

    hosts.nodesJoin(index, VERSION_1, "c");

    assertEven("abc");
  }

  @Test
  void anotherShardMovesIfRoomDemandsIt() {
    hosts.rankBytes = (node, service) -> 1;
    hosts.capacityBytes = node -> 2;
    start("replica=1,shard=3", "ab");
    int alone = hosts.hostOfEachRank().indexOf("b");

    scaleTo(2, alone);

    assertThat(status().health()).isEqualTo(ShardHealth.COMPLETE);
    assertThat(hosts.loads).hasSize(2);
  }

  // Fewer replicas

  @ParameterizedTest
  @CsvSource({"4, abc", "4, abcd", "6, abcdef", "8, abcd", "7, abcde", "12, abcdef", "20, abcdefg"})
  void goingFromThreeReplicasToTwoCostsNoLoadAndStaysEven(int shards, String nodes) {
    start("replica=3,shard=" + shards, nodes);

    scaleTo(2);

    assertEachShardServesWith(2);
    assertThat(hosts.loads).isEmpty();
    assertEven(nodes);
  }

  @Test
  void aShardKeepsItsReplicasInDifferentZones() {
    hosts.zone = node -> Optional.of("abc".contains(node) ? "east" : "west");
    start("replica=3,shard=12", "abcdef");

    scaleTo(2);

    assertThat(status().shards())
        .allSatisfy(shard ->
            assertThat(shard.replicas())
                .map(replica -> replica.zone().orElseThrow())
                .containsExactlyInAnyOrder("east", "west"));
    assertThat(hosts.loads).isEmpty();
    assertEven("abcdef");
  }

  @Test
  void theFilesOfAReplicaThatIsGivenUpAreDeleted() {
    start("replica=3,shard=1", "abc");

    scaleTo(2);

    assertThat(Stream.of("a", "b", "c").filter(node -> !hosts.shardsOnDisk(node).isEmpty()))
        .containsExactlyInAnyOrder(hosts.nodesOf(0).split(""))
        .hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({"fails, a, bc", "fails, c, ab", "hangs, a, bc", "hangs, b, ac", "loads, a, bc"})
  void aShardGivesUpTheReplicaThatDoesNotServe(String trouble, String node, String kept) {
    start("replica=3,shard=1", "abc");
    BiPredicate<String, Integer> there = (host, rank) -> host.equals(node);
    switch (trouble) {
      case "fails" -> hosts.failsToLoad = there;
      case "hangs" -> hosts.memberHangs = there;
      default -> hosts.isStillLoading = there;
    }
    hosts.runUntilIdle();

    scaleTo(2);

    assertThat(hosts.nodesOf(0)).isEqualTo(kept);
    assertEachShardServesWith(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b", "c"})
  void theShardsGiveUpTheReplicasOfANodeThatHasJustCrashed(String node) {
    start("replica=3,shard=4", "abc");
    scene.nodeBecomesUnreachable(node);

    scaleTo(2);
    hosts.nodeIsRemoved(node);

    assertEachShardServesWith(2);
    assertThat(hosts.loads).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void aCrashThatIsNotDetectedYetCostsNoShardItsLastReplica(String node) {
    start("replica=2,shard=4", "ab");
    hosts.isSilent = node::equals;

    scaleTo(1);
    scene.nodeBecomesUnreachable(node);
    hosts.nodeIsRemoved(node);

    assertEachShardServesWith(1);
    assertThat(hosts.loads).isEmpty();
  }

  @Test
  void aShardGivesUpAReplicaThatWaitsForItsNode() {
    hosts.returnTimeout = Duration.ofMinutes(5);
    start("replica=3,shard=4", "abc");
    hosts.nodeShutsDown("a");

    scaleTo(2);

    assertEachShardServesWith(2);
    assertThat(hosts.loads).isEmpty();
    assertThat(hosts.returnDeadlines()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b", "c"})
  void theLastServingReplicaIsNeverGivenUp(String serving) {
    start("replica=3,shard=1", "abc");
    hosts.isStillLoading = (node, rank) -> !node.equals(serving);
    hosts.runUntilIdle();

    scaleTo(1);

    assertThat(hosts.nodesOf(0)).isEqualTo(serving);
    assertEachShardServesWith(1);
  }

  @Test
  void aShardGivesUpTheReplicaOfADrainedNodeInsteadOfMovingIt() {
    start("replica=2,shard=1", "abc");
    hosts.isStillLoading = (node, rank) -> node.equals("c");
    ChangeReply drain = scene.requestDrain("a");
    hosts.runUntilIdle();

    scaleTo(1);

    assertThat(hosts.nodesOf(0)).isEqualTo("b");
    assertThat(hosts.ranksPreparingOn("c", TRAIN).isEmpty()).isTrue();
    assertThat(scene.remainingStepsOf(drain)).containsExactly("the host is shutting down");
  }

  @Test
  void aRequestedMoveGoesOnWhileItsShardShrinks() {
    start("replica=2,shard=1", "abc");
    hosts.isStillLoading = (node, rank) -> node.equals("c");
    ChangeReply move = scene.requestMove(TRAIN.proc(0));
    hosts.runUntilIdle();

    scaleTo(1);
    hosts.isStillLoading = (node, rank) -> false;
    hosts.runUntilIdle();

    assertThat(hosts.nodesOf(0)).isEqualTo("c");
    assertThat(scene.progressOf(move)).isInstanceOf(Progress.Reached.class);
  }

  @Test
  void aShardThatGrowsAgainFillsTheGapInItsNumbers() {
    start("replica=3,shard=1", "abc");
    hosts.nodeIsRemoved("a");
    scaleTo(2);
    assertThat(status().shards().get(0).replicas()).map(it -> it.number()).containsExactly(1, 2);
    hosts.nodesJoin(index, VERSION_1, "d");

    scaleTo(3);

    assertThat(hosts.nodesOf(0)).isEqualTo("dbc");
  }

  @Test
  void aServiceWithGapsOutlastsATakeover() {
    start("replica=3,shard=4", "abc");
    hosts.nodeIsRemoved("a");
    scaleTo(2);
    List<ServiceStatus.Shard> before = status().shards();

    scene.newControlPlaneTakesOver();
    hosts.allReportToNewControlPlane();

    assertThat(status().shards()).isEqualTo(before);
    assertEachShardServesWith(2);
    assertThat(hosts.loads).isEmpty();
  }

  // Optional ranks

  @Test
  void aNewReplicaIsOptionalUntilItServes() {
    start("replica=1,shard=2", "ab");
    hosts.isStillLoading = (node, rank) -> rank == 3;

    scaleTo(2);
    assertThat(optional()).isEqualTo(RankSet.range(3, 4));
    assertThat(scene.status(TRAIN).isUp()).isTrue();

    hosts.isStillLoading = (node, rank) -> false;
    hosts.runUntilIdle();
    assertThat(optional()).isEqualTo(RankSet.none());
  }

  @Test
  void aNewReplicaThatIsPreparedAtOnceStaysOptionalUntilAllSendersKnowIt() {
    start("replica=1,shard=2", "ab");
    hosts.doSendersLag = true;

    scaleTo(2);
    assertThat(optional()).isEqualTo(RankSet.range(2, 4));

    scene.deadlineExpires(new Effect.Deadline.NewReplicas(TRAIN, RankSet.range(2, 4)));
    hosts.runUntilIdle();
    assertThat(optional()).isEqualTo(RankSet.none());
  }

  @Test
  void aReplicaThatHasHadNoPlaceIsOptionalUntilItServes() {
    start("replica=2,shard=1", "a");
    assertThat(optional()).isEqualTo(RankSet.range(1, 2));

    hosts.isStillLoading = (node, rank) -> node.equals("b");
    hosts.nodesJoin(index, VERSION_1, "b");
    assertThat(optional()).isEqualTo(RankSet.range(1, 2));

    hosts.isStillLoading = (node, rank) -> false;
    hosts.runUntilIdle();
    assertThat(optional()).isEqualTo(RankSet.none());
  }

  @Test
  void aReplicaThatOnlyRestartsIsRequired() {
    start("replica=2,shard=1", "ab");
    hosts.memberStarts = 0;
    hosts.isStillLoading = (node, rank) -> rank == 1 && hosts.memberStarts > 0;

    scene.requestRestart(TRAIN.proc(1));
    hosts.runUntilIdle();

    assertThat(hosts.memberStarts).isOne();
    assertThat(optional()).isEqualTo(RankSet.none());
  }

  @Test
  void aReplicaIsOptionalWhileItIsGivenUp() {
    start("replica=2,shard=1", "ab");
    hosts.membersThatIgnoreStops = Set.of(TRAIN.proc(1));

    scaleTo(1);
    assertThat(optional()).isEqualTo(RankSet.range(1, 2));

    scene.procExits(TRAIN.proc(1), Given.exitCode(0));
    hosts.runUntilIdle();
    assertThat(optional()).isEqualTo(RankSet.none());
    assertThat(hosts.nodesOf(0)).isEqualTo("a");
  }
}
