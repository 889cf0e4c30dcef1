package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.internal.protocol.ServiceLayout;
import io.rankmesh.topology.Shape;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Where the replicas of a service run, and when they may stop. Hosts are named by letters. */
class ReplicaPlacementTest {
  private static final Optional<String> REPLICA = Optional.of("replica");

  private final Scene scene = new Scene();
  private final ServiceHosts hosts = new ServiceHosts(scene);
  private Shape shape = Shape.parse("shard=3,replica=2");

  ReplicaPlacementTest() {
    hosts.hasReplicas = node -> true;
  }

  private void join(String version, String... nodes) {
    hosts.join(Map.of(TRAIN, shape), version, nodes);
  }

  private void isSlow(String slow) {
    hosts.isSlow = (node, rank) -> slow.contains(node);
    hosts.obey();
  }

  private void assertSpreadOver(String nodes) {
    String placed = hosts.layout();
    ServiceLayout layout = new ServiceLayout(shape, REPLICA);
    for (int shard = 0; shard < layout.shards().size(); shard++) {
      List<Character> on = layout.ranksOf(shard).mapToObj(placed::charAt).toList();
      assertThat(on.stream().distinct()).as(placed).hasSize(Math.min(on.size(), nodes.length()));
    }
    var loads =
        nodes.chars().mapToLong(node -> placed.chars().filter(each -> each == node).count());
    assertThat(loads.summaryStatistics())
        .as(placed)
        .matches(all -> all.getMax() - all.getMin() <= 1 && all.getSum() == shape.size());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      value = {
        "shard=3,replica=2 ab",
        "shard=3,replica=2 abc",
        "shard=3,replica=2 abcdef",
        "replica=2,shard=3 abc",
        "x=2,replica=3,y=2 ab",
        "x=2,replica=3,y=2 abcde",
        "replica=3 abc"
      })
  @DisplayName("SA-35: the replicas of a shard start on different hosts, and ranks use all hosts")
  void startApart(String dimensions, String nodes) {
    shape = Shape.parse(dimensions);

    join("1", nodes.split(""));

    assertSpreadOver(nodes);
    assertThat(hosts.starts).isEqualTo(shape.size());
  }

  @ParameterizedTest
  @ValueSource(strings = {"shard=3,replica=2", "replica=2,shard=4", "shard=2,replica=3"})
  @DisplayName("SA-35: replicas stay apart while hosts join and crash")
  void stayApart(String dimensions) {
    shape = Shape.parse(dimensions);
    String nodes = "abcde";

    for (int count = 1; count <= nodes.length(); count++) {
      join("1", nodes.substring(count - 1, count));
      assertSpreadOver(nodes.substring(0, count));
    }
    for (int lost = 1; lost < nodes.length(); lost++) {
      hosts.remove(nodes.substring(lost - 1, lost));
      assertSpreadOver(nodes.substring(lost));
    }
  }

  @Test
  void aSecondHostOfAnotherVersionGetsAReplicaOfEachShard() {
    join("1", "a");

    join("2", "x");

    assertSpreadOver("ax");
  }

  @Test
  void aBrokenReleaseGetsNoSecondTry() {
    join("1", "a");
    hosts.fails = (node, rank) -> node.equals("x");
    join("2", "x");
    hosts.starts = 0;

    hosts.isBackingOff = false;
    hosts.obey();

    assertThat(hosts.layout()).isEqualTo("aaaaaa");
    assertThat(hosts.starts).isZero();
  }

  @Test
  @DisplayName("SA-35: a leaving host keeps one replica of each shard until the other one serves")
  void aLeavingHostStopsOneReplicaAtATime() {
    join("1", "a");
    scene.effectsOf(core -> core.services().moves().postpone());
    isSlow("b");
    join("1", "b");

    assertThat(hosts.isAboutToLeave("a")).isFalse();
    assertThat(hosts.layout()).isEqualTo("bababa");
    isSlow("");

    assertThat(hosts.layout()).isEqualTo("bbbbbb");
    assertThat(hosts.isAboutToLeave("a")).isTrue();
  }

  @Test
  void aRestartOfAllRanksWaitsUntilTheFirstReplicasHaveSettled() {
    join("1", "a", "b");
    hosts.starts = 0;
    ChangeReply restart = scene.restart(TRAIN, IntStream.range(0, 6).toArray());
    hosts.isSlow = (node, rank) -> rank % 2 == 0 && hosts.starts > 0;
    hosts.obey();
    hosts.isSettling = true;
    isSlow("");
    assertThat(hosts.starts).isEqualTo(3);
    assertThat(scene.remaining(restart).toString()).contains("train[1]", "another replica");

    hosts.isSettling = false;
    hosts.obey();

    assertThat(hosts.starts).isEqualTo(6);
  }

  @Test
  void aReplicaOnAnUnreachableHostDoesNotCount() {
    shape = Shape.parse("replica=2");
    join("1", "a", "b", "c");
    scene.unreachable("b");

    scene.drain("a");
    hosts.obey();
    assertThat(hosts.layout()).isEqualTo("ab");
    scene.reachable("b");
    hosts.obey();

    assertThat(hosts.layout()).isEqualTo("cb");
  }

  @Test
  @DisplayName("SA-35: while no member can start, a restart of all ranks spares the last replica")
  void aRestartWaitsForAFailingReplica() {
    shape = Shape.parse("replica=2");
    join("1", "a", "b");
    hosts.fails = (node, rank) -> rank == 0;
    hosts.obey();
    hosts.starts = 0;

    scene.restart(TRAIN, 1);
    hosts.obey();
    assertThat(hosts.starts).isZero();
    hosts.fails = (node, rank) -> false;
    hosts.obey();

    assertThat(hosts.starts).isPositive();
  }

  @Test
  void aReleaseThatMendsAFailingReplicaBecomesReady() {
    shape = Shape.parse("replica=2");
    hosts.hasPreparation = true;
    hosts.fails = (node, rank) -> node.equals("a") && rank == 1;
    join("1", "a");

    join("2", "x");

    assertThat(hosts.isReady("x", TRAIN)).isTrue();
    assertThat(scene.status(TRAIN).isUp()).isTrue();
  }

  @Test
  @DisplayName("SA-29: a host that declares no replicas gets no ranks of a service that has them")
  void theDimensionOfTheReplicasMustMatch() {
    join("1", "a");

    hosts.hasReplicas = "a"::equals;
    join("1", "b");

    assertThat(hosts.layout()).isEqualTo("aaaaaa");
    assertThat(hosts.isReady("b", TRAIN)).isFalse();
  }
}
