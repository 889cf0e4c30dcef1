package io.rankmesh.internal.rootcause;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.FailureGroup;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldProblems.Problem;
import io.rankmesh.topology.WorldId;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cause among the failures of a world. */
class RootCausesTest {
  private static final WorldId TRAIN = new WorldId("train");
  private static final Instant NOON = Instant.parse("2026-11-21T12:00:00Z");

  @RepeatedTest(20)
  @DisplayName("the cause is first among 40 failures that follow, in any order of reports")
  void theCauseIsFirst(RepetitionInfo repetition) {
    List<RankFailure> failures = new ArrayList<>();
    failures.add(exited(17, 100, "java.lang.IllegalStateException: bad record 4711"));
    for (int rank = 0; rank < 41; rank++) {
      if (rank != 17) {
        // Clocks differ: some symptoms seem older than their cause.
        String error =
            rank % 10 == 0
                ? "java.io.IOException: Broken pipe"
                : "java.net.SocketException: Connection reset by /10.0.0.1:" + (40_000 + rank);
        failures.add(exited(rank, 80 + 20 * rank, error));
      }
    }
    Collections.shuffle(failures, new Random(repetition.getCurrentRepetition()));

    WorldProblems problems = RootCauses.of(failures);

    assertThat(problems.first().orElseThrow().rank()).isEqualTo(17);
    assertThat(problems.problems()).hasSize(1);
    assertThat(problems.problems().get(0).more()).isEqualTo(40);
    assertThat(problems.lines())
        .containsExactly(
            "proc train[17] exited with code 1: java.lang.IllegalStateException: bad record 4711"
                + " at shop.Main.main(Main.java:5); last lines of stderr:\n"
                + "  java.lang.IllegalStateException: bad record 4711\n"
                + "  \tat shop.Main.main(Main.java:5)",
            "then proc train[0] exited with code 1: java.io.IOException: Broken pipe"
                + " at shop.Main.main(Main.java:5), and 4 more ranks (10, 20, 30, 40)",
            "then proc train[1] exited with code 1: java.net.SocketException: Connection reset by"
                + " /10.0.0.1:40001 at shop.Main.main(Main.java:5), and 34 more ranks"
                + " (2-9, 11-16, 18-19, 21-29, 31-39)");
  }

  @Test
  @DisplayName("a lost host explains earlier errors about peers")
  void aLostHostExplainsTheOthers() {
    WorldProblems problems =
        RootCauses.of(
            List.of(
                exited(0, 25_000, "java.lang.Error: no more input"),
                exited(1, 10, "java.io.IOException: Broken pipe"),
                lost(4, new ProcHealth.Expired(), 20_000),
                lost(5, new ProcHealth.Expired(), 20_000)));

    assertThat(problems.lines())
        .first()
        .isEqualTo(
            "proc train[4] was on a node that was removed from the cluster, and 1 more rank (5)");
    assertThat(problems.problems()).extracting(Problem::more).containsExactly(2, 0);
  }

  @Test
  @DisplayName("the errors of asks and collectives follow from the failure of an actor")
  void aFailedActorExplainsFailedRequests() {
    WorldProblems problems =
        RootCauses.of(
            List.of(
                actorFailed(
                    0, 0, "io.rankmesh.MeshException: train[2].loader[0]: failed: no such table"),
                actorFailed(1, 5, "io.rankmesh.compute.RankException: rank 2 is gone"),
                actorFailed(2, 9, "java.sql.SQLException: no such table"),
                actorFailed(3, 10, "java.lang.ArithmeticException: / by zero")));

    assertThat(problems.problems())
        .extracting(problem -> problem.first().rank())
        .containsExactly(2, 3);
    assertThat(problems.problems().get(0).followed()).hasSize(2);
  }

  @Test
  @DisplayName("a cause that names one of its victims stays the cause")
  void aNamedVictimIsNoCause() {
    WorldProblems problems =
        RootCauses.of(
            List.of(
                exited(3, 0, "java.lang.Error: no data for rank 0"),
                exited(0, 50, "java.net.SocketException: Connection reset")));

    assertThat(problems.first().orElseThrow().rank()).isEqualTo(3);
  }

  @RepeatedTest(20)
  @DisplayName("the only rank with an error of its kind is the cause, though reported last")
  void theOddOneIsTheCause(RepetitionInfo repetition) {
    List<RankFailure> failures = new ArrayList<>();
    failures.add(exited(17, 900, "shop.BadRecord: 4711"));
    String[] errors = {"shop.NoInput: from the left", "shop.NoInput: from above", "shop.Aborted"};
    for (int rank = 0; rank < 41; rank++) {
      if (rank != 17) {
        failures.add(exited(rank, 20 * rank, errors[rank % errors.length]));
      }
    }
    Collections.shuffle(failures, new Random(repetition.getCurrentRepetition()));

    WorldProblems problems = RootCauses.of(failures);

    assertThat(problems.first().orElseThrow().rank()).isEqualTo(17);
    assertThat(problems.problems()).hasSize(1);
    assertThat(problems.problems().get(0).more()).isEqualTo(40);
  }

  @Test
  @DisplayName("the odd one is the cause, though others fail with an exception of its type")
  void aRareTextIsTheCause() {
    List<RankFailure> failures = new ArrayList<>();
    for (int rank = 0; rank < 40; rank++) {
      String error = rank % 2 == 0 ? "RuntimeError: no input" : "AbortError: stopping";
      failures.add(exited(rank, 20 * rank, error));
    }
    failures.add(exited(40, 900, "RuntimeError: record 4711 is broken"));

    assertThat(RootCauses.of(failures).problems())
        .singleElement()
        .extracting(problem -> problem.first().rank())
        .isEqualTo(40);
  }

  @Test
  @DisplayName("a missing module on many ranks is the cause of another error on one rank")
  void aDefectOfTheInstallationIsACause() {
    List<RankFailure> failures = new ArrayList<>();
    for (int rank = 1; rank < 8; rank++) {
      failures.add(exited(rank, rank, "ModuleNotFoundError: No module named 'torch'"));
    }
    failures.add(exited(0, 500, "RuntimeError: no results"));

    assertThat(RootCauses.of(failures).first().orElseThrow().rank()).isEqualTo(1);
  }

  @Test
  @DisplayName("ranks that were killed together do not follow from a single error")
  void ranksThatWereKilledAreNoSymptoms() {
    List<RankFailure> failures = new ArrayList<>();
    for (int rank = 0; rank < 8; rank++) {
      failures.add(lost(rank, killed(new ProcExit.Outcome.OutOfMemory(), ""), rank));
    }
    failures.add(exited(8, 500, "java.lang.Error: a"));

    assertThat(RootCauses.of(failures).problems())
        .extracting(problem -> problem.first().rank())
        .containsExactly(0, 8);
  }

  @Test
  @DisplayName("a process that stood still has failed before those that waited for it")
  void aSilentProcessIsTheCause() {
    ProcExit.Outcome silent = new ProcExit.Outcome.Unresponsive(Duration.ofSeconds(20));

    WorldProblems problems =
        RootCauses.of(
            List.of(
                exited(0, 0, "shop.NoInput: none for 5 s"),
                exited(1, 10, "shop.NoInput: none for 5 s"),
                lost(2, killed(silent, ""), 15_000)));

    assertThat(problems.first().orElseThrow().rank()).isEqualTo(2);
  }

  @Test
  @DisplayName("independent causes are both listed, in order of time")
  void independentCausesAreListed() {
    WorldProblems problems =
        RootCauses.of(
            List.of(
                exited(1, 3_000, "java.lang.Error: b"),
                lost(0, killed(new ProcExit.Outcome.OutOfMemory(), "connection refused"), 2_000),
                exited(2, 1_000, "java.lang.Error: a")));

    assertThat(problems.problems())
        .extracting(problem -> problem.first().rank())
        .containsExactly(2, 0, 1);
  }

  @Test
  @DisplayName("without another cause, the first broken connection is the cause")
  void aSymptomWithoutACauseIsListed() {
    WorldProblems problems =
        RootCauses.of(
            List.of(
                exited(1, 10, "java.net.ConnectException: Connection refused"),
                exited(0, 20, "java.net.SocketTimeoutException"),
                exited(2, 3_600_000, "java.lang.Error: much later")));

    assertThat(problems.problems())
        .extracting(problem -> problem.first().rank())
        .containsExactly(1, 2);
    assertThat(problems.problems().get(0).more()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"60000, 4", "60001, 1"})
  @DisplayName("a lost host explains the errors about peers of the minute before")
  void aLostHostExplainsNoOldError(long lostAt, int firstRank) {
    WorldProblems problems =
        RootCauses.of(
            List.of(
                exited(1, 0, "java.io.IOException: Broken pipe"),
                lost(4, new ProcHealth.Expired(), lostAt)));

    assertThat(problems.first().orElseThrow().rank()).isEqualTo(firstRank);
  }

  @ParameterizedTest
  @CsvSource({"60000, 0, 1", "60001, 1, 0"})
  @DisplayName("an actor that failed over a minute ago does not explain the end of a process")
  void anOldFailureOfAnActorComesLast(long killedAt, int firstRank, int secondRank) {
    WorldProblems problems =
        RootCauses.of(
            List.of(
                actorFailed(0, 0, "java.lang.Error: replaced since"),
                lost(1, killed(new ProcExit.Outcome.Signaled(9), ""), killedAt)));

    assertThat(problems.problems())
        .extracting(problem -> problem.first().rank())
        .containsExactly(firstRank, secondRank);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "RuntimeError: [./gloo/transport/tcp/pair.cc:589] Read error [127.0.0.1]:5541: Connection"
            + " reset by peer",
        "torch.distributed.DistBackendError: NCCL communicator was aborted on rank 1",
        "RuntimeError: Timed out waiting 1800000ms for recv operation to complete",
        "ConnectionRefusedError: [Errno 111] Connection refused",
        "BrokenPipeError: [Errno 32] Broken pipe",
        "io.rankmesh.MeshException: train[9].a[0] did not reply within 5000 ms",
        "http.client.RemoteDisconnected: Remote end closed connection without response",
        "io.grpc.StatusRuntimeException: DEADLINE_EXCEEDED: after 9.9 s",
        "java.util.concurrent.CancellationException",
        "mpi4py.MPI.Exception: MPI_ERR_PROC_FAILED: Process Failure",
        "java.util.concurrent.CompletionException: java.net.SocketException: Connection reset"
      })
  @DisplayName("errors about peers follow from an earlier failure")
  void errorsAboutPeersAreSymptoms(String error) {
    WorldProblems problems =
        RootCauses.of(List.of(exited(1, 0, error), exited(2, 500, "ValueError: no data")));

    assertThat(problems.first().orElseThrow().rank()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ValueError: timeout must be positive",
        "KeyError: 'barrier_height'",
        "ValueError: Connection reset by peer",
        "RuntimeError: unknown backend nccl or gloo",
        "AssertionError: rank 2 has no shard, see train[2]",
        "TimeoutError: the data set took too long",
        "shop.PeerGone: no heartbeat in the ECG",
        "java.lang.IllegalArgumentException: java.net.SocketException is not retried"
      })
  @DisplayName("the words of an error do not make it a consequence of a later failure")
  void wordsDecideNothing(String error) {
    ProcHealth printed = killed(new ProcExit.Outcome.Exited(3), error);
    for (RankFailure first : List.of(exited(1, 0, error), lost(1, printed, 0))) {
      WorldProblems problems = RootCauses.of(List.of(first, exited(2, 500, "ValueError: no data")));

      assertThat(problems.first()).contains(first);
    }
  }

  @Test
  @DisplayName("equal failures differ in numbers only, not in exit codes or places")
  void equalFailuresAreOne() {
    List<RankFailure> failures =
        IntStream.range(0, 5)
            .mapToObj(rank -> exited(rank, rank, "shop.Bad: id " + rank + " in shop.Job@1f" + rank))
            .toList();

    assertThat(FailureGroup.of(failures)).hasSize(1);
    assertThat(
            FailureGroup.of(
                List.of(
                    lost(0, killed(new ProcExit.Outcome.Exited(1), "x"), 0),
                    lost(1, killed(new ProcExit.Outcome.Exited(2), "x"), 0),
                    lost(2, killed(new ProcExit.Outcome.Exited(2), "y"), 0))))
        .hasSize(3);
  }

  @Test
  @DisplayName("a failure keeps the last lines of output")
  void theLastOutputIsKept() {
    List<String> lines = IntStream.range(0, 50).mapToObj(line -> "line " + line).toList();
    ProcExit exit = new ProcExit(new ProcExit.Outcome.Exited(1), lines, Optional.of(NOON));

    RankFailure failure =
        RankFailure.ofProc(TRAIN.proc(0), new ProcHealth.Exited(exit), NOON.plusSeconds(1), "n", 7);

    assertThat(failure.output()).hasSize(5).endsWith("line 49");
    assertThat(failure.at()).isEqualTo(NOON);
  }

  @Test
  @DisplayName("the time between the first and the last failure includes those that follow")
  void theDurationIncludesWhatFollows() {
    WorldProblems problems =
        RootCauses.of(
            List.of(
                exited(0, 0, "java.lang.Error: a"),
                exited(1, 800, "java.io.IOException: Broken pipe")));

    assertThat(problems.problems().get(0).lasted()).isEqualTo(Duration.ofMillis(800));
  }

  @Test
  @DisplayName("a victim that was stopped after its exception is grouped with the others")
  void aStoppedVictimIsNoCause() {
    List<RankFailure> failures = new ArrayList<>();
    IntStream.range(0, 3)
        .forEach(rank -> failures.add(exited(rank, 0, "RuntimeError: empty batch")));
    failures.add(stopped(exited(3, 5, "RuntimeError: empty batch")));
    failures.add(stopped(exited(4, 9, "RuntimeError: corrupt shard")));

    assertThat(RootCauses.of(failures).groups())
        .extracting(group -> group.ranks().toString())
        .containsExactly("4", "0-3");
  }

  private static RankFailure stopped(RankFailure failure) {
    ProcExit exit = new ProcExit(new ProcExit.Outcome.Failing(), failure.output());
    return RankFailure.ofProc(failure.proc(), new ProcHealth.Exited(exit), failure.at(), "n", 7);
  }

  private static RankFailure exited(int rank, long millis, String error) {
    return lost(
        rank,
        new ProcHealth.Exited(
            new ProcExit(
                new ProcExit.Outcome.Exited(1),
                error.matches("[a-z]+\\..*")
                    ? List.of(error, "\tat shop.Main.main(Main.java:5)")
                    : List.of(
                        "Traceback (most recent call last):",
                        "  File \"train.py\", line 3, in <module>",
                        error))),
        millis);
  }

  private static ProcHealth killed(ProcExit.Outcome outcome, String line) {
    return new ProcHealth.Exited(new ProcExit(outcome, List.of(line)));
  }

  private static RankFailure lost(int rank, ProcHealth health, long millis) {
    return RankFailure.ofProc(TRAIN.proc(rank), health, NOON.plusMillis(millis), "n", 7);
  }

  private static RankFailure actorFailed(int rank, long millis, String error) {
    return RankFailure.ofActor(
        TRAIN.proc(rank).actor("a", 0),
        new StackTrace(error, Optional.empty()),
        NOON.plusMillis(millis),
        "n",
        7);
  }
}
