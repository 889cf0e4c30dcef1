package io.rankmesh.internal.controlplane.core.service.allocation;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.controlplane.core.service.model.NodeState;
import io.rankmesh.internal.controlplane.core.service.model.RolloutState;
import io.rankmesh.internal.protocol.service.ServiceReport.FailedStarts;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The states of nodes and of the cluster. See {@link Fleet} for the notation. */
class RolloutTest {
  private final Fleet fleet = new Fleet().nodes("abx", 0);
  private final Fleet.Node node = fleet.node("x");

  private RolloutState clusterState() {
    return fleet.host("x").service().cluster().state();
  }

  private void rankFailsOn(String name, int rank) {
    fleet.node(name).failed =
        new FailedStarts(
            Set.of(rank), "broken", /* hasCausedOutage= */ true, /* isBackingOff= */ true);
  }

  @ParameterizedTest
  @CsvSource({
    "aab, false, false, NEW",
    "axb, false, false, STARTING",
    "axb, false, true, REJECTED",
    "axb, true, false, READY",
    "axb, true, true, SUSPECT"
  })
  void aNodeHasOneState(String layout, boolean isReady, boolean hasFailed, NodeState expected) {
    fleet.index("part=3", 0, layout);
    node.isReady = isReady;
    if (hasFailed) {
      rankFailsOn("x", /* rank= */ 0);
    }

    assertThat(fleet.host("x").state()).isEqualTo(expected);
  }

  @Test
  void inAnUpdateOnlyAFailureOnTheOtherVersionExcusesANode() {
    fleet.index("part=4", 0, "abxx");
    List.of("b", "x").forEach(name -> fleet.node(name).version = "2");
    node.isReady = false;
    node.failing = Set.of(3);
    List.of("b", "x").forEach(name -> rankFailsOn(name, /* rank= */ 3));
    assertThat(fleet.host("x").state()).isEqualTo(NodeState.REJECTED);

    rankFailsOn("a", /* rank= */ 3);
    assertThat(fleet.host("x").state()).isEqualTo(NodeState.STARTING);
  }

  @Test
  void ifNoOldNodeHasRoomToTryAShardItsFailureOnTwoNewNodesCounts() {
    fleet.nodes("abx", 2).index("replica=2,shard=3", 1, "aabbxx");
    List.of("b", "x").forEach(name -> fleet.node(name).version = "2");
    fleet.node("x").isReady = false;
    fleet.node("x").failing = Set.of(5);
    fleet.node("b").queued = Set.of(2);
    rankFailsOn("x", /* rank= */ 5);
    assertThat(fleet.host("x").state()).isEqualTo(NodeState.REJECTED);

    rankFailsOn("b", /* rank= */ 2);
    assertThat(fleet.host("x").state()).isEqualTo(NodeState.STARTING);
  }

  @Test
  void aMoveThatCanBeCancelledDoesNotChangeTheStateOfItsNewHost() {
    fleet.nodes("abx", /* capacity= */ 2).index("part=5", /* rankBytes= */ 1, "aabbx");
    fleet.node("x").failing = Set.of(4);
    rankFailsOn("x", /* rank= */ 4);
    assertThat(fleet.host("x").state()).isEqualTo(NodeState.READY);

    fleet.moving(/* rank= */ 0, "x");

    assertThat(fleet.host("x").state()).isEqualTo(NodeState.READY);
  }

  @Test
  void mixedVersionsAreAnUpdateOnlyWhileSomethingChanges() {
    fleet.index("part=3", 0, "abx");
    assertThat(clusterState()).isEqualTo(RolloutState.STABLE);
    fleet.isJoining = true;
    assertThat(clusterState()).isEqualTo(RolloutState.JOINING);
    node.version = "2";
    assertThat(clusterState()).isEqualTo(RolloutState.UPDATING);
    fleet.isJoining = false;
    assertThat(clusterState()).isEqualTo(RolloutState.MIXED);
    node.isReady = false;
    assertThat(clusterState()).isEqualTo(RolloutState.UPDATING);
  }
}
