package io.rankmesh.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.WorldSpec;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.ProcTermination.Step;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.internal.rootcause.RootCauses;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** What {@code mesh run} reports about failed ranks. */
class RankFailuresTest {
  private static final WorldId TRAIN = new WorldId("train");
  private static final WorldSpec SPEC =
      WorldSpec.named("train").withShape("slot=3").withProgram("train.sh");

  private final List<String> said = new ArrayList<>();
  private final List<Runnable> later = new ArrayList<>();
  private final List<RankFailure> lost = new ArrayList<>();

  @Test
  @DisplayName("SA-12: an unreachable rank neither ends a job under --fail-fast nor gets the blame")
  void anUnreachableRankHasNotFailed() {
    RankFailures failures = failures(true);
    ProcHealth silent = new ProcHealth.Unreachable();

    failures.onEvent(new WorldEvent.ProcUnreachable(TRAIN.proc(0), silent));
    failures.onEvent(
        new WorldEvent.Unhealthy(
            TRAIN,
            WorldProblems.of(RankFailure.ofProc(TRAIN.proc(0), silent, Instant.EPOCH, "", 0))));
    assertThat(later).isEmpty();
    assertThat(failures.whenFailed()).isNotDone();
    failures.onEvent(new WorldEvent.ProcReachable(TRAIN.proc(0)));
    failures.onEvent(new WorldEvent.Live(TRAIN));
    lose(failures, 1, new Outcome.Exited(3));
    failures.onEvent(new WorldEvent.Stopped(TRAIN, RootCauses.of(lost)));

    assertThat(failures.exitCode()).isCompletedWithValue(3);
  }

  @Test
  void takesTheExitCodeFromTheControlPlaneIfEventsWereMissed() {
    RankFailures failures = failures(false);
    lose(failures(false), 2, new Outcome.Exited(7));

    failures.onEvent(new WorldEvent.Failed(TRAIN, RootCauses.of(lost)));

    assertThat(failures.exitCode()).isCompletedWithValue(7);
  }

  @Test
  void saysThatOthersContinueIfTheyDo() {
    RankFailures failures = failures(false);

    lose(failures, 1, new Outcome.Exited(3));
    failures.onEvent(new WorldEvent.ProcCompleted(TRAIN.proc(0)));
    later.forEach(Runnable::run);

    assertThat(lines())
        .containsExactly(
            "train[1] exited with code 3",
            "1 other rank is still running (--fail-fast would stop all ranks)");
  }

  @Test
  void claimsNotThatOthersContinueIfAllFail() {
    RankFailures failures = failures(false);

    for (int rank = 0; rank < 3; rank++) {
      lose(failures, rank, new Outcome.NotStarted("no such program: train.sh"));
    }
    later.forEach(Runnable::run);
    failures.onEvent(new WorldEvent.Failed(TRAIN, RootCauses.of(lost)));

    assertThat(lines())
        .startsWith(
            "train[0] could not be started: no such program: train.sh", "3 of 3 ranks have failed")
        .noneMatch(line -> line.contains("continue"));
    assertThat(failures.exitCode()).isCompletedWithValue(1);
  }

  @Test
  void repeatsTheCauseWhenTheOthersWereEnded() {
    RankFailures failures = failures(true);

    lose(failures, 1, new Outcome.Exited(3));
    failures.onEvent(new WorldEvent.Stopped(TRAIN));

    assertThat(lines())
        .hasSize(4)
        .startsWith("train[1] exited with code 3", "1 of 3 ranks has failed")
        .endsWith("  exited with code 3");
    assertThat(lines().get(2)).startsWith("FIRST FAILURE").endsWith("train[1] (slot=1)");
    assertThat(failures.exitCode()).isCompletedWithValue(3);
  }

  @Test
  @DisplayName("--fail-fast stops at once, unless the only errors are about a peer")
  void letsThePeerOfAVictimExit() {
    RankFailures failures = failures(true);

    lose(failures, 0, new Outcome.Exited(1), "Connection reset by peer");
    assertThat(failures.whenFailed()).isNotDone();
    lose(failures, 1, new Outcome.Exited(42), "shard 7 is corrupt");
    assertThat(failures.whenFailed()).isDone();
    failures.onEvent(new WorldEvent.Stopped(TRAIN));

    assertThat(failures.exitCode()).isCompletedWithValue(42);
  }

  @Test
  @DisplayName("--fail-fast waits at most 3 s for the peer of a victim")
  void doesNotWaitLongForThePeer() {
    RankFailures failures = failures(true);

    lose(failures, 0, new Outcome.Exited(1), "Connection reset by peer");
    for (int second = 0; second < 3; second++) {
      later.remove(0).run();
    }

    assertThat(failures.whenFailed()).isDone();
  }

  @Test
  void reportsAJointRestartOnce() {
    RankFailures failures = new RankFailures(SPEC.withRestartAll(), false, said::add, later::add);
    String node = "akka://mesh@10.0.0.1:1";
    ProcAddress agent = new ProcAddress(node + "/system/mesh-proc#1");

    lose(failures, 2, new Outcome.Exited(7));
    lose(failures, 0, new Outcome.Exited(1));
    for (int rank = 0; rank < 3; rank++) {
      failures.onEvent(
          new WorldEvent.ProcJoined(
              TRAIN.proc(rank), new Incarnation(2, 1), node, 7, agent, Optional.empty()));
    }
    failures.onEvent(new WorldEvent.Completed(TRAIN));

    assertThat(lines()).containsExactly("train[2] exited with code 7", "all ranks were restarted");
    assertThat(failures.exitCode()).isCompletedWithValue(0);
  }

  @Test
  void aStoppedJobSucceedsOnlyIfEveryRankExitsWithZero() {
    Outcome saved = new Outcome.Exited(0);

    assertThat(exitCodeAfterStop(saved, saved)).isZero();
    assertThat(exitCodeAfterStop(saved, new Outcome.Exited(99))).isEqualTo(99);
    assertThat(exitCodeAfterStop(saved, new Outcome.Signaled(15))).isEqualTo(143);
    assertThat(exitCodeAfterStop(saved)).as("a rank has never started").isEqualTo(143);
    assertThat(exitCodeAfterStop(new Outcome.Signaled(11), saved)).isEqualTo(139);
    assertThat(lines())
        .containsExactly("train[2] exited with code 99", "train[1] was killed by signal 11");
  }

  /** Rank 0 has completed before the stop; the outcomes are those of the following ranks. */
  private int exitCodeAfterStop(Outcome... outcomes) {
    RankFailures failures = failures(false);
    failures.onEvent(new WorldEvent.ProcCompleted(TRAIN.proc(0)));
    failures.onTerminating();
    failures.onEvent(new WorldEvent.Stopped(TRAIN));
    failures.onTerminated(
        IntStream.range(0, outcomes.length)
            .mapToObj(i -> new ProcTermination(TRAIN.proc(i + 1), outcomes[i], Step.TERMINATED))
            .toList());
    return failures.exitCode().getNow(-1);
  }

  @Test
  void saysThatAnotherCommandHasStoppedTheWorld() {
    RankFailures failures = failures(false);

    failures.onEvent(new WorldEvent.Stopped(TRAIN));

    assertThat(lines()).containsExactly("world train was stopped by another command");
    assertThat(failures.exitCode()).isCompletedWithValue(1);
  }

  private RankFailures failures(boolean failFast) {
    return new RankFailures(SPEC, failFast, said::add, later::add);
  }

  /** Passes on the events with which the control plane reports an exit. */
  private void lose(RankFailures failures, int rank, Outcome outcome, String... stderr) {
    ProcHealth health = new ProcHealth.Exited(new ProcExit(outcome, List.of(stderr)));
    lost.add(RankFailure.ofProc(TRAIN.proc(rank), health, Instant.EPOCH, "", 0));
    failures.onEvent(new WorldEvent.ProcLost(TRAIN.proc(rank), health));
    failures.onEvent(new WorldEvent.CausesChanged(TRAIN, RootCauses.of(lost)));
  }

  private List<String> lines() {
    return said.stream().flatMap(String::lines).toList();
  }
}
