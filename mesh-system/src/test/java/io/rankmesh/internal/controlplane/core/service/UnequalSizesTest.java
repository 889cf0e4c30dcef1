package io.rankmesh.internal.controlplane.core.service;

import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.service.ServiceHosts.VERSION_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.WorldCause;
import io.rankmesh.internal.controlplane.core.Scene;
import io.rankmesh.internal.protocol.service.PerShard;
import io.rankmesh.service.ServiceNode;
import io.rankmesh.service.ServiceStatus;
import io.rankmesh.service.ShardHealth;
import io.rankmesh.service.WaitReason;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Shards and nodes of different sizes. Hosts are named by letters. */
class UnequalSizesTest {
  private static final long GIB = 1L << 30;

  private final Scene scene = new Scene();
  private final ServiceHosts hosts = new ServiceHosts(scene);
  private Map<WorldId, Shape> services = Map.of(TRAIN, Shape.parse("replica=2,shard=8"));

  UnequalSizesTest() {
    hosts.hasPreparation = true;
  }

  /**
   * @param groups such as "ab c", in which a and b join together, and c when they are at rest
   */
  private void nodesJoin(String groups) {
    for (String group : groups.split(" ", -1)) {
      hosts.nodesJoin(services, VERSION_1, group.split(""));
    }
  }

  private ServiceStatus status() {
    return scene.snapshot(TRAIN).service().orElseThrow();
  }

  private List<Long> ranksOn(String nodes) {
    return Stream.of(nodes.split("")).map(hosts::ranksOn).toList();
  }

  @ParameterizedTest
  @CsvSource({"abc, 0", "abc, 7", "ab c, 0", "a bc, 0", "a b c, 0", "a b c, 7"})
  void allReplicasRunIfOneShardIsFiveTimesAsLarge(String nodes, int large) {
    hosts.shardBytes.put(TRAIN, PerShard.of(8, shard -> shard == large ? 5 : 1));
    hosts.capacityBytes = node -> 10;

    nodesJoin(nodes);

    assertThat(status().health()).isEqualTo(ShardHealth.COMPLETE);
    assertThat(status().nodes()).map(ServiceNode::usedBytes).containsExactlyInAnyOrder(7L, 8L, 9L);
  }

  @Test
  void aShardThatIsLargerThanAnyNodeSaysSoAndTheOthersRun() {
    hosts.shardBytes.put(TRAIN, PerShard.of(8, shard -> shard == 0 ? 11 : 1));
    hosts.capacityBytes = node -> 10;

    nodesJoin("abc");

    assertThat(scene.subscribersCopy().summary().problems().others())
        .containsExactly(
            new WorldCause.Unplaced(
                RankSet.of(List.of(0, 8)), WaitReason.TOO_LARGE, /* isTemporary= */ false));
    assertThat(status().shards().subList(1, 8))
        .allMatch(shard -> shard.health() == ShardHealth.COMPLETE);
    assertThat(ranksOn("abc")).containsExactlyInAnyOrder(5L, 5L, 4L);
    assertThat(List.of("a", "b", "c")).allMatch(node -> hosts.isReady(node, TRAIN));
  }

  @Test
  void shardsThatAreLargerThanAnyNodeDoNotCountInTheBalance() {
    services = Map.of(TRAIN, Shape.parse("shard=4"));
    hosts.shardBytes.put(TRAIN, PerShard.of(4, List.of(1L, 3L, 5L, 5L)::get));
    hosts.capacityBytes = node -> node.equals("a") ? 4 : 2;

    nodesJoin("a b");

    assertThat(status().nodes()).map(ServiceNode::usedBytes).containsExactly(3L, 1L);
  }

  @Test
  void aShardThatFitsOnlyOnALargeNodeStartsWhenThatJoins() {
    hosts.shardBytes.put(TRAIN, PerShard.of(8, shard -> shard == 0 ? 11 : 1));
    hosts.capacityBytes = node -> node.equals("x") ? 12 : 10;
    nodesJoin("abc");

    nodesJoin("x");

    assertThat(hosts.nodesOf(0)).isEqualTo("x-");
  }

  private void twoNodesHave16GibAndXHas64() {
    hosts.rankBytes = (node, service) -> 4 * GIB;
    hosts.capacityBytes = node -> (node.equals("x") ? 64 : 16) * GIB;
  }

  @ParameterizedTest
  @CsvSource({"abx, 12", "ab x, 16", "x ab, 16"})
  void unequalNodesFillToTheSameShare(String nodes, int loads) {
    services = Map.of(TRAIN, Shape.parse("shard=12"));
    twoNodesHave16GibAndXHas64();

    nodesJoin(nodes);

    assertThat(ranksOn("abx")).containsExactly(2L, 2L, 8L);
    assertThat(hosts.loadsBegun).isEqualTo(loads);
  }

  @ParameterizedTest
  @CsvSource({"abx, 12", "ab x, 16", "x ab, 16"})
  void servicesOfOneShardFillUnequalNodesToTheSameShare(String nodes, int loads) {
    services = new TreeMap<>();
    IntStream.range(0, 12).forEach(it -> services.put(new WorldId("tenant" + it), Shape.of(1)));
    twoNodesHave16GibAndXHas64();

    nodesJoin(nodes);

    assertThat(ranksOn("abx")).containsExactly(2L, 2L, 8L);
    assertThat(hosts.loadsBegun).isEqualTo(loads);
  }

  @ParameterizedTest
  @ValueSource(strings = {"abx", "ab x"})
  void aLargeNodeGetsOneReplicaOfEachShardAndTheOthersShareTheRest(String nodes) {
    services = Map.of(TRAIN, Shape.parse("replica=2,shard=6"));
    twoNodesHave16GibAndXHas64();

    nodesJoin(nodes);

    assertThat(ranksOn("abx")).containsExactly(3L, 3L, 6L);
  }

  static Stream<Arguments> slightDifferences() {
    return Stream.of("shard=4", "shard=7", "shard=12", "replica=2,shard=6", "replica=2,shard=10")
        .flatMap(shape -> IntStream.range(0, 6).mapToObj(seed -> Arguments.of(shape, seed)));
  }

  @ParameterizedTest
  @MethodSource("slightDifferences")
  void sizesThatDifferByOnePercentCauseNoFurtherMoves(String shape, int seed) {
    services = Map.of(TRAIN, Shape.parse(shape));
    Random random = new Random(seed);
    long[] capacities = random.longs(6, 20_000, seed % 3 == 0 ? 20_001 : 20_200).toArray();
    hosts.capacityBytes = node -> capacities[node.charAt(0) - 'a'];
    hosts.shardBytes.put(
        TRAIN,
        PerShard.of(
            Declaration.of(services.get(TRAIN)).layout().shards(),
            _ -> seed % 3 == 1 ? 1_000 : random.nextLong(1_000, 1_010)));
    nodesJoin("abc");
    int ranks = services.get(TRAIN).size();
    assertThat(hosts.loads).hasSize(ranks);

    int nodes = 3;
    for (String node : List.of("d", "e", "f")) {
      hosts.loads.clear();
      nodesJoin(node);
      assertThat(hosts.loads)
          .map(ServiceHosts.Load::node)
          .containsExactlyElementsOf(Collections.nCopies(ranks / ++nodes, node));
    }
  }
}
