package io.rankmesh.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.WorldSpec;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.cli.client.RankOutput;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.WorldId;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What {@code mesh run} reports about failed ranks. */
class RankFailuresTest {
  private static final WorldId TRAIN = new WorldId("train");
  private static final WorldSpec SPEC =
      WorldSpec.named("train").shape("slot=3").program("train.sh");

  private final PrintStream stderr = System.err;
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private final List<Runnable> later = new ArrayList<>();

  @BeforeEach
  void captureErrors() {
    System.setErr(new PrintStream(printed, true, StandardCharsets.UTF_8));
  }

  @AfterEach
  void restoreErrors() {
    System.setErr(stderr);
  }

  @Test
  void saysThatOthersContinueIfTheyDo() {
    RankFailures failures = failures(false);

    failures.onEvent(lost(1, new Outcome.Exited(3)));
    failures.onEvent(new WorldEvent.ProcCompleted(TRAIN.proc(0), false));
    later.forEach(Runnable::run);

    assertThat(lines())
        .containsExactly(
            "mesh run: train[1] exited with code 3",
            "mesh run: 1 other rank is still running (--fail-fast would stop all ranks)");
  }

  @Test
  void claimsNotThatOthersContinueIfAllFail() {
    RankFailures failures = failures(false);

    for (int rank = 0; rank < 3; rank++) {
      failures.onEvent(lost(rank, new Outcome.NotStarted("no such program: train.sh")));
    }
    later.forEach(Runnable::run);
    failures.onEvent(new WorldEvent.Failed(TRAIN, List.of()));

    assertThat(lines())
        .startsWith(
            "mesh run: train[0] could not be started: no such program: train.sh",
            "mesh run: 3 of 3 ranks have failed")
        .noneMatch(line -> line.contains("continue"));
    assertThat(failures.exitCode()).isCompletedWithValue(1);
  }

  @Test
  void repeatsTheCauseWhenTheOthersWereEnded() {
    RankFailures failures = failures(true);

    failures.onEvent(lost(1, new Outcome.Exited(3)));
    failures.onEvent(new WorldEvent.Stopped(TRAIN));

    assertThat(lines())
        .hasSize(4)
        .startsWith("mesh run: train[1] exited with code 3", "mesh run: 1 of 3 ranks has failed")
        .endsWith("  exited with code 3");
    assertThat(lines().get(2)).startsWith("FIRST FAILURE").endsWith("train[1] (slot=1)");
    assertThat(failures.exitCode()).isCompletedWithValue(3);
  }

  @Test
  void reportsAJointRestartOnce() {
    RankFailures failures =
        new RankFailures(SPEC.restartAll(), false, new RankOutput(), later::add);
    String node = "akka://mesh@10.0.0.1:1";
    ProcAddress agent = new ProcAddress(node + "/system/mesh-proc#1");

    failures.onEvent(lost(2, new Outcome.Exited(7)));
    failures.onEvent(lost(0, new Outcome.Exited(1)));
    for (int rank = 0; rank < 3; rank++) {
      failures.onEvent(
          new WorldEvent.ProcJoined(TRAIN.proc(rank), new Incarnation(2, 1), node, 7, agent));
    }
    failures.onEvent(new WorldEvent.Completed(TRAIN));

    assertThat(lines())
        .containsExactly(
            "mesh run: train[2] exited with code 7", "mesh run: all ranks were restarted");
    assertThat(failures.exitCode()).isCompletedWithValue(0);
  }

  private RankFailures failures(boolean failFast) {
    return new RankFailures(SPEC, failFast, new RankOutput(), later::add);
  }

  private static WorldEvent lost(int rank, Outcome outcome) {
    return new WorldEvent.ProcLost(
        TRAIN.proc(rank), new ProcHealth.Exited(new ProcExit(outcome, List.of())));
  }

  private List<String> lines() {
    return printed.toString(StandardCharsets.UTF_8).lines().toList();
  }
}
