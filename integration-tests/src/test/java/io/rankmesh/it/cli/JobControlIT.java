package io.rankmesh.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.os.Signals;
import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.deployment.ConsumerProject;
import io.rankmesh.it.driver.SavingProgram;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Signals, time limits and options of {@code mesh run}, on its own mesh and on a running one. */
@Tag("faults")
class JobControlIT {
  private static final String LOOP = "echo up $RANK $$; while :; do sleep 0.1 & wait; done";

  private static RunningMesh running;

  @TempDir Path directory;

  enum Where {
    OWN_MESH,
    RUNNING_MESH
  }

  @BeforeAll
  static void startMesh() {
    running = RunningMesh.shared();
  }

  private static Program run(Where where, String... arguments) {
    List<String> all = new ArrayList<>(List.of("run"));
    all.add(where == Where.OWN_MESH ? "--port=0" : "--seed=" + running.seed());
    all.addAll(List.of(arguments));
    return Program.meshWith(Signals.FREE_USR2, all.toArray(String[]::new));
  }

  /** Waits until a rank has installed its handlers, and returns its PID. */
  private static long awaitRank(Program run, int rank) {
    return Long.parseLong(run.stdout().awaitLine("| up " + rank).replaceAll(".* ", ""));
  }

  @ParameterizedTest
  @EnumSource
  @DisplayName("ranks get warnings, are suspended, and choose the exit code at SIGTERM")
  void forwardsSignals(Where where) {
    String traps =
        "trap 'echo usr1 $RANK' USR1; trap 'echo usr2 $RANK' USR2; trap 'echo term; exit 99' TERM; ";
    try (Program run = run(where, "-n", "2", "--", "sh", "-c", traps + LOOP)) {
      List<Long> ranks = List.of(awaitRank(run, 0), awaitRank(run, 1));

      run.send(Signal.USR1);
      run.send(Signal.USR2);
      List.of("usr1 0", "usr1 1", "usr2 0", "usr2 1").forEach(run.stdout()::awaitLine);
      run.send(Signal.TSTP);
      Waiting.until("the suspension", () -> isStopped(run.pid()) && isStopped(ranks.get(1)));
      run.send(Signal.CONT);
      Waiting.until("the resumption", () -> ranks.stream().noneMatch(JobControlIT::isStopped));
      run.send(Signal.TERM);

      assertThat(run.awaitExit()).isEqualTo(99);
      assertThat(run.stdout().lines()).filteredOn(line -> line.endsWith("| term")).hasSize(2);
    }
  }

  @Test
  @DisplayName("SIGCONT does not overtake a suspension that is still under way")
  void resumesBeforeItsHostHasReplied() throws IOException {
    try (Program run = run(Where.RUNNING_MESH, application())) {
      run.stdout().awaitLine("ready");

      running.host().send(Signal.STOP);
      try {
        run.send(Signal.TSTP);
        Waiting.until("the suspension", () -> isStopped(run.pid()));

        run.send(Signal.CONT);
      } finally {
        running.host().send(Signal.CONT);
      }

      run.send(Signal.TERM);
      assertThat(run.awaitExit()).isEqualTo(Signal.TERM.exitCode());
      assertThat(run.stdout().lines()).contains("saved");
    }
  }

  @Test
  @Tag("nightly")
  @DisplayName("Ctrl-C also ends the script that runs the command")
  void abortsAScript() {
    List<String> script = List.of("bash", "-c", "\"$@\"; echo next", "bash");
    try (Program run = Program.meshThrough(script, "run", "--port=0", "--", "sh", "-c", LOOP)) {
      awaitRank(run, 0);

      run.pressCtrlC();

      assertThat(run.awaitExit()).isEqualTo(Signal.INT.exitCode());
      assertThat(run.stdout().lines()).doesNotContain("next");
    }
  }

  @Test
  @Tag("nightly")
  @DisplayName("input arrives completely from a non-blocking pipe that runs empty")
  void readsNonBlockingInput() {
    String nonBlocking =
        "import os, sys; os.set_blocking(0, False); os.execvp(sys.argv[1], sys.argv[1:])";
    List<String> python = List.of("python3", "-c", nonBlocking);
    try (Program run = Program.meshThrough(python, "run", "--port=0", "--stdin", "--", "cat")) {
      run.type("first\n");
      run.stdout().awaitLine("first");
      run.type("second\n");
      run.closeInput();

      assertThat(run.awaitExit()).isZero();
      assertThat(run.stdout().lines()).containsExactly("cat[0] | first", "cat[0] | second");
    }
  }

  private static boolean isStopped(long pid) {
    try {
      return Files.readString(Path.of("/proc/" + pid + "/status")).contains("State:\tT");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  @DisplayName("another SIGTERM changes nothing, and Ctrl-C then kills the job")
  void killsAtCtrlC() {
    String traps = "trap 'echo term' TERM; trap 'echo usr1' USR1; ";
    try (Program run = run(Where.RUNNING_MESH, "--grace=1h", "--", "sh", "-c", traps + LOOP)) {
      long rank = awaitRank(run, 0);
      run.send(Signal.TERM);
      run.stdout().awaitLine("| term");
      run.send(Signal.TERM);
      run.send(Signal.USR1);
      run.stdout().awaitLine("| usr1");

      run.pressCtrlC();

      assertThat(run.awaitExit()).isEqualTo(Signal.TERM.exitCode());
      assertThat(run.stderr().text()).contains("received SIGINT; killing the job");
      assertThat(run.stdout().lines()).filteredOn(line -> line.endsWith("| term")).hasSize(1);
      assertThat(ProcessHandle.of(rank)).isEmpty();
    }
  }

  @Test
  @DisplayName("at the time limit, the stacks are printed and the job is stopped")
  void stopsAtTheTimeLimit() {
    try (Program run = run(Where.OWN_MESH, "--time-limit=3s", "--", "sleep", "600")) {
      assertThat(run.awaitExit()).isEqualTo(124);

      assertThat(run.stderr().text())
          .containsSubsequence("the ranks at the time limit", "[0]", "the time limit is reached");
      assertThat(run.left()).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource
  @DisplayName("a driver gets --config, and can use its ranks after Ctrl-C")
  void letsADriverSaveItsState(Where where) throws Exception {
    Path config = Files.writeString(directory.resolve("job.conf"), "mesh.client.ask-timeout = 77s");
    try (Program run = run(where, "--grace=1h", "--http=0", "--config=" + config, application())) {
      run.stdout().awaitLine("ready, with 77s");
      assertThat(worldsOverHttp(run)).contains("\"state\"");

      run.pressCtrlC();

      assertThat(run.awaitExit()).isEqualTo(Signal.INT.exitCode());
      assertThat(run.stdout().lines()).contains("state[0] | saving", "saved");
      assertThat(run.left()).isEmpty();
      assertThat(running.run("world", "list").stdout()).containsExactly("there are no worlds");
    }
  }

  @Test
  void namesALocalActorThatExitsAndLetsTheDriverSave() throws IOException {
    try (Program run = run(Where.OWN_MESH, "--grace=1h", application(), "exit")) {
      assertThat(run.awaitExit()).isEqualTo(9);

      assertThat(run.stderr().text()).contains("inside[0].exiting[0] called System.exit");
      assertThat(run.stdout().lines()).contains("saved");
      run.awaitNoneLeft();
    }
  }

  private static String worldsOverHttp(Program run) throws Exception {
    String address = run.stderr().awaitLine("serving HTTP at ").replaceAll(".* ", "");
    Path token = Path.of(run.stderr().awaitLine("the HTTP token is in ").replaceAll(".* ", ""));
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(address + "/api/v1/worlds"))
            .header("Authorization", "Bearer " + Files.readString(token).strip())
            .build();
    return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString()).body();
  }

  private String application() throws IOException {
    ConsumerProject.copyPackage(SavingProgram.class, directory.resolve("classes"));
    return directory.resolve("classes").toString();
  }
}
