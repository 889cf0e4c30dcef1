package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Given.exitCode;
import static io.rankmesh.internal.controlplane.core.Given.ownNode;
import static io.rankmesh.internal.controlplane.core.Given.world;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_A;
import static io.rankmesh.internal.controlplane.core.Scene.HOST_B;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_0;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_1;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_2;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN_3;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.internal.rootcause.FailureHistory;
import io.rankmesh.internal.rootcause.RootCauses;
import io.rankmesh.protocol.system.Recovery;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

/** What the control plane knows about the failures of a world. */
class FailureHistoryTest {
  private static final Recovery RESPAWN =
      new Recovery.Respawn(/* maxRestarts= */ 3, Duration.ofMinutes(5), /* isJoint= */ false);

  private final Scene scene = new Scene();

  @RepeatedTest(10)
  @DisplayName("a world names the cause first, in whatever order 41 failures are reported")
  void theCauseIsFirst(RepetitionInfo repetition) {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(41).perHost(41));
    scene.allRanksJoin(TRAIN);
    List<Integer> ranks = new ArrayList<>(IntStream.range(0, 41).boxed().toList());
    Collections.shuffle(ranks, new Random(repetition.getCurrentRepetition()));
    Instant began = scene.now;
    for (int rank : ranks) {
      scene.timePasses(Duration.ofMillis(7));
      scene.procExits(
          TRAIN.proc(rank),
          rank == 17
              ? crash(began, "java.lang.IllegalStateException: no data")
              : crash(began.plusMillis(rank), "java.net.SocketException: Connection reset"));
    }

    WorldProblems problems = scene.snapshot(TRAIN).problems();
    assertThat(problems.problems()).hasSize(1);
    assertThat(problems.problems().get(0).more()).isEqualTo(40);
    assertThat(problems.first().orElseThrow())
        .satisfies(first -> assertThat(first.rank()).isEqualTo(17))
        .satisfies(first -> assertThat(first.at()).isEqualTo(began))
        .satisfies(first -> assertThat(first.node()).isEqualTo(ownNode(TRAIN.proc(17))));
    assertThat(problems.keptUntil())
        .contains(began.plusMillis(7).plus(Scene.LIMITS.worldEviction()));

    scene.evictionDeadlineExpires(TRAIN);
    scene.hostConfirmsStopOf(HOST_A, TRAIN);
    assertThat(((WorldEvent.Evicted) scene.events().getLast()).causes().lines())
        .first()
        .asString()
        .startsWith("proc train[17] exited with code 1: java.lang.IllegalStateException: no data");
  }

  @Test
  @DisplayName("SA-20: the error about a program with a very long name is truncated")
  void aLongErrorIsTruncated() {
    aWorldOfTwo(new Recovery.Evict());
    String error = "no such program: " + "1,".repeat(50_000);

    scene.procExits(TRAIN_0, new ProcExit(new ProcExit.Outcome.NotStarted(error), List.of()));

    assertThat(scene.snapshot(TRAIN).problems().lines().get(0))
        .contains("no such program: 1,1,")
        .hasSizeLessThan(3_000);
  }

  @Test
  @DisplayName("the first failure after a recovery replaces the earlier ones")
  void aRecoveredWorldStartsAgain() {
    aWorldOfTwo(RESPAWN);
    scene.procExits(TRAIN_0, exitCode(1));
    scene.allRanksJoin(TRAIN);
    assertThat(scene.snapshot(TRAIN).problems().lines())
        .containsExactly("proc train[0] exited with code 1");

    scene.timePasses(Duration.ofSeconds(1));
    scene.procExits(TRAIN_1, exitCode(2));
    assertThat(scene.snapshot(TRAIN).problems().lines())
        .containsExactly("proc train[1] exited with code 2");
    assertThat(scene.snapshot(TRAIN).problems().restarts())
        .contains(new WorldProblems.Restarts(1, 3, Duration.ofMinutes(5)));
  }

  @Test
  @DisplayName("a cause that failed before the world was LIVE, but is reported later, is kept")
  void aFailureDuringTheStartIsKept() {
    aWorldOfTwo(new Recovery.Evict());
    Instant before = scene.now.minusMillis(5);
    scene.procExits(TRAIN_1, crash(before, "java.lang.Error: a"));
    scene.procExits(TRAIN_0, crash(scene.now.plusMillis(5), "java.io.IOException: Broken pipe"));

    WorldProblems problems = scene.snapshot(TRAIN).problems();
    assertThat(problems.first().map(RankFailure::rank)).contains(1);
    assertThat(problems.problems()).hasSize(1);
  }

  @Test
  @DisplayName("SA-19: the next control plane knows the failures")
  void theFailuresSurviveAMove() {
    aWorldOfTwo(new Recovery.Evict());
    scene.procExits(TRAIN_0, crash(scene.now, "java.lang.Error: a"));
    List<String> before = scene.snapshot(TRAIN).problems().lines();

    scene.newControlPlaneTakesOver();

    assertThat(scene.snapshot(TRAIN).problems().lines()).isEqualTo(before).hasSize(1);
  }

  @Test
  @DisplayName("SA-24: a cause that is reported after a joint restart has begun comes first")
  void aLateCauseIsKnown() {
    aWorldOfTwo(
        new Recovery.Respawn(/* maxRestarts= */ 3, Duration.ofMinutes(5), /* isJoint= */ true));
    long before = scene.incarnationOf(TRAIN_1);
    scene.timePasses(Duration.ofSeconds(1));
    Instant failed = scene.now;
    scene.timePasses(Duration.ofMillis(10));
    scene.procExits(TRAIN_0, crash(failed.plusMillis(5), "java.io.IOException: Broken pipe"));
    assertThat(scene.terminateRequests()).containsExactly("a: train[1]");
    scene.timePasses(Duration.ofSeconds(1));

    scene.worlds.procs().exited(TRAIN_1, before, crash(failed, "java.lang.Error: a"), scene.now);

    WorldProblems problems = scene.snapshot(TRAIN).problems();
    assertThat(problems.first().map(RankFailure::rank)).contains(1);
    assertThat(problems.problems().get(0).more()).isEqualTo(1);
  }

  @Test
  @DisplayName("SA-24: a process that is killed for a joint restart is not listed as a failure")
  void aReplacedProcessHasNotFailed() {
    aWorldOfTwo(
        new Recovery.Respawn(/* maxRestarts= */ 3, Duration.ofMinutes(5), /* isJoint= */ true));
    long before = scene.incarnationOf(TRAIN_1);
    scene.timePasses(Duration.ofSeconds(1));
    scene.procExits(TRAIN_0, exitCode(1));

    ProcExit ended = new ProcExit(new Outcome.Signaled(15), List.of());
    scene.worlds.procs().exited(TRAIN_1, before, ended, scene.now);

    assertThat(scene.snapshot(TRAIN).problems().lines())
        .containsExactly("proc train[0] exited with code 1");
  }

  @Test
  @DisplayName("SA-12: a rank that does not respond is a problem until it does")
  void anUnreachableRankIsAProblem() {
    aWorldOfTwo(new Recovery.Evict());
    scene.nodeBecomesUnreachable(ownNode(TRAIN_1));
    assertThat(scene.snapshot(TRAIN).problems().lines())
        .containsExactly("proc train[1] is unreachable: its node does not respond");

    scene.nodeBecomesReachable(ownNode(TRAIN_1));
    assertThat(scene.snapshot(TRAIN).problems().isEmpty()).isTrue();
  }

  @Test
  @DisplayName("SA-12: a rank that was unreachable is not blamed once it has completed")
  void aCompletedRankIsNotUnreachable() {
    programsOnTwoHosts();
    scene.nodeBecomesUnreachable("b:1");
    scene.procExits(TRAIN_1, exitCode(0)); // its report overtakes the failure detector
    scene.nodeBecomesReachable("b:1");
    scene.timePasses(Duration.ofSeconds(30));
    scene.procExits(TRAIN_0, exitCode(3));

    assertThat(scene.snapshot(TRAIN).causes()).hasToString("proc train[0] exited with code 3");
  }

  @Test
  @DisplayName("SA-12: the first cause is a crash, even if another rank was unreachable earlier")
  void aCrashComesBeforeAnUnreachableRank() {
    programsOnTwoHosts();
    scene.nodeBecomesUnreachable("b:1");
    scene.timePasses(Duration.ofSeconds(2));
    scene.procExits(TRAIN_0, exitCode(3));

    assertThat(scene.snapshot(TRAIN).causes().first().flatMap(RankFailure::exitCode)).contains(3);
  }

  @Test
  @DisplayName("a failure from which the world has recovered is not the cause of a later outage")
  void aRecoveredFailureExplainsNoOutage() {
    aWorldOfTwo(RESPAWN);
    scene.procExits(TRAIN_0, exitCode(1));
    scene.allRanksJoin(TRAIN);
    scene.timePasses(Duration.ofMinutes(5));
    scene.nodeBecomesUnreachable(ownNode(TRAIN_1));

    assertThat(scene.snapshot(TRAIN).causes())
        .hasToString("proc train[1] is unreachable: its node does not respond");
  }

  @Test
  @DisplayName("a crash is listed before the loss of a host that fell silent afterwards")
  void aLostHostIsDatedOnce() {
    programsOnTwoHosts();
    scene.procExits(TRAIN_0, exitCode(3));
    scene.timePasses(Duration.ofSeconds(30));
    scene.nodeBecomesUnreachable("b:1");
    scene.timePasses(Duration.ofSeconds(20));
    scene.nodeIsRemoved("b:1");

    assertThat(scene.snapshot(TRAIN).causes().lines())
        .containsExactly("proc train[0] exited with code 3", "host b:1 was lost with rank 1");
  }

  @Test
  @DisplayName(
      "SA-18: the last event has the causes of the last state, with those reported during the stop")
  void theEndCarriesTheCauses() {
    aWorldOfTwo(new Recovery.Evict());
    scene.procExits(TRAIN_0, crash(scene.now, "java.io.IOException: Broken pipe"));
    scene.requestStop(TRAIN);
    scene.procExits(TRAIN_1, crash(scene.now, "java.lang.Error: a"));
    scene.hostConfirmsStopOf(HOST_A, TRAIN);

    WorldEvent.Stopped end = (WorldEvent.Stopped) scene.events().getLast();
    assertThat(end.causes().first().map(RankFailure::rank)).contains(1);
  }

  @Test
  @DisplayName("with too many different failures, errors about peers are discarded first")
  void theHistoryIsBounded() {
    FailureHistory history = new FailureHistory();
    for (int rank = 100; rank > 0; rank--) {
      String name = "a".repeat(rank);
      history.add(failure(rank, "java.io.IOException: Broken pipe to " + name));
    }
    history.add(failure(0, "java.lang.Error: a"));

    assertThat(history.all()).hasSize(FailureHistory.MOST_KINDS);
    assertThat(history.omitted()).isEqualTo(101 - FailureHistory.MOST_KINDS);
    assertThat(RootCauses.ofGroups(history.all()).first().map(RankFailure::rank)).contains(0);
  }

  @Test
  @DisplayName("a rank that was failing when its failed world was stopped is the cause")
  void aCauseThatEndsDuringTheStopIsKnown() {
    aWorldOfFourOnTwoHosts();
    scene.procExits(TRAIN_0, crash(scene.now, "java.io.IOException: Broken pipe"));
    scene.requestStop(TRAIN);
    scene.timePasses(Duration.ofSeconds(3));

    List<String> printed = crash(scene.now, "java.lang.Error: a").stderrTail();
    scene.procExits(TRAIN_1, new ProcExit(new Outcome.Signaled(15), printed));
    scene.procExits(TRAIN_2, new ProcExit(new Outcome.Failing(), printed, Optional.of(scene.now)));

    WorldProblems problems = scene.snapshot(TRAIN).problems();
    assertThat(problems.groups())
        .extracting(group -> group.ranks().toString())
        .containsExactly("2", "0");
    assertThat(problems.first().flatMap(RankFailure::exitCode)).contains(1);
    scene.gracePeriodEnds(TRAIN);
    scene.gracePeriodEnds(TRAIN); // the exits have extended the deadline
    assertThat(lostRanks()).containsExactly(0, 2);
  }

  @Test
  @DisplayName("the stop of a LIVE world causes no failures")
  void aLiveWorldDoesNotFailDuringItsStop() {
    aWorldOfFourOnTwoHosts();
    scene.requestStop(TRAIN);
    scene.procExits(TRAIN_0, crash(scene.now, "java.io.IOException: Broken pipe"));

    assertThat(lostRanks()).isEmpty();
  }

  @Test
  @DisplayName("a lost host is the first cause, even if its loss is detected during the stop")
  void aLostHostIsOneFailure() {
    aWorldOfFourOnTwoHosts();
    scene.procExits(TRAIN_0, crash(scene.now, "java.net.SocketException: Connection reset"));
    scene.requestStop(TRAIN);
    scene.timePasses(Duration.ofSeconds(5));

    scene.nodeBecomesUnreachable(HOST_B);
    assertThat(scene.snapshot(TRAIN).problems().lines())
        .hasSize(2)
        .startsWith("host b is unreachable with ranks 2-3");
    scene.nodeIsRemoved(HOST_B);
    assertThat(scene.snapshot(TRAIN).problems().lines())
        .hasSize(2)
        .startsWith("host b was lost with ranks 2-3");
  }

  @Test
  @DisplayName("each lost host is a failure of its own")
  void hostsThatDifferInNumbersAreNotMerged() {
    scene.hostsArrive("10.0.0.1:1", "10.0.0.2:1");
    scene.createWorld(world(TRAIN).ranks(4).perHost(2));
    scene.nodeIsRemoved("10.0.0.1:1");
    scene.nodeIsRemoved("10.0.0.2:1");

    assertThat(scene.snapshot(TRAIN).problems().lines())
        .containsExactly(
            "host 10.0.0.1:1 was lost with ranks 0-1", "host 10.0.0.2:1 was lost with ranks 2-3");
  }

  @Test
  @DisplayName("the ranks that a forced drain stops are lost with their host")
  void aForcedDrainNamesTheHost() {
    aWorldOfFourOnTwoHosts();
    scene.requestForcedDrain(HOST_B);
    scene.procExits(TRAIN_2, exitCode(0));
    scene.procExits(TRAIN_3, new Outcome.Signaled(9));

    assertThat(scene.snapshot(TRAIN).problems().lines())
        .containsExactly("host b was shut down with ranks 2-3");
  }

  @Test
  @DisplayName("the exception of a job is a failure of a world that stays LIVE")
  void aFailedJobIsKnown() {
    aWorldOfFourOnTwoHosts();

    StackTrace error = new StackTrace("java.lang.Error: a", Optional.of("a.B.c(B.java:1)"));
    RankFailure thrown = RankFailure.ofActor(TRAIN_3.actor("job", 0), error, Instant.EPOCH, "", 0);
    scene.worlds.procs().jobEnded(WorldProblems.of(thrown), scene.now);

    assertThat(scene.status(TRAIN).isUp()).isTrue();
    assertThat(scene.snapshot(TRAIN).problems().lines())
        .containsExactly("actor train[3].job[0] failed: java.lang.Error: a at a.B.c(B.java:1)");
    scene.procExits(TRAIN_0, exitCode(1));
    assertThat(scene.snapshot(TRAIN).problems().lines())
        .containsExactly("proc train[0] exited with code 1");
  }

  private void aWorldOfFourOnTwoHosts() {
    scene.hostsArrive(HOST_A, HOST_B);
    scene.createWorld(world(TRAIN).ranks(4).perHost(2));
    for (int rank = 0; rank < 4; rank++) {
      scene.procJoinsFrom(TRAIN.proc(rank), rank < 2 ? HOST_A : HOST_B);
    }
  }

  private void programsOnTwoHosts() {
    scene.hostsArrive("a:1", "b:1");
    scene.createWorld(
        world(TRAIN).ranks(2).perHost(1).running(new Environment.Exec("train.py", List.of())));
    scene.hostFindsPort(29_500);
    scene.procJoinsFrom(TRAIN_0, "a:1");
    scene.procJoinsFrom(TRAIN_1, "b:1");
  }

  private List<Integer> lostRanks() {
    return scene.events().stream()
        .filter(WorldEvent.ProcLost.class::isInstance)
        .map(lost -> ((WorldEvent.ProcLost) lost).proc().rank().value())
        .toList();
  }

  private void aWorldOfTwo(Recovery recovery) {
    scene.hostsArrive(HOST_A);
    scene.createWorld(world(TRAIN).ranks(2).perHost(2).recovery(recovery));
    scene.allRanksJoin(TRAIN);
  }

  private RankFailure failure(int rank, String error) {
    return RankFailure.ofProc(
        TRAIN.proc(rank),
        new ProcHealth.Exited(crash(scene.now.plusMillis(rank), error)),
        scene.now,
        HOST_A,
        1);
  }

  private static ProcExit crash(Instant at, String error) {
    List<String> output = List.of(error, "\tat shop.Main.main(Main.java:5)");
    return new ProcExit(new Outcome.Exited(1), output, Optional.of(at));
  }
}
