package io.rankmesh.internal.controlplane.core.service;

import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.service.ServiceHosts.VERSION_1;
import static io.rankmesh.internal.controlplane.core.service.ServiceHosts.VERSION_2;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.Scene;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Counts the loads of an operator's usual tasks. Six nodes in three zones run six shards with two
 * replicas. A node's share is two ranks, and it has room for three.
 */
class LoadCountsTest {
  private static final List<String> OLD_NODES = List.of("a", "b", "c", "d", "e", "f");
  private static final List<String> NEW_NODES = List.of("m", "n", "o", "p", "q", "r");
  private static final Shape SHAPE = Shape.parse("replica=2,shard=6");
  private static final Map<WorldId, Shape> INDEX = Map.of(TRAIN, SHAPE);

  private final Scene scene = new Scene();
  private final ServiceHosts hosts = new ServiceHosts(scene);
  private boolean doNodesStartSlowly;

  LoadCountsTest() {
    hosts.hasPreparation = true;
    hosts.zone = node -> Optional.of("zone" + (node.charAt(0) - 'a') % 3);
    hosts.rankBytes = (node, service) -> 2;
    hosts.capacityBytes = node -> 6;
  }

  private void startOldNodes() {
    hosts.nodesJoin(INDEX, VERSION_1, OLD_NODES.toArray(String[]::new));
    hosts.loadsBegun = 0;
  }

  /**
   * Adds each new node, and stops an old one when the new one is ready.
   *
   * @param seed 0 to stop the youngest first, and any other for a random order
   */
  private void rollingUpdate(Map<WorldId, Shape> services, long seed) {
    List<String> old = new ArrayList<>(OLD_NODES);
    Collections.reverse(old);
    if (seed > 0) {
      Collections.shuffle(old, new Random(seed));
    }
    for (int i = 0; i < old.size(); i++) {
      hosts.nodeJoinsAndBecomesReady(services, VERSION_2, NEW_NODES.get(i));
      hosts.nodeShutsDown(old.get(i));
      if (doNodesStartSlowly) {
        hosts.rebalanceDelayPasses();
      }
    }
    hosts.rebalanceDelayPasses();
  }

  private void assertEvenAfterFewLoads(List<String> nodes, int fewest) {
    assertThat(scene.snapshots()).allMatch(world -> world.status() instanceof WorldStatus.Live);
    assertThat(nodes.stream().map(hosts::ranksOn).distinct()).as(hosts.hostOfEachRank()).hasSize(1);
    assertThat(hosts.loadsBegun).isBetween(fewest, fewest * 5 / 4);
  }

  static LongStream seeds() {
    return LongStream.range(0, 10);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6})
  @DisplayName("SA-40: a cold start needs few loads, however many nodes are there at first")
  void aColdStart(int first) {
    hosts.skipsRebalanceDelay = false;
    hosts.nodesJoin(INDEX, VERSION_1, OLD_NODES.subList(0, first).toArray(String[]::new));
    OLD_NODES.subList(first, 6).forEach(node -> hosts.nodesJoin(INDEX, VERSION_1, node));
    hosts.rebalanceDelayPasses();

    assertEvenAfterFewLoads(OLD_NODES, /* fewest= */ 12);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @DisplayName("SA-42: an update needs few loads, in whichever order the old nodes stop")
  void anUpdate(long seed) {
    startOldNodes();

    rollingUpdate(INDEX, seed);

    assertEvenAfterFewLoads(NEW_NODES, /* fewest= */ 12);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @DisplayName("SA-42: an update needs few loads even if it pauses after each old node")
  void aSlowUpdate(long seed) {
    doNodesStartSlowly = true;
    startOldNodes();

    rollingUpdate(INDEX, seed);

    assertThat(NEW_NODES).map(hosts::ranksOn).containsOnly(2L);
    assertThat(hosts.loadsBegun).isLessThanOrEqualTo(12 * 4 / 3);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void anUpdateThatDoublesTheShards(long seed) {
    hosts.rankBytes = (node, service) -> service.equals(TRAIN) ? 2 : 1;
    hosts.capacityBytes = node -> 12;
    startOldNodes();

    rollingUpdate(Map.of(TRAIN, SHAPE, EVAL, Shape.parse("replica=2,shard=12")), seed);

    assertEvenAfterFewLoads(NEW_NODES, 12 + 24);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void anUpdateThatAddsAReplica(long seed) {
    hosts.capacityBytes = node -> 15;
    startOldNodes();

    rollingUpdate(Map.of(TRAIN, SHAPE, EVAL, Shape.parse("replica=3,shard=6")), seed);

    assertEvenAfterFewLoads(NEW_NODES, 12 + 18);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @DisplayName("SA-38: after the loss of any two nodes, the other four are filled to the last rank")
  void twoCrashes(long seed) {
    startOldNodes();
    List<String> nodes = new ArrayList<>(OLD_NODES);
    Collections.shuffle(nodes, new Random(seed));

    nodes.subList(0, 2).forEach(scene::nodeBecomesUnreachable);
    nodes.subList(0, 2).forEach(hosts::nodeIsRemoved);

    assertEvenAfterFewLoads(nodes.subList(2, 6), /* fewest= */ 4);
  }

  /** Restarts each node with its disk. A node's name is that of its disk, and then its version. */
  private void updateInPlace(List<String> disks, int version, Map<WorldId, Shape> services) {
    for (String disk : disks.reversed()) {
      hosts.nodeShutsDown(disk + (version - 1));
      hosts.nodeJoinsAndBecomesReady(services, String.valueOf(version), disk + version);
    }
    hosts.rebalanceDelayPasses();
  }

  private void startWithDisks(List<String> disks, Map<WorldId, Shape> services) {
    hosts.hasDisks = true;
    hosts.returnTimeout = Duration.ofMinutes(5);
    hosts.diskOf = node -> node.substring(0, 1);
    hosts.zone = node -> Optional.empty();
    hosts.nodesJoin(
        services, VERSION_1, disks.stream().map(disk -> disk + 1).toArray(String[]::new));
    hosts.loads.clear();
    hosts.coldLoads = 0;
  }

  @Test
  @DisplayName(
      "SA-42: the guide's change of shards builds at most a quarter more than the new service")
  void aChangeOfShardsInPlace() {
    List<String> disks = OLD_NODES.subList(0, 3);
    Shape old = Shape.parse("replica=2,shard=3");
    hosts.capacityBytes = node -> 20;
    startWithDisks(disks, Map.of(TRAIN, old));

    updateInPlace(disks, /* version= */ 2, Map.of(TRAIN, old, EVAL, SHAPE));
    updateInPlace(disks, /* version= */ 3, Map.of(TRAIN, old, EVAL, SHAPE));
    updateInPlace(disks, /* version= */ 4, Map.of(EVAL, SHAPE));

    assertThat(hosts.coldLoads).isBetween(12, 15);
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 14})
  @DisplayName("SA-42: while an update removes a service, the one that stays builds nothing")
  void aRemovalInPlace(int capacity) {
    List<String> disks = OLD_NODES.subList(0, 4);
    Shape staying = Shape.parse("replica=3,shard=4");
    hosts.capacityBytes = node -> capacity;
    startWithDisks(disks, Map.of(TRAIN, Shape.parse("replica=2,shard=4"), EVAL, staying));

    updateInPlace(disks, /* version= */ 2, Map.of(EVAL, staying));

    assertThat(hosts.loads).noneMatch(load -> load.isCold() && load.service().equals(EVAL));
  }
}
