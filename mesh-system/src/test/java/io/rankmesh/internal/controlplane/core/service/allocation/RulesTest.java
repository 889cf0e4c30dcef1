package io.rankmesh.internal.controlplane.core.service.allocation;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.Availability;
import io.rankmesh.internal.controlplane.core.service.rules.Purpose;
import io.rankmesh.internal.protocol.service.ServiceReport.FailedStarts;
import io.rankmesh.service.WaitReason;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What each rule says to a rank on a node. See {@link Fleet} for the notation. */
class RulesTest {
  private final Fleet fleet = new Fleet().nodes("abc", 20);

  private static Ruling no(WaitReason reason) {
    return new Ruling.No(reason);
  }

  private static Ruling waitFor(WaitReason reason) {
    return new Ruling.Wait(reason);
  }

  @ParameterizedTest
  @EnumSource(names = {"LEAVING", "DEDICATED"})
  void aNodeThatIsNotUsableTakesNothing(Availability availability) {
    fleet.index("part=1", 0, "-").node("a").availability = availability;

    assertThat(fleet.ruling(0, "a")).isEqualTo(no(WaitReason.NO_HOST));
    assertThat(fleet.ruling(0, "b")).isEqualTo(Ruling.YES);
  }

  @Test
  @DisplayName("SA-38: a rank waits for a silent node only if that has room")
  void aRankWaitsForASilentNodeThatHasRoom() {
    fleet.index("part=3", 20, "ab?").node("c").availability = Availability.UNREACHABLE;
    assertThat(fleet.plan().obstacles())
        .containsValue(new Ruling.Wait(WaitReason.HOST_UNREACHABLE));

    fleet.node("c").capacity = 19;
    assertThat(fleet.plan().obstacles()).containsValue(new Ruling.No(WaitReason.NO_ROOM));
  }

  @Test
  @DisplayName("SA-37: a rank may fill a node, but not exceed it")
  void aRankMayFillANodeButNotExceedIt() {
    fleet.index("part=1", 20, "-").node("a").capacity = 19;

    assertThat(fleet.ruling(0, "a")).isEqualTo(no(WaitReason.TOO_LARGE));
    assertThat(fleet.ruling(0, "b")).isEqualTo(Ruling.YES);
  }

  @Test
  @DisplayName("SA-37: the ranks of all services share a node")
  void theRanksOfAllServicesShareANode() {
    fleet.index("part=3", 10, "ab-").service(new WorldId("words"), "part=1", 1, "a");

    assertThat(fleet.ruling(2, "a")).isEqualTo(no(WaitReason.NO_ROOM));
    assertThat(fleet.ruling(2, "b")).isEqualTo(Ruling.YES);
  }

  @Test
  @DisplayName("SA-37: a moving rank takes memory on both nodes")
  void aMovingRankTakesMemoryOnBothNodes() {
    fleet.index("part=4", 10, "aab-").moving(0, "b");

    assertThat(fleet.ruling(3, "a")).isEqualTo(waitFor(WaitReason.FREEING_ROOM));
    assertThat(fleet.ruling(3, "b")).isEqualTo(no(WaitReason.NO_ROOM));
  }

  @Test
  @DisplayName("SA-47: no rank waits for the room of a move whose load is overdue")
  void aMoveThatHangsFreesNoRoom() {
    fleet.index("part=4", 10, "aab-").moving(0, "b").node("b").overdue = Set.of(0);

    assertThat(fleet.ruling(3, "a")).isEqualTo(no(WaitReason.NO_ROOM));
  }

  @Test
  @DisplayName("SA-37: a value takes memory until it is closed")
  void aValueTakesMemoryUntilItIsClosed() {
    fleet.index("part=3", 10, "ab-").node("a").closing = Set.of(1);

    assertThat(fleet.ruling(2, "a")).isEqualTo(waitFor(WaitReason.FREEING_ROOM));
  }

  @Test
  @DisplayName("SA-35: a moving replica keeps the other one off both nodes")
  void aMovingReplicaKeepsTheOtherOffBothNodes() {
    fleet.index("replica=2,shard=1", 0, "a?").moving(0, "b");

    assertThat(fleet.ruling(1, "a")).isEqualTo(no(WaitReason.REPLICA_ON_HOST));
    assertThat(fleet.ruling(1, "b")).isEqualTo(no(WaitReason.REPLICA_ON_HOST));
    assertThat(fleet.ruling(1, "c")).isEqualTo(Ruling.YES);
  }

  @Test
  void theLastServingReplicaMovesOnlyIfItMust() {
    fleet.index("replica=2,shard=1", 0, "ab").node("b").failing = Set.of(1);

    assertThat(fleet.ruling(0, "c")).isEqualTo(waitFor(WaitReason.LAST_REPLICA));
    assertThat(fleet.ruling(1, "c")).isEqualTo(Ruling.YES);
    fleet.node("a").availability = Availability.LEAVING;
    assertThat(fleet.ruling(0, "c")).isEqualTo(Ruling.YES);
  }

  @Test
  void duringABackoffANodeGetsOnlyRanksThatCannotWait() {
    fleet.index("part=4", 0, "aac?").node("b").failed =
        new FailedStarts(Set.of(0), "disk full", false, true);
    fleet.node("c").availability = Availability.LEAVING;

    assertThat(fleet.ruling(0, "b")).isEqualTo(waitFor(WaitReason.FAILED_START));
    assertThat(fleet.ruling(1, "b")).isEqualTo(waitFor(WaitReason.FAILED_START));
    assertThat(fleet.ruling(2, "b")).as("a rank that must leave").isEqualTo(Ruling.YES);
    assertThat(fleet.ruling(3, "b")).as("a lost rank").isEqualTo(Ruling.YES);
  }

  @Test
  void aNodeThatHasTakenARankDownGetsAnotherTryOnlyFromItsOwnVersion() {
    fleet.index("part=2", 0, "ac").node("b").failed =
        new FailedStarts(Set.of(0), "no such column", true, false);
    fleet.node("a").version = "0";

    assertThat(fleet.ruling(0, "b")).isEqualTo(no(WaitReason.FAILED_START));
    assertThat(fleet.ruling(1, "b")).isEqualTo(Ruling.YES);
  }

  @Test
  @DisplayName("SA-40: only further replicas that have never run wait for nodes that are joining")
  void onlyNewFurtherReplicasWaitForJoiningNodes() {
    fleet.index("replica=2,shard=3", 0, "aa--?-").isJoining = true;

    assertThat(fleet.ruling(3, "b")).isEqualTo(waitFor(WaitReason.NODE_JOINED));
    assertThat(fleet.ruling(4, "b")).isEqualTo(Ruling.YES);
    assertThat(fleet.ruling(2, "b")).isEqualTo(Ruling.YES);
  }

  @Test
  void inAnUpdateANewServiceLeavesRoomForTheRunningOnes() {
    fleet.index("part=2", 10, "c-").service(new WorldId("words"), "part=2", 5, "ab");
    fleet.node("c").version = "2";
    assertThat(fleet.ruling(1, "c")).isEqualTo(Ruling.YES);

    fleet.isJoining = true;
    assertThat(fleet.ruling(1, "c")).isEqualTo(no(WaitReason.UPDATE_IN_PROGRESS));
  }

  @Test
  void inAnUpdateFurtherReplicasTakeNoMoreThanTheirShareAndNoSharedZone() {
    fleet.index("replica=2,shard=3", 0, "aacc--").isJoining = true;
    fleet.node("c").version = "2";
    fleet.node("a").zone = Optional.of("east");
    fleet.node("b").zone = Optional.of("east");
    fleet.node("c").zone = Optional.of("west");

    assertThat(fleet.ruling(4, "c")).isEqualTo(no(WaitReason.UPDATE_IN_PROGRESS));
    assertThat(fleet.ruling(4, "b")).isEqualTo(no(WaitReason.UPDATE_IN_PROGRESS));
    assertThat(fleet.ruling(5, "b")).isEqualTo(Ruling.YES);
  }

  @Test
  void roomThatAnUpdateKeepsFreeIsNotReportedAsMissing() {
    fleet.index("part=2", 10, "c-").service(new WorldId("words"), "part=2", 5, "ab").isJoining =
        true;
    fleet.node("c").version = "2";
    List.of("a", "b").forEach(node -> fleet.node(node).capacity = 10);

    assertThat(fleet.plan().obstacles())
        .containsEntry(1, new Ruling.No(WaitReason.UPDATE_IN_PROGRESS));
  }

  @Test
  void theReasonForAWaitIsThatOfTheNodeThatCameClosest() {
    fleet.index("replica=2,shard=2", 20, "bc??").node("a").capacity = 1;

    assertThat(fleet.plan().obstacles())
        .containsOnlyKeys(2, 3)
        .containsValue(new Ruling.No(WaitReason.NO_ROOM));
  }

  @Test
  void aShardAvoidsANodeOnWhichItsCloseIsStuck() {
    fleet.index("part=2", 20, "??").node("a").blocked = Set.of(0);
    assertThat(fleet.ruling(0, "a")).isEqualTo(no(WaitReason.CALL_STUCK));
    assertThat(fleet.ruling(1, "a")).as("a deletion holds no memory").isEqualTo(Ruling.YES);

    fleet.node("a").closing = Set.of(0);
    assertThat(fleet.ruling(1, "a"))
        .as("nothing waits for a stuck close")
        .isEqualTo(no(WaitReason.NO_ROOM));
  }

  @Test
  void aNodeWithFailedStartsGetsProbesButNoBalance() {
    fleet.index("part=2", 0, "aa").node("b").failed =
        new FailedStarts(
            Set.of(0), "disk full", /* hasCausedOutage= */ false, /* isBackingOff= */ false);

    assertThat(fleet.ruling(1, "b", Purpose.BALANCE)).isInstanceOf(Ruling.Declined.class);
    assertThat(fleet.ruling(1, "b", Purpose.PROBE)).isEqualTo(Ruling.YES);
    assertThat(fleet.ruling(1, "c", Purpose.BALANCE)).isEqualTo(Ruling.YES);
  }

  @Test
  void aMoveForBalanceWaitsForCalmButATrialDoesNot() {
    fleet.index("part=2", 0, "aa").isJoining = true;

    assertThat(fleet.ruling(0, "b", Purpose.BALANCE)).isEqualTo(waitFor(WaitReason.NODE_JOINED));
    assertThat(fleet.ruling(0, "b", Purpose.TRIAL)).isEqualTo(Ruling.YES);
  }
}
