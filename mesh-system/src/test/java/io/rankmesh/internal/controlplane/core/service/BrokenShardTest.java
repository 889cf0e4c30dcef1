package io.rankmesh.internal.controlplane.core.service;

import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.service.ServiceHosts.VERSION_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.Scene;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A shard that fails everywhere for good stays one fault. */
class BrokenShardTest {
  private static final int BROKEN = 0;
  private static final int SHARDS = 6;

  private final Scene scene = new Scene();
  private final ServiceHosts hosts = new ServiceHosts(scene);
  private Map<WorldId, Shape> index = Map.of();

  private void declare(int replicas) {
    index = Map.of(TRAIN, Shape.parse("replica=%s,shard=%s".formatted(replicas, SHARDS)));
    hosts.hasPreparation = true;
    hosts.failsToLoad = (node, rank) -> rank % SHARDS == BROKEN;
  }

  private void start(String nodes) {
    hosts.nodesJoin(index, VERSION_1, nodes.split(""));
  }

  private void assertReady(String nodes) {
    assertThat(nodes.split("")).allMatch(node -> hosts.isReady(node, TRAIN));
  }

  private long attempts() {
    return hosts.loads.stream().filter(load -> load.shard() == BROKEN).count();
  }

  @ParameterizedTest
  @CsvSource({"a, 1", "ab, 2", "abc, 3", "abc, 2", "abcdef, 1"})
  @DisplayName("SA-34: at the first start, a broken shard keeps no node from becoming ready")
  void allNodesBecomeReady(String nodes, int replicas) {
    declare(replicas);
    start(nodes);

    assertReady(nodes);
  }

  @Test
  @DisplayName("SA-34: a node becomes ready although no other has room to try its broken shard")
  void aFullClusterBecomesReady() {
    declare(/* replicas= */ 1);
    hosts.rankBytes = (node, service) -> 1;
    hosts.capacityBytes = node -> 2;
    start("abc");

    assertReady("abc");
  }

  @Test
  @DisplayName("SA-34: a shard whose loads hang on all nodes keeps none from becoming ready")
  void aShardHangsEverywhere() {
    declare(/* replicas= */ 3);
    hosts.isStillLoading = hosts.failsToLoad;
    hosts.areLoadsOverdue = node -> true;
    start("abc");

    assertReady("abc");
  }

  @Test
  @DisplayName("SA-47: a load that hangs on a new node does not keep other ranks from moving there")
  void aHangingLoadIsNoTrial() {
    declare(/* replicas= */ 3);
    hosts.isStillLoading = hosts.failsToLoad;
    hosts.areLoadsOverdue = node -> true;
    start("ab");

    start("c");

    assertThat(hosts.ranksOn("c")).isEqualTo(6);
    start("d");
    assertReady("abcd");
    assertThat(hosts.delayedMoves()).isEmpty();
  }

  @Test
  @DisplayName("SA-34: if each node lacks another replica, the service still gets a ready node")
  void eachNodeFailsAnotherReplica() {
    declare(/* replicas= */ 3);
    hosts.failsToLoad = (node, rank) -> rank % SHARDS == node.charAt(0) - 'a';
    start("abc");

    assertThat(List.of("a", "b", "c")).anyMatch(node -> hosts.isReady(node, TRAIN));
  }

  @ParameterizedTest
  @CsvSource({"abc, 2, true", "abc, 2, false", "abcde, 1, false", "abcd, 3, false"})
  @DisplayName("SA-47: however often a broken shard moves, no healthy shard loads again")
  void noHealthyShardLoadsAgain(String nodes, int replicas, boolean hasPreparation) {
    declare(replicas);
    hosts.hasPreparation = hasPreparation;
    hosts.isBackingOff = false;
    start(nodes);
    hosts.loads.clear();

    for (int round = 0; round < 10; round++) {
      hosts.isBackingOff = true;
      hosts.runUntilIdle();
      hosts.isBackingOff = false;
      hosts.rescuePauseEnds();
    }

    assertThat(hosts.loads).isNotEmpty().allMatch(load -> load.shard() == BROKEN);
  }

  @Test
  @DisplayName("SA-47: the attempts of a broken rank back off, and reach every node in turn")
  void attemptsBackOff() {
    declare(/* replicas= */ 1);
    hosts.hasPreparation = false;
    hosts.isBackingOff = false;
    start("abcde");
    assertThat(attempts()).as("on its own node and two others").isEqualTo(3);

    IntStream.range(0, 7).forEach(round -> hosts.rescuePauseEnds());

    assertThat(attempts()).isEqualTo(10);
    assertThat(hosts.rescuePauses)
        .map(Duration::toSeconds)
        .containsExactly(5L, 10L, 20L, 40L, 80L, 160L, 300L, 300L);

    hosts.failsToLoad = (node, rank) -> rank == BROKEN && !node.equals("e");
    IntStream.range(0, 4).forEach(round -> hosts.rescuePauseEnds());
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @DisplayName(
      "SA-47: a rescue ends if the rank's load succeeds after all, but not if its member recovers")
  void aRescueEndsWithARecovery(boolean isFailureOfMember) {
    hosts.areFailuresOfMembers = isFailureOfMember;
    declare(/* replicas= */ 1);
    hosts.failsToLoad = (node, rank) -> false;
    start("ab");
    String before = hosts.hostOfEachRank();
    hosts.isStillLoading = (node, rank) -> !node.equals(before.substring(rank, rank + 1));
    hosts.failsToLoad = (node, rank) -> rank == BROKEN;
    hosts.runUntilIdle();

    hosts.failsToLoad = (node, rank) -> false;
    hosts.runUntilIdle();

    String other = before.startsWith("a") ? "b" : "a";
    assertThat(hosts.ranksPreparingOn(other, TRAIN).contains(BROKEN)).isEqualTo(isFailureOfMember);
    assertThat(hosts.hostOfEachRank()).isEqualTo(before);
  }
}
