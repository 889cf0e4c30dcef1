package io.rankmesh.internal.controlplane.core;

import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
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
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.Shape;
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
  private static final Recovery RESPAWN = new Recovery.Respawn(3, Duration.ofMinutes(5), false);

  private final Scene scene = new Scene();

  @RepeatedTest(10)
  @DisplayName("a world names the cause first, in whatever order 41 failures are reported")
  void theCauseIsFirst(RepetitionInfo repetition) {
    scene.poolHosts("p");
    scene.create(TRAIN, 41, 41);
    scene.join(TRAIN, 41);
    List<Integer> ranks = new ArrayList<>(IntStream.range(0, 41).boxed().toList());
    Collections.shuffle(ranks, new Random(repetition.getCurrentRepetition()));
    Instant began = scene.now;
    for (int rank : ranks) {
      scene.passes(Duration.ofMillis(7));
      scene.exits(
          TRAIN.proc(rank),
          rank == 17
              ? exit(began, "java.lang.IllegalStateException: no data")
              : exit(began.plusMillis(rank), "java.net.SocketException: Connection reset"));
    }

    WorldProblems problems = scene.snapshot(TRAIN).problems();
    assertThat(problems.problems()).hasSize(1);
    assertThat(problems.problems().get(0).more()).isEqualTo(40);
    assertThat(problems.first().orElseThrow())
        .satisfies(first -> assertThat(first.rank()).isEqualTo(17))
        .satisfies(first -> assertThat(first.at()).isEqualTo(began))
        .satisfies(first -> assertThat(first.node()).isEqualTo(Given.ownNode(TRAIN.proc(17))));
    assertThat(problems.keptUntil())
        .contains(began.plusMillis(7).plus(Scene.LIMITS.worldEviction()));

    scene.evictionIsDue(TRAIN);
    scene.hostAnswers("p", Optional.of(TRAIN));
    assertThat(
            ((WorldEvent.Evicted) scene.events().get(scene.events().size() - 1)).causes().lines())
        .first()
        .asString()
        .startsWith("proc train[17] exited with code 1: java.lang.IllegalStateException: no data");
  }

  @Test
  @DisplayName("SA-20: the error about a program with a very long name is truncated")
  void aLongErrorIsTruncated() {
    aWorldOfTwo(new Recovery.Evict());
    String error = "no such program: " + "1,".repeat(50_000);

    scene.exits(TRAIN.proc(0), new ProcExit(new ProcExit.Outcome.NotStarted(error), List.of()));

    assertThat(scene.snapshot(TRAIN).problems().lines().get(0))
        .contains("no such program: 1,1,")
        .hasSizeLessThan(3_000);
  }

  @Test
  @DisplayName("the first failure after a recovery replaces the earlier ones")
  void aRecoveredWorldStartsAgain() {
    aWorldOfTwo(RESPAWN);
    scene.exits(TRAIN.proc(0), 1);
    scene.join(TRAIN, 2);
    assertThat(scene.snapshot(TRAIN).problems().lines())
        .containsExactly("proc train[0] exited with code 1");

    scene.passes(Duration.ofSeconds(1));
    scene.exits(TRAIN.proc(1), 2);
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
    scene.exits(TRAIN.proc(1), exit(before, "java.lang.Error: a"));
    scene.exits(TRAIN.proc(0), exit(scene.now.plusMillis(5), "java.io.IOException: Broken pipe"));

    WorldProblems problems = scene.snapshot(TRAIN).problems();
    assertThat(problems.first().map(RankFailure::rank)).contains(1);
    assertThat(problems.problems()).hasSize(1);
  }

  @Test
  @DisplayName("SA-19: the next control plane knows the failures")
  void theFailuresSurviveAMove() {
    aWorldOfTwo(new Recovery.Evict());
    scene.exits(TRAIN.proc(0), exit(scene.now, "java.lang.Error: a"));
    List<String> before = scene.snapshot(TRAIN).problems().lines();

    scene.movesControlPlane();

    assertThat(scene.snapshot(TRAIN).problems().lines()).isEqualTo(before).hasSize(1);
  }

  @Test
  @DisplayName("SA-24: a cause that is reported after a joint restart has begun comes first")
  void aLateCauseIsKnown() {
    aWorldOfTwo(new Recovery.Respawn(3, Duration.ofMinutes(5), true));
    long before = scene.incarnationOf(TRAIN.proc(1));
    scene.passes(Duration.ofSeconds(1));
    Instant failed = scene.now;
    scene.passes(Duration.ofMillis(10));
    scene.exits(TRAIN.proc(0), exit(failed.plusMillis(5), "java.io.IOException: Broken pipe"));
    assertThat(scene.ended()).containsExactly("p: train[1]");
    scene.passes(Duration.ofSeconds(1));

    scene
        .worlds
        .procs()
        .exited(TRAIN.proc(1), before, exit(failed, "java.lang.Error: a"), scene.now);

    WorldProblems problems = scene.snapshot(TRAIN).problems();
    assertThat(problems.first().map(RankFailure::rank)).contains(1);
    assertThat(problems.problems().get(0).more()).isEqualTo(1);
  }

  @Test
  @DisplayName("SA-24: the end of a process that its host replaces is no failure")
  void aReplacedProcessHasNotFailed() {
    aWorldOfTwo(new Recovery.Respawn(3, Duration.ofMinutes(5), true));
    long before = scene.incarnationOf(TRAIN.proc(1));
    scene.passes(Duration.ofSeconds(1));
    scene.exits(TRAIN.proc(0), 1);

    ProcExit ended = new ProcExit(new Outcome.Signaled(15), List.of());
    scene.worlds.procs().exited(TRAIN.proc(1), before, ended, scene.now);

    assertThat(scene.snapshot(TRAIN).problems().lines())
        .containsExactly("proc train[0] exited with code 1");
  }

  @Test
  @DisplayName("SA-12: a rank that does not respond is a problem until it does")
  void anUnreachableRankIsAProblem() {
    aWorldOfTwo(new Recovery.Evict());
    scene.unreachable(Given.ownNode(TRAIN.proc(1)));
    assertThat(scene.snapshot(TRAIN).problems().lines())
        .containsExactly("proc train[1] is unreachable: its node does not respond");

    scene.reachable(Given.ownNode(TRAIN.proc(1)));
    assertThat(scene.snapshot(TRAIN).problems().isEmpty()).isTrue();
  }

  @Test
  @DisplayName("SA-12: a rank that was unreachable is not blamed once it has completed")
  void aCompletedRankIsNotUnreachable() {
    programsOnTwoHosts();
    scene.unreachable("q:1");
    scene.exits(TRAIN.proc(1), 0); // its report overtakes the failure detector
    scene.reachable("q:1");
    scene.passes(Duration.ofSeconds(30));
    scene.exits(TRAIN.proc(0), 3);

    assertThat(scene.snapshot(TRAIN).causes()).hasToString("proc train[0] exited with code 3");
  }

  @Test
  @DisplayName("SA-12: a crash comes before a rank that is only unreachable")
  void aCrashComesBeforeAnUnreachableRank() {
    programsOnTwoHosts();
    scene.unreachable("q:1");
    scene.passes(Duration.ofSeconds(2));
    scene.exits(TRAIN.proc(0), 3);

    assertThat(scene.snapshot(TRAIN).causes().first().flatMap(RankFailure::exitCode)).contains(3);
  }

  @Test
  @DisplayName("a failure from which the world has recovered is not the cause of a later outage")
  void aRecoveredFailureExplainsNoOutage() {
    aWorldOfTwo(RESPAWN);
    scene.exits(TRAIN.proc(0), 1);
    scene.join(TRAIN, 2);
    scene.passes(Duration.ofMinutes(5));
    scene.unreachable(Given.ownNode(TRAIN.proc(1)));

    assertThat(scene.snapshot(TRAIN).causes())
        .hasToString("proc train[1] is unreachable: its node does not respond");
  }

  @Test
  @DisplayName("a crash comes before a host that fell silent afterwards")
  void aLostHostIsDatedOnce() {
    programsOnTwoHosts();
    scene.exits(TRAIN.proc(0), 3);
    scene.passes(Duration.ofSeconds(30));
    scene.unreachable("q:1");
    scene.passes(Duration.ofSeconds(20));
    scene.removed("q:1");

    assertThat(scene.snapshot(TRAIN).causes().lines())
        .containsExactly("proc train[0] exited with code 3", "host q:1 was lost with rank 1");
  }

  @Test
  @DisplayName(
      "SA-18: the last event has the causes of the last state, with those reported during the stop")
  void theEndCarriesTheCauses() {
    aWorldOfTwo(new Recovery.Evict());
    scene.exits(TRAIN.proc(0), exit(scene.now, "java.io.IOException: Broken pipe"));
    scene.stop(TRAIN);
    scene.exits(TRAIN.proc(1), exit(scene.now, "java.lang.Error: a"));
    scene.hostAnswers("p", Optional.of(TRAIN));

    WorldEvent.Stopped end = (WorldEvent.Stopped) scene.events().get(scene.events().size() - 1);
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
    scene.exits(TRAIN.proc(0), exit(scene.now, "java.io.IOException: Broken pipe"));
    scene.stop(TRAIN);
    scene.passes(Duration.ofSeconds(3));

    List<String> printed = exit(scene.now, "java.lang.Error: a").stderrTail();
    scene.exits(TRAIN.proc(1), new ProcExit(new Outcome.Signaled(15), printed));
    scene.exits(
        TRAIN.proc(2), new ProcExit(new Outcome.Failing(), printed, Optional.of(scene.now)));

    WorldProblems problems = scene.snapshot(TRAIN).problems();
    assertThat(problems.groups())
        .extracting(group -> group.ranks().toString())
        .containsExactly("2", "0");
    assertThat(problems.first().flatMap(RankFailure::exitCode)).contains(1);
    scene.graceIsOver(TRAIN);
    scene.graceIsOver(TRAIN); // the exits have extended the deadline
    assertThat(lostRanks()).containsExactly(0, 2);
  }

  @Test
  @DisplayName("the stop of a LIVE world causes no failures")
  void aLiveWorldDoesNotFailDuringItsStop() {
    aWorldOfFourOnTwoHosts();
    scene.stop(TRAIN);
    scene.exits(TRAIN.proc(0), exit(scene.now, "java.io.IOException: Broken pipe"));

    assertThat(lostRanks()).isEmpty();
  }

  @Test
  @DisplayName("a host is the cause even if its loss is detected during the stop")
  void aLostHostIsOneFailure() {
    aWorldOfFourOnTwoHosts();
    scene.exits(TRAIN.proc(0), exit(scene.now, "java.net.SocketException: Connection reset"));
    scene.stop(TRAIN);
    scene.passes(Duration.ofSeconds(5));

    scene.unreachable("q");
    assertThat(scene.snapshot(TRAIN).problems().lines())
        .hasSize(2)
        .startsWith("host q is unreachable with ranks 2-3");
    scene.removed("q");
    assertThat(scene.snapshot(TRAIN).problems().lines())
        .hasSize(2)
        .startsWith("host q was lost with ranks 2-3");
  }

  @Test
  @DisplayName("each lost host is a failure of its own")
  void hostsThatDifferInNumbersAreNotMerged() {
    scene.poolHosts("10.0.0.1:1", "10.0.0.2:1");
    scene.create(TRAIN, 4, 2);
    scene.removed("10.0.0.1:1");
    scene.removed("10.0.0.2:1");

    assertThat(scene.snapshot(TRAIN).problems().lines())
        .containsExactly(
            "host 10.0.0.1:1 was lost with ranks 0-1", "host 10.0.0.2:1 was lost with ranks 2-3");
  }

  @Test
  @DisplayName("the ranks that a forced drain stops are lost with their host")
  void aForcedDrainNamesTheHost() {
    aWorldOfFourOnTwoHosts();
    scene.forceDrain("q");
    scene.exits(TRAIN.proc(2), 0);
    scene.exits(TRAIN.proc(3), new Outcome.Signaled(9));

    assertThat(scene.snapshot(TRAIN).problems().lines())
        .containsExactly("host q was shut down with ranks 2-3");
  }

  @Test
  @DisplayName("the exception of a job is a failure of a world that stays LIVE")
  void aFailedJobIsKnown() {
    aWorldOfFourOnTwoHosts();

    StackTrace error = new StackTrace("java.lang.Error: a", Optional.of("a.B.c(B.java:1)"));
    RankFailure thrown =
        RankFailure.ofActor(TRAIN.proc(3).actor("job", 0), error, Instant.EPOCH, "", 0);
    scene.worlds.procs().jobEnded(WorldProblems.of(thrown), scene.now);

    assertThat(scene.status(TRAIN).isUp()).isTrue();
    assertThat(scene.snapshot(TRAIN).problems().lines())
        .containsExactly("actor train[3].job[0] failed: java.lang.Error: a at a.B.c(B.java:1)");
    scene.exits(TRAIN.proc(0), 1);
    assertThat(scene.snapshot(TRAIN).problems().lines())
        .containsExactly("proc train[0] exited with code 1");
  }

  private void aWorldOfFourOnTwoHosts() {
    scene.poolHosts("p", "q");
    scene.create(TRAIN, 4, 2);
    for (int rank = 0; rank < 4; rank++) {
      scene.join(
          Given.request(
              TRAIN.proc(rank), scene.incarnationOf(TRAIN.proc(rank)), rank < 2 ? "p" : "q"));
    }
  }

  private void programsOnTwoHosts() {
    scene.poolHosts("p:1", "q:1");
    scene.create(
        Given.worldSpec(
            TRAIN, Shape.of(2), 1, new Environment.Exec("train.py", List.of()), Labels.none()));
    scene.portIsFound(29_500);
    scene.join(Given.request(TRAIN.proc(0), scene.incarnationOf(TRAIN.proc(0)), "p:1"));
    scene.join(Given.request(TRAIN.proc(1), scene.incarnationOf(TRAIN.proc(1)), "q:1"));
  }

  private List<Integer> lostRanks() {
    return scene.events().stream()
        .filter(WorldEvent.ProcLost.class::isInstance)
        .map(lost -> ((WorldEvent.ProcLost) lost).proc().rank().value())
        .toList();
  }

  private void aWorldOfTwo(Recovery recovery) {
    scene.poolHosts("p");
    scene.create(Given.with(Given.spec(TRAIN, 2, 2), recovery));
    scene.join(TRAIN, 2);
  }

  private RankFailure failure(int rank, String error) {
    return RankFailure.ofProc(
        TRAIN.proc(rank),
        new ProcHealth.Exited(exit(scene.now.plusMillis(rank), error)),
        scene.now,
        "p",
        1);
  }

  private static ProcExit exit(Instant at, String error) {
    List<String> output = List.of(error, "\tat shop.Main.main(Main.java:5)");
    return new ProcExit(new Outcome.Exited(1), output, Optional.of(at));
  }
}
