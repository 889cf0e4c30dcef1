package io.rankmesh.internal.controlplane.core.service;

import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_0;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_1;
import static io.rankmesh.internal.controlplane.core.service.ServiceHosts.VERSION_1;
import static io.rankmesh.internal.controlplane.core.service.ServiceHosts.VERSION_2;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.Scene;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.service.WaitReason;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the ranks of services move, and when their hosts are ready. */
class ServiceMovesTest {
  private final Scene scene = new Scene();
  private final ServiceHosts hosts = new ServiceHosts(scene);
  private Map<WorldId, Shape> services = Map.of(TRAIN, Shape.parse("part=6"));

  private void nodesJoin(String version, String... nodes) {
    hosts.nodesJoin(services, version, nodes);
  }

  private void loadsFinishExceptOn(String... nodes) {
    hosts.isStillLoading = (node, rank) -> List.of(nodes).contains(node);
    hosts.runUntilIdle();
  }

  private void allLoadsFinish() {
    loadsFinishExceptOn();
  }

  private long ranksOn(String node) {
    return hosts.ranksOn(node);
  }

  private List<WorldCause> causes() {
    return scene.snapshot(TRAIN).problems().others();
  }

  /** Runs one round of planning, and keeps only its effects. The hosts don't obey them. */
  private void planOneRound() {
    scene.forgetEffects();
    scene.deadlineExpires(new Deadline.Planning(WorldId.SYSTEM));
  }

  /** Lets b prepare ranks 0 to 2 of a. */
  private void bBeginsToPrepareHalfOfTheRanksOfA() {
    hosts.hasPreparation = true;
    nodesJoin(VERSION_1, "a");
    loadsFinishExceptOn("b");
    nodesJoin(VERSION_1, "b");
    assertThat(hosts.ranksPreparingOn("b", TRAIN)).isEqualTo(RankSet.range(0, 3));
  }

  @Test
  @DisplayName("SA-32: a member serves until its new host has prepared its rank")
  void preparesAndThenMoves() {
    bBeginsToPrepareHalfOfTheRanksOfA();
    assertThat(hosts.hostOfEachRank()).isEqualTo("aaaaaa");
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(causes())
        .containsExactly(new WorldCause.Loading("b", RankSet.range(0, 3), /* isAhead= */ true));
    assertThat(hosts.isReady("b", TRAIN)).isFalse();

    allLoadsFinish();

    assertThat(hosts.hostOfEachRank()).isEqualTo("bbbaaa");
    assertThat(hosts.isReady("b", TRAIN)).isTrue();
  }

  @Test
  @DisplayName("SA-32: a failed preparation cancels its move, which is tried again after a backoff")
  void aFailedPreparationStopsNoMember() {
    bBeginsToPrepareHalfOfTheRanksOfA();
    hosts.failsToLoad = (node, rank) -> node.equals("b");
    allLoadsFinish();
    assertThat(hosts.memberStarts).isEqualTo(6);
    assertThat(hosts.ranksPreparingOn("b", TRAIN)).isEqualTo(RankSet.none());
    assertThat(hosts.isReady("b", TRAIN)).isFalse();

    hosts.failsToLoad = (node, rank) -> false;
    hosts.isBackingOff = false;
    hosts.runUntilIdle();

    assertThat(ranksOn("b")).isEqualTo(3);
    assertThat(hosts.isReady("b", TRAIN)).isTrue();
  }

  @Test
  void theLossOfTheNewHostStopsNoMember() {
    bBeginsToPrepareHalfOfTheRanksOfA();

    hosts.nodeIsRemoved("b");

    assertThat(hosts.memberStarts).isEqualTo(6);
    assertThat(causes()).isEmpty();
  }

  @Test
  void theStopOfAServiceCancelsItsPreparations() {
    bBeginsToPrepareHalfOfTheRanksOfA();

    scene.requestStop(TRAIN);
    hosts.runUntilIdle();

    assertThat(hosts.ranksPreparingOn("b", TRAIN)).isEqualTo(RankSet.none());
  }

  @Test
  void aPreparationOutlivesItsControlPlane() {
    bBeginsToPrepareHalfOfTheRanksOfA();

    scene.newControlPlaneTakesOver();
    scene.takeoverTimesOut();
    hosts.nodeDeclares("a", services);
    hosts.nodeDeclares("b", services);
    hosts.runUntilIdle();

    assertThat(hosts.ranksPreparingOn("b", TRAIN)).isEqualTo(RankSet.range(0, 3));
    assertThat(hosts.hostOfEachRank()).isEqualTo("aaaaaa");
  }

  @Test
  void aLeavingHostWaitsOnlyWhileAnotherOneIsPreparing() {
    bBeginsToPrepareHalfOfTheRanksOfA();

    assertThat(hosts.asksToShutDown("a")).isFalse();
    assertThat(hosts.ranksPreparingOn("b", TRAIN).size()).isEqualTo(6);
    assertThat(hosts.asksToShutDown("b")).isTrue();
    assertThat(hosts.asksToShutDown("a")).isTrue();
  }

  @Test
  void onlyAForcedDrainDoesNotWaitForThePreparations() {
    bBeginsToPrepareHalfOfTheRanksOfA();

    ChangeReply drain = scene.requestDrain("a");
    hosts.runUntilIdle();
    assertThat(scene.remainingStepsOf(drain)).contains("train[5]: being prepared on b");
    scene.requestForcedDrain("a");
    hosts.runUntilIdle();

    assertThat(hosts.hostOfEachRank()).isEqualTo("bbbbbb");
  }

  @Test
  @DisplayName("SA-33: a host on which members can't start gets one rank, and gives it back")
  void aBrokenHostGivesItsRankBack() {
    nodesJoin(VERSION_1, "a");
    hosts.failsToLoad = (node, rank) -> node.equals("b");

    nodesJoin(VERSION_1, "b");

    assertThat(hosts.hostOfEachRank()).isEqualTo("aaaaaa");
    assertThat(hosts.memberStarts).isEqualTo(8);
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
    assertThat(causes()).singleElement().isInstanceOf(WorldCause.CannotStart.class);
  }

  @Test
  @DisplayName("SA-34: without a preparation, a broken release stalls at its second node")
  void aBrokenReleaseStalls() {
    nodesJoin(VERSION_1, "a", "b", "c");
    hosts.failsToLoad = (node, rank) -> "xy".contains(node);
    nodesJoin(VERSION_2, "x");
    hosts.nodeLeaves("c");

    nodesJoin(VERSION_2, "y");
    nodesJoin(VERSION_1, "r");

    assertThat(hosts.isReady("y", TRAIN)).isFalse();
    assertThat(hosts.isReady("r", TRAIN)).isTrue();
    assertThat(hosts.hostOfEachRank()).matches("[abr]{6}");
    hosts.memberStarts = 0;
    hosts.isBackingOff = false;
    hosts.runUntilIdle();
    assertThat(hosts.memberStarts).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @DisplayName("SA-34: a rank that fails everywhere makes its world unhealthy, and no host unready")
  void aCorruptShardIsNoHostsFault(boolean hasPreparation) {
    hosts.hasPreparation = hasPreparation;
    hosts.failsToLoad = (node, rank) -> rank == 1;
    nodesJoin(VERSION_1, "a", "b");
    nodesJoin(VERSION_1, "c");

    assertThat(List.of("a", "b", "c")).allMatch(node -> hosts.isReady(node, TRAIN));
    String healthy = new StringBuilder(hosts.hostOfEachRank()).deleteCharAt(1).toString();
    assertThat(List.of('a', 'b', 'c'))
        .map(node -> healthy.chars().filter(host -> host == node).count())
        .containsExactlyInAnyOrder(1L, 2L, 2L);
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
    assertThat(scene.subscribersCopy().rank(1).proc().orElseThrow().failure().orElseThrow())
        .contains("disk full");
  }

  @Test
  @DisplayName("SA-33: a service is not LIVE while a member is loading")
  void aLoadingMemberIsVisible() {
    loadsFinishExceptOn("a");
    nodesJoin(VERSION_1, "a");
    assertThat(scene.status(TRAIN).isUp()).isFalse();
    assertThat(scene.subscribersCopy().toSnapshot().procs()).allMatch(ProcInfo::isLoading);
    assertThat(hosts.isReady("a", TRAIN)).isFalse();

    allLoadsFinish();

    assertThat(scene.subscribersCopy().toSnapshot().procs()).noneMatch(ProcInfo::isLoading);
    assertThat(hosts.isReady("a", TRAIN)).isTrue();
  }

  @Test
  void fewRanksAreDownAtATimeButEndlessLoadsHoldUpNoOthers() {
    nodesJoin(VERSION_1, "a");
    loadsFinishExceptOn("b", "c");
    hosts.skipsRebalanceDelay = false;
    nodesJoin(VERSION_1, "b", "c", "d");
    hosts.rebalanceDelayPasses();
    assertThat(hosts.hostOfEachRank()).isEqualTo("bcaaaa");

    scene.deadlineExpires(new Deadline.Switches(WorldId.SYSTEM));
    hosts.runUntilIdle();

    assertThat(hosts.hostOfEachRank()).contains("d");
  }

  @Test
  void smallServicesShareAllHosts() {
    services =
        IntStream.range(0, 12)
            .boxed()
            .collect(Collectors.toMap(i -> new WorldId("feed" + i), i -> Shape.of(1)));

    nodesJoin(VERSION_1, "a", "b", "c");

    assertThat(List.of("a", "b", "c")).allMatch(node -> ranksOn(node) == 4);
  }

  @Test
  void aStuckMemberFailsItsRestartAndHoldsUpNoOther() {
    nodesJoin(VERSION_1, "a");
    hosts.membersThatIgnoreStops = Set.of(TRAIN_0);
    ChangeReply restart = scene.requestRestart(TRAIN_0);

    nodesJoin(VERSION_1, "b");

    assertThat(scene.failureOf(restart)).contains("host a", "train[0]", "handling Query");
    assertThat(hosts.hostOfEachRank()).isEqualTo("abbbaa");
    assertThat(scene.status(TRAIN)).isInstanceOf(WorldStatus.Unhealthy.class);
  }

  @Test
  void aHostIsOnTrialUntilItsFirstMemberHasSettled() {
    bBeginsToPrepareHalfOfTheRanksOfA();
    hosts.haveMembersJustStarted = true;

    allLoadsFinish();

    assertThat(hosts.hostOfEachRank()).isEqualTo("baaaaa");
    assertThat(hosts.isReady("b", TRAIN)).isFalse();
  }

  @Test
  void aRebalanceTakesNoRankFromANewHostBeforeItIsReady() {
    hosts.hasPreparation = true;
    services = Map.of(TRAIN, Shape.of(1), Scene.EVAL, Shape.of(1));
    nodesJoin(VERSION_1, "a", "b");
    hosts.skipsRebalanceDelay = false;
    nodesJoin(VERSION_1, "c");
    hosts.haveMembersJustStarted = true;
    services.keySet().forEach(service -> scene.requestMoveTo("c", service.proc(0)));
    hosts.runUntilIdle();

    hosts.rebalanceDelayPasses();
    assertThat(ranksOn("c")).isEqualTo(2);

    hosts.haveMembersJustStarted = false;
    hosts.runUntilIdle();
    assertThat(ranksOn("c")).isEqualTo(1);
  }

  @Test
  void theSecondNodeOfAReleaseWaitsForTheMembersOfTheFirst() {
    nodesJoin(VERSION_1, "a", "b");
    loadsFinishExceptOn("x");
    nodesJoin(VERSION_2, "x");
    hosts.nodeLeaves("b");

    nodesJoin(VERSION_2, "y");
    assertThat(hosts.isReady("y", TRAIN)).isFalse();
    allLoadsFinish();
    assertThat(hosts.isReady("y", TRAIN)).isTrue();
  }

  @Test
  void aCorruptShardStallsNoUpdate() {
    hosts.failsToLoad = (node, rank) -> rank == 1;
    nodesJoin(VERSION_1, "a");

    nodesJoin(VERSION_2, "x");

    assertThat(hosts.isReady("x", TRAIN)).isTrue();
  }

  @Test
  void aRequestedMoveNeedsNoRoomAndFailsWithItsPreparation() {
    hosts.hasPreparation = true;
    nodesJoin(VERSION_1, "a", "b");
    hosts.failsToLoad = (node, rank) -> node.equals("b") && rank == 0;

    ChangeReply move = scene.requestMove(TRAIN_0);
    hosts.runUntilIdle();

    assertThat(scene.failureOf(move)).contains("train[0]", "disk full");
    assertThat(hosts.memberStarts).isEqualTo(6);
    assertThat(hosts.asksToShutDown("a")).as("b may succeed after its backoff").isFalse();
  }

  @Test
  void theFirstNodeOfAReleaseTriesServicesBeyondItsShare() {
    hosts.hasPreparation = true;
    services = Map.of(TRAIN, Shape.of(1), Scene.EVAL, Shape.of(1));
    nodesJoin(VERSION_1, "a", "b");

    hosts.nodeJoinsAndBecomesReady(services, VERSION_2, "x");

    assertThat(hosts.hostOfEachRank()).isEqualTo("xx");
  }

  @Test
  void subscribersLearnWhatAMoveWaitsFor() {
    bBeginsToPrepareHalfOfTheRanksOfA();
    assertThat(scene.subscribersCopy().toSnapshot().problems().others())
        .containsExactly(new WorldCause.Loading("b", RankSet.range(0, 3), /* isAhead= */ true));

    hosts.failsToLoad = (node, rank) -> node.equals("b");
    allLoadsFinish();

    assertThat(scene.subscribersCopy().toSnapshot().problems().others())
        .singleElement()
        .isInstanceOf(WorldCause.CannotStart.class);
  }

  @Test
  @DisplayName("SA-34: a new release that has failed to prepare its ranks gets another try")
  void aReleaseRecoversFromAFailedPreparation() {
    hosts.hasPreparation = true;
    nodesJoin(VERSION_1, "a", "b", "c");
    hosts.failsToLoad = (node, rank) -> node.equals("x");
    nodesJoin(VERSION_2, "x");
    assertThat(ranksOn("x")).isZero();
    assertThat(hosts.isReady("x", TRAIN)).isFalse();

    hosts.failsToLoad = (node, rank) -> false;
    hosts.isBackingOff = false;
    hosts.runUntilIdle();

    assertThat(ranksOn("x")).isEqualTo(1);
    assertThat(hosts.isReady("x", TRAIN)).isTrue();
  }

  @Test
  void theRankOfALostHostIsPlacedEvenIfItHasFailedOnAllOthers() {
    bBeginsToPrepareHalfOfTheRanksOfA();
    hosts.failsToLoad = (node, rank) -> node.equals("b");
    allLoadsFinish();
    hosts.failsToLoad = (node, rank) -> false;

    hosts.nodeIsRemoved("a");

    assertThat(hosts.hostOfEachRank()).isEqualTo("bbbbbb");
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  void aFailedMoveLeavesTheMovesOfOtherRanksAlone() {
    hosts.hasPreparation = true;
    nodesJoin(VERSION_1, "a", "b");
    hosts.failsToLoad = (node, rank) -> node.equals("b") && rank == 0;
    hosts.isStillLoading = (node, rank) -> node.equals("a") && rank == 1;
    ChangeReply slow = scene.requestMove(TRAIN_1);
    ChangeReply failing = scene.requestMove(TRAIN_0);

    hosts.runUntilIdle();

    assertThat(scene.failureOf(failing)).contains("train[0]");
    assertThat(scene.remainingStepsOf(slow)).containsExactly("train[1]: being prepared on a");
  }

  @Test
  void theTimeoutOfAMoveIncludesTheTimeForItsPreparation() {
    hosts.hasPreparation = true;
    nodesJoin(VERSION_1, "a", "b");

    scene.requestMove(TRAIN_0);

    Duration timeout = Scene.LIMITS.changeTimeout().plus(Scene.LIMITS.gracePeriod()).plusMinutes(1);
    assertThat(scene.effects())
        .contains(new Effect.StartDeadline(new Deadline.Stalled(TRAIN), timeout));
  }

  @Test
  void onlyANewSwitchStartsTheTimeoutOfSwitches() {
    Deadline switches = new Deadline.Switches(WorldId.SYSTEM);
    nodesJoin(VERSION_1, "a");
    scene.hostHasVersion("b", VERSION_1);
    scene.hostsArrive("b");
    hosts.nodeDeclares("b", services);
    scene.effectsOf(core -> core.services().moves().resume());
    planOneRound();
    assertThat(scene.runningDeadlines())
        .as("moves are only planned so far")
        .doesNotContain(switches);

    planOneRound();
    hosts.followPlans();
    planOneRound();
    assertThat(scene.terminateRequests()).hasSize(1);
    assertThat(scene.runningDeadlines()).contains(switches);

    planOneRound();
    assertThat(scene.runningDeadlines()).doesNotContain(switches);
  }

  @Test
  void aLargeServiceSwitchesATenthOfItsRanksAtATime() {
    services = Map.of(TRAIN, Shape.parse("part=40"));
    nodesJoin(VERSION_1, "a");
    hosts.memberStarts = 0;
    loadsFinishExceptOn("b", "c", "d", "e", "f");
    hosts.skipsRebalanceDelay = false;
    nodesJoin(VERSION_1, "b", "c", "d", "e", "f");

    hosts.rebalanceDelayPasses();

    assertThat(hosts.memberStarts).isEqualTo(4);
  }

  @Test
  void aHostWithAPreparationIsNotReadyBeforeItKnowsItsRanks() {
    hosts.hasPreparation = true;
    nodesJoin(VERSION_1, "a");
    hosts.skipsRebalanceDelay = false;

    nodesJoin(VERSION_1, "b", "c", "d", "e", "f", "g");
    assertThat(hosts.isReady("g", TRAIN)).isFalse();

    hosts.rebalanceDelayPasses();
    assertThat(hosts.isReady("g", TRAIN)).isTrue();
  }

  @Test
  void aLeavingHostDoesNotWaitForRanksThatNeedNoPreparation() {
    nodesJoin(VERSION_1, "a", "b");
    loadsFinishExceptOn("b");

    assertThat(hosts.asksToShutDown("a")).isTrue();
  }

  @Test
  void theFirstNodeOfAReleaseTriesOnlySomeOfManySmallServices() {
    hosts.hasPreparation = true;
    services =
        IntStream.range(0, 6)
            .boxed()
            .collect(Collectors.toMap(i -> new WorldId("feed" + i), i -> Shape.of(1)));
    nodesJoin(VERSION_1, "a", "b", "c");

    hosts.nodeJoinsAndBecomesReady(services, VERSION_2, "x");

    assertThat(ranksOn("x")).as("twice the ranks of an old node").isEqualTo(4);
  }

  @Test
  @DisplayName(
      "SA-34: a new version is tried with one rank on its first node, and none on its second")
  void onlyTheFirstNodeOfAReleaseIsTried() {
    hosts.hasPreparation = true;
    nodesJoin(VERSION_1, "a", "b");

    hosts.nodeJoinsAndBecomesReady(services, VERSION_2, "x");
    hosts.nodeJoinsAndBecomesReady(services, VERSION_2, "y");

    assertThat(ranksOn("x")).isEqualTo(1);
    assertThat(ranksOn("y")).isZero();
  }

  @Test
  @DisplayName("SA-42: a canary gets its share and keeps it, and added nodes get theirs")
  void versionsMayStayMixed() {
    hosts.hasPreparation = true;
    services = Map.of(TRAIN, Shape.parse("part=12"));
    nodesJoin(VERSION_1, "a", "b", "c");

    nodesJoin(VERSION_2, "k");
    assertThat(ranksOn("k")).isEqualTo(3);

    nodesJoin(VERSION_1, "d", "e");
    assertThat(List.of("a", "b", "c", "d", "e", "k")).allMatch(node -> ranksOn(node) == 2);
  }

  @Test
  @DisplayName("SA-34: the only node of a new service is not ready while some of its ranks fail")
  void aNodeIsNotReadyWhileItsRanksFail() {
    hosts.hasPreparation = true;
    hosts.failsToLoad = (node, rank) -> rank >= 2;
    nodesJoin(VERSION_1, "a");
    assertThat(hosts.isReady("a", TRAIN)).isFalse();
    assertThat(scene.snapshot(TRAIN).nodes().get(0).whyNotReady())
        .contains(WaitReason.FAILED_START);

    hosts.failsToLoad = (node, rank) -> false;
    hosts.runUntilIdle();
    assertThat(hosts.isReady("a", TRAIN)).isTrue();
  }

  @Test
  @DisplayName("SA-40: loads that have not begun go to idle nodes at once")
  void queuedLoadsGoToIdleNodes() {
    hosts.hasPreparation = true;
    hosts.skipsRebalanceDelay = false;
    hosts.isStillLoading = (node, rank) -> node.equals("a");
    hosts.isLoadQueued = (node, rank) -> rank >= 2;
    nodesJoin(VERSION_1, "a");

    nodesJoin(VERSION_1, "b", "c");

    assertThat(hosts.hostOfEachRank()).startsWith("aa");
    assertThat(List.of("a", "b", "c")).allMatch(node -> ranksOn(node) == 2);
    assertThat(hosts.loadsBegun).isEqualTo(6);
  }

  @Test
  @DisplayName("SA-40: at the first start, a node is ready only when the loading shards can answer")
  void theFirstStartWaitsForTheLoadsOfOtherNodes() {
    hosts.hasPreparation = true;
    loadsFinishExceptOn("b");
    nodesJoin(VERSION_1, "a", "b");
    assertThat(hosts.isReady("a", TRAIN)).isFalse();

    hosts.areLoadsOverdue = node -> true;
    hosts.runUntilIdle();
    assertThat(hosts.isReady("a", TRAIN)).isTrue();
  }

  @Test
  @DisplayName("SA-41: the ranks of a leaving node avoid a new node that has finished no load")
  void aLeaveAvoidsANodeWhoseLoadsHang() {
    hosts.hasPreparation = true;
    nodesJoin(VERSION_1, "a", "b");
    loadsFinishExceptOn("g");
    nodesJoin(VERSION_1, "g");
    assertThat(hosts.ranksPreparingOn("g", TRAIN).size()).isEqualTo(2);

    assertThat(hosts.asksToShutDown("b")).isFalse();
    assertThat(hosts.ranksPreparingOn("g", TRAIN).size()).isEqualTo(2);

    hosts.areLoadsOverdue = "g"::equals;
    hosts.nodeShutsDown("b");
    assertThat(hosts.hostOfEachRank()).isEqualTo("aaaaaa");
  }

  @Test
  @DisplayName("SA-41: a load that hangs goes on until another node has overtaken it")
  void aLoadThatHangsIsOvertaken() {
    hosts.hasPreparation = true;
    hosts.isStillLoading = (node, rank) -> node.equals("g") || rank % 2 == 1;
    nodesJoin(VERSION_1, "a", "g");
    assertThat(hosts.ranksPreparingOn("a", TRAIN)).isEqualTo(RankSet.none());

    hosts.areLoadsOverdue = "g"::equals;
    hosts.runUntilIdle();
    assertThat(hosts.ranksPreparingOn("a", TRAIN).size()).isEqualTo(3);
    assertThat(hosts.hostOfEachRank()).isEqualTo("agagag");

    loadsFinishExceptOn("g");
    assertThat(hosts.hostOfEachRank()).isEqualTo("aaaaaa");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
  @DisplayName("SA-34: a release that can't load one shard stalls, whichever node has that shard")
  void aReleaseThatBreaksOneShardStalls(int broken) {
    hosts.hasPreparation = true;
    services = Map.of(TRAIN, Shape.parse("part=8"));
    nodesJoin(VERSION_1, "a", "b", "c", "d");
    hosts.failsToLoad = (node, rank) -> "wxyz".contains(node) && rank == broken;

    Iterator<String> old = List.of("a", "b", "c", "d").iterator();
    for (String node : List.of("w", "x", "y", "z")) {
      nodesJoin(VERSION_2, node);
      if (!hosts.isReady(node, TRAIN)) {
        break;
      }
      hosts.nodeShutsDown(old.next());
    }

    assertThat(old).hasNext();
    assertThat(scene.status(TRAIN)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  @DisplayName("SA-34: a new node is not ready while an old one still hands its ranks over")
  void aNewNodeWaitsForAHandover() {
    hosts.hasPreparation = true;
    services = Map.of(TRAIN, Shape.parse("part=8"));
    nodesJoin(VERSION_1, "a", "b", "c", "d");
    hosts.nodeJoinsAndBecomesReady(services, VERSION_2, "w");
    hosts.isStillLoading = (node, rank) -> hosts.ranksPreparingOn(node, TRAIN).contains(rank);
    assertThat(hosts.asksToShutDown("b")).isFalse();

    nodesJoin(VERSION_2, "x");
    assertThat(hosts.isReady("x", TRAIN)).isFalse();

    hosts.isStillLoading = (node, rank) -> false;
    hosts.runUntilIdle();
    assertThat(hosts.isReady("x", TRAIN)).isTrue();
  }

  @Test
  @DisplayName("SA-41: a shard that is slow on every node is not passed around")
  void aSlowLoadOfAMoveMayFinish() {
    hosts.hasPreparation = true;
    services = Map.of(TRAIN, Shape.parse("part=3"));
    nodesJoin(VERSION_1, "a", "b", "c");
    hosts.isStillLoading = (node, rank) -> rank == 0 && !node.equals("a");
    scene.requestDrain("a");
    hosts.runUntilIdle();
    assertThat(hosts.ranksPreparingOn("b", TRAIN).contains(0)).isTrue();

    hosts.areLoadsOverdue = "b"::equals;
    hosts.runUntilIdle();

    assertThat(hosts.ranksPreparingOn("b", TRAIN).contains(0)).isTrue();
  }
}
