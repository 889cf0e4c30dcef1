package io.rankmesh.internal.controlplane.core.service;

import static io.rankmesh.internal.controlplane.core.Scene.EVAL;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_0;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_2;
import static io.rankmesh.internal.controlplane.core.service.ServiceHosts.VERSION_1;
import static io.rankmesh.internal.controlplane.core.service.ServiceHosts.VERSION_2;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.Scene;
import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.service.ServiceStatus;
import io.rankmesh.service.ShardHealth;
import io.rankmesh.service.WaitReason;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Services whose ranks declare their memory. {@link ServiceHosts} checks at each report that no
 * host exceeds its capacity.
 */
class CapacityTest {
  private final Scene scene = new Scene();
  private final ServiceHosts hosts = new ServiceHosts(scene);
  private Map<WorldId, Shape> services = Map.of(TRAIN, Shape.parse("replica=2,shard=6"));

  CapacityTest() {
    hosts.hasPreparation = true;
    hosts.rankBytes = (node, service) -> 10;
    hosts.capacityBytes = node -> 30;
  }

  private void nodesJoin(String... nodes) {
    hosts.nodesJoin(services, VERSION_1, nodes);
  }

  private ServiceStatus status(WorldId service) {
    return scene.snapshot(service).service().orElseThrow();
  }

  private List<WorldCause> causes() {
    return scene.subscribersCopy().summary().problems().others();
  }

  @Test
  @DisplayName("SA-37: a rank without room waits, says why, and starts when a node is added")
  void aRankWaitsForRoom() {
    services = Map.of(TRAIN, Shape.parse("part=4"));

    nodesJoin("a");
    assertThat(causes())
        .containsExactly(
            new WorldCause.Unplaced(
                RankSet.range(3, 4), WaitReason.NO_ROOM, /* isTemporary= */ false));
    assertThat(status(TRAIN).health()).isEqualTo(ShardHealth.DOWN);
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
    assertThat(hosts.isReady("a", TRAIN))
        .as("or a StatefulSet would never add the next node")
        .isTrue();

    nodesJoin("b");
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(status(TRAIN).nodes())
        .allMatch(node -> node.usedBytes() == 20 && node.freeBytes() == 10);
  }

  @Test
  @DisplayName("SA-37: nodes may differ, and services share them")
  void servicesShareUnequalNodes() {
    services = Map.of(TRAIN, Shape.parse("part=3"), EVAL, Shape.parse("part=4"));
    hosts.rankBytes = (node, service) -> service.equals(TRAIN) ? 20 : 10;
    hosts.capacityBytes = node -> node.equals("a") ? 70 : 15 * (node.charAt(0) - 'a');

    nodesJoin("a", "b", "c");

    assertThat(List.of(TRAIN, EVAL)).allMatch(id -> scene.status(id) instanceof WorldStatus.Live);
  }

  @Test
  @DisplayName("SA-37: a release whose ranks fit on no node stalls at its first node")
  void aRankThatIsTooLargeStallsItsRelease() {
    nodesJoin("a", "b", "c", "d");
    hosts.rankBytes = (node, service) -> node.equals("x") ? 31 : 10;

    hosts.nodesJoin(services, VERSION_2, "x");

    assertThat(hosts.isReady("x", TRAIN)).isFalse();
    assertThat(status(TRAIN).nodes().get(4).whyNotReady()).contains(WaitReason.TOO_LARGE);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  void aServiceThatFitsOnNoNodeSaysSo() {
    hosts.capacityBytes = node -> 9;

    nodesJoin("a", "b");

    assertThat(causes())
        .containsExactly(
            new WorldCause.Unplaced(
                RankSet.range(0, 12), WaitReason.TOO_LARGE, /* isTemporary= */ false));
    assertThat(hosts.isReady("a", TRAIN)).isFalse();
  }

  @Test
  @DisplayName("SA-38: a second replica gives up its place for a shard that has lost both")
  void aFirstReplicaPreemptsASecond() {
    nodesJoin("a", "b", "c", "d");
    List<String> both =
        status(TRAIN).shards().get(0).replicas().stream()
            .map(replica -> replica.node().orElseThrow())
            .toList();

    both.forEach(hosts::nodeIsRemoved);

    assertThat(status(TRAIN).shards())
        .allMatch(shard -> shard.health() == ShardHealth.UNDER_REPLICATED);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Degraded());
  }

  @Test
  @DisplayName("SA-38: a replica gives up its place only while another one of its shard serves")
  void aPreemptionWaitsForTheOtherReplica() {
    services = Map.of(TRAIN, Shape.parse("replica=2,shard=1"));
    hosts.capacityBytes = node -> 10;
    nodesJoin("a", "b");
    hosts.isSilent = "b"::equals;
    services = Map.of(TRAIN, services.get(TRAIN), EVAL, Shape.of(1));

    nodesJoin("a", "b");
    assertThat(status(TRAIN).health()).isEqualTo(ShardHealth.COMPLETE);
    assertThat(status(EVAL).shards().get(0).replicas().get(0).waitsFor())
        .contains(WaitReason.FREEING_ROOM);

    hosts.endSilence();
    assertThat(status(TRAIN).health()).isEqualTo(ShardHealth.UNDER_REPLICATED);
    assertThat(status(EVAL).health()).isEqualTo(ShardHealth.COMPLETE);
  }

  @Test
  @DisplayName(
      "SA-38: a leaving node hands over the shards that fit elsewhere, and abandons the rest")
  void nodesLeaveOneByOne() {
    nodesJoin("a", "b", "c", "d", "e", "f");

    for (String node : List.of("f", "e", "d", "c")) {
      hosts.nodeShutsDown(node);
      assertThat(status(TRAIN).health()).isNotEqualTo(ShardHealth.DOWN);
    }
    hosts.nodeShutsDown("b");

    assertThat(hosts.hostOfEachRank()).isEqualTo("aaa");
  }

  @Test
  @DisplayName("SA-38: a service that is being removed displaces another from its last nodes")
  void ranksOfAnotherServiceMakeRoom() {
    services = Map.of(TRAIN, Shape.parse("part=3"), EVAL, Shape.parse("part=2"));
    nodesJoin("a", "b");

    hosts.nodeJoinsAndBecomesReady(Map.of(EVAL, services.get(EVAL)), VERSION_2, "x");
    hosts.nodeShutsDown("b");

    assertThat(hosts.hostOfEachRank()).as("eval, then train").isEqualTo("xxaaa");
  }

  @Test
  void aRequestedMoveNeedsRoom() {
    services = Map.of(TRAIN, Shape.parse("part=6"));
    nodesJoin("a", "b");

    assertThat(scene.requestMove(TRAIN_0)).isInstanceOf(ChangeReply.Refused.class);
    assertThat(scene.requestDrain("a")).isInstanceOf(ChangeReply.Refused.class);
  }

  @Test
  void aRankThatRestartsOnAFullNodeKeepsItsPlace() {
    services = Map.of(TRAIN, Shape.parse("part=4"));
    nodesJoin("a");

    scene.requestRestart(TRAIN_2);
    hosts.runUntilIdle();

    assertThat(causes())
        .containsExactly(
            new WorldCause.Unplaced(
                RankSet.range(3, 4), WaitReason.NO_ROOM, /* isTemporary= */ false));
  }

  @Test
  @DisplayName("SA-38: a leaving node waits for a new one that has not declared its services yet")
  void aLeavingNodeWaitsForADeclaration() {
    services = Map.of(TRAIN, Shape.parse("part=6"));
    nodesJoin("a", "b");
    hosts.skipsRebalanceDelay = false;
    scene.hostsArrive("x");
    scene.effectsOf(core -> core.services().moves().postpone());

    assertThat(hosts.asksToShutDown("a")).isFalse();
    nodesJoin("x");

    hosts.nodeShutsDown("a");
    assertThat(status(TRAIN).health()).isEqualTo(ShardHealth.COMPLETE);
  }

  @Test
  @DisplayName("SA-38: a leaving node waits for a silent one that has room")
  void aLeavingNodeWaitsForASilentOne() {
    services = Map.of(TRAIN, Shape.parse("part=6"));
    nodesJoin("a", "b");
    hosts.skipsRebalanceDelay = false;
    nodesJoin("x");
    scene.nodeBecomesUnreachable("x");
    hosts.rebalanceDelayPasses();

    assertThat(hosts.asksToShutDown("a")).isFalse();
  }

  @Test
  void warnsOnceWhenAShardIsDownAndNotOfAMissingReplica() {
    nodesJoin("a", "b", "c");
    assertThat(hosts.warnings).isEmpty();

    hosts.nodeIsRemoved("c");
    assertThat(hosts.warnings).noneMatch(warning -> warning.contains(" down: "));

    hosts.nodeIsRemoved("b");
    hosts.rebalanceDelayPasses();
    assertThat(hosts.warnings).filteredOn(warning -> warning.contains(" down: ")).hasSize(1);
  }

  @Test
  @DisplayName("SA-38: two moves that make room never wait for each other")
  void movesDoNotWaitForEachOther() {
    Map<WorldId, Long> sizes = Map.of(TRAIN, 2L, EVAL, 3L, new WorldId("words"), 1L);
    services =
        new TreeMap<>(
            Map.of(
                TRAIN,
                Shape.parse("replica=1,shard=5"),
                EVAL,
                Shape.parse("replica=1,shard=8"),
                new WorldId("words"),
                Shape.parse("replica=2,shard=2")));
    hosts.rankBytes = (node, service) -> sizes.get(service);
    hosts.capacityBytes = node -> 8;
    hosts.zone = node -> Optional.of("zone" + node.charAt(0) % 3);
    nodesJoin("a", "b", "c", "d", "e");

    hosts.nodeIsRemoved("e");

    assertThat(scene.snapshots())
        .flatMap(world -> world.problems().others())
        .noneMatch(cause -> cause instanceof WorldCause.Unplaced some && some.isTemporary());
  }
}
