package io.rankmesh.internal.controlplane.core.service;

import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_0;
import static io.rankmesh.internal.controlplane.core.service.ServiceHosts.VERSION_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.WorldCause.MoveDelayed;
import io.rankmesh.internal.controlplane.core.Given;
import io.rankmesh.internal.controlplane.core.Scene;
import io.rankmesh.service.WaitReason;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The reasons that the subscribers of a service get for a move that waits. */
class DelayedMovesTest {
  private static final RankSet FIRST_RANK = RankSet.range(0, 1);

  private final Scene scene = new Scene();
  private final ServiceHosts hosts = new ServiceHosts(scene);
  private Map<WorldId, Shape> services = Map.of(TRAIN, Shape.parse("part=2"));

  private void nodesJoin(String... nodes) {
    hosts.nodesJoin(services, VERSION_1, nodes);
  }

  @Test
  @DisplayName("SA-36: a rebalance names the leaving node that it waits for")
  void aRebalanceWaitsForALeavingNode() {
    nodesJoin("a");
    scene.nodeAsksToLeave("control");
    nodesJoin("b");
    assertThat(hosts.delayedMoves())
        .containsExactly(
            new MoveDelayed(FIRST_RANK, WaitReason.NODE_LEAVING, Optional.of("control")));

    scene.nodeIsRemoved("control");
    hosts.runUntilIdle();
    assertThat(hosts.delayedMoves()).isEmpty();
  }

  @Test
  @DisplayName("SA-36: the late report of a node that is no longer a member holds up no move")
  void aNodeThatIsGoneHoldsUpNothing() {
    nodesJoin("a");

    assertThat(scene.worlds.hosts().aboutToLeave(Given.node("gone"))).isTrue();
    assertThat(scene.worlds.hosts().reportsLeaving(Given.node("gone"))).isTrue();

    nodesJoin("b");
    assertThat(hosts.hostOfEachRank()).isEqualTo("ba");
  }

  @Test
  void aNodeIsNotReleasedBeforeTheMembersAreKnown() {
    scene.newControlPlaneLoadsRecords();

    assertThat(scene.worlds.hosts().aboutToLeave(Given.node("new"))).isFalse();
    assertThat(scene.worlds.hosts().reportsLeaving(Given.node("new"))).isFalse();
  }

  @Test
  void aHostThatLeavesBeforeItHasAnnouncedItselfGetsNoRanks() {
    nodesJoin("a");
    scene.hostIsUpButUnannounced("b");
    scene.worlds.hosts().reportsLeaving(Given.node("b"));

    nodesJoin("b");
    hosts.nodeIsRemoved("a");
    assertThat(hosts.memberStarts).as("only those on a").isEqualTo(2);
  }

  @Test
  void aRebalanceWaitsAfterAJoin() {
    nodesJoin("a");
    hosts.skipsRebalanceDelay = false;
    nodesJoin("b");

    assertThat(hosts.delayedMoves())
        .containsExactly(new MoveDelayed(FIRST_RANK, WaitReason.NODE_JOINED, Optional.empty()));
  }

  @Test
  void theRanksOfALeavingHostWaitForAnotherHost() {
    nodesJoin("a");
    hosts.asksToShutDown("a");

    assertThat(hosts.delayedMoves())
        .containsExactly(
            new MoveDelayed(RankSet.range(0, 2), WaitReason.NO_HOST, Optional.empty()));
  }

  @Test
  void aRestartWaitsForAnUnreachableHost() {
    nodesJoin("a");
    scene.nodeBecomesUnreachable("a");
    scene.requestRestart(TRAIN_0);
    hosts.runUntilIdle();
    assertThat(hosts.delayedMoves())
        .containsExactly(
            new MoveDelayed(FIRST_RANK, WaitReason.HOST_UNREACHABLE, Optional.of("a")));
  }

  @Test
  void furtherRanksWaitForTheTrialOfAHostOrForOtherSwitches() {
    services = Map.of(TRAIN, Shape.parse("part=8"));
    nodesJoin("a");
    hosts.isStillLoading = (node, rank) -> !node.equals("a");
    hosts.skipsRebalanceDelay = false;
    nodesJoin("b", "c", "d");
    hosts.rebalanceDelayPasses();

    assertThat(hosts.delayedMoves())
        .map(MoveDelayed.class::cast)
        .map(delay -> delay.reason() + " " + delay.node().orElse("-"))
        .containsExactlyInAnyOrder("HOST_ON_TRIAL b", "HOST_ON_TRIAL c", "OTHER_SWITCHES -");
  }

  @Test
  void theLastReplicaWaitsForAnother() {
    services = Map.of(TRAIN, Shape.parse("replica=2,shard=1"));
    hosts.isStillLoading = (node, rank) -> rank == 1;
    nodesJoin("a", "b");
    scene.requestRestart(TRAIN_0);
    hosts.runUntilIdle();

    assertThat(hosts.delayedMoves())
        .containsExactly(new MoveDelayed(FIRST_RANK, WaitReason.LAST_REPLICA, Optional.empty()));
  }
}
