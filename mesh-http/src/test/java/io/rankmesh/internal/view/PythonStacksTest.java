package io.rankmesh.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.rankmesh.WorldSpec;
import io.rankmesh.internal.diagnostics.Activity;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.internal.stacks.ProgramWaits;
import io.rankmesh.testing.Prerequisites;
import io.rankmesh.testing.Processes;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.SliceName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The stacks of Python ranks, read by py-spy. */
@Tag("ecosystem")
class PythonStacksTest {
  /** Rank 2 does what the argument says. The others wait. */
  private static final String PROGRAM =
      """
      import multiprocessing, os, queue, signal, socket, sys, threading
      mode, odd = sys.argv[1], os.environ["RANK"] == "2"
      def barrier(): a, b = socket.socketpair(); a.recv(1)
      def fetch(): queue.Queue().get()
      def spin():
          while os.getpid(): pass
      def other():
          while os.getpid(): pass
      def stop(): os.kill(os.getpid(), signal.SIGSTOP)
      if mode == "busy": other() if odd else spin()
      if mode == "workers":
          for _ in range(2): threading.Thread(target=fetch).start()
          for _ in range(2): multiprocessing.get_context("fork").Process(target=fetch).start()
      elif odd: globals()[mode]()
      barrier()
      """;

  private static final WorldSpec TRAIN = WorldSpec.named("train").withShape("slot=3");

  private static LocalMesh local;
  @TempDir private Path directory;
  private WorldSpec spec = TRAIN;

  @BeforeAll
  static void start() {
    Prerequisites.program("python3", "python3");
    Prerequisites.programFrom("py-spy", "pip install py-spy");
    local =
        LocalMesh.start(
            1,
            ConfigFactory.parseString("mesh.client.inspect-timeout = 4s")
                .withFallback(ConfigFactory.defaultApplication()));
  }

  @AfterAll
  static void stop() {
    Optional.ofNullable(local).ifPresent(LocalMesh::close);
  }

  @AfterEach
  void stopTheWorld() {
    Waiting.get(local.mesh().stop(List.of(spec.id()), Duration.ofMillis(1)));
  }

  /** Runs a shell command, in which {@code $0} is the program. */
  private void run(String command) throws IOException {
    Path program = Files.writeString(directory.resolve("train.py"), PROGRAM);
    spec = TRAIN.withProgram("sh", "-c", command, program.toString());
    Waiting.get(local.mesh().createWorld(spec));
  }

  private void await(Consumer<WorldStacks> assertions) {
    Waiting.untilAsserted(() ->
        assertions.accept(Waiting.get(local.mesh().admin().stacks(SliceName.all(spec.id())))));
  }

  private static String text(WorldStacks stacks) {
    return Rendered.stacks(stacks, true).text();
  }

  private void awaitOutlier(String pattern) {
    await(stacks -> {
      assertThat(Outlier.of(stacks))
          .singleElement()
          .extracting(Outlier::text)
          .asString()
          .matches(pattern);
      assertThat(text(stacks)).startsWith("1 rank   train[2]: python");
    });
  }

  @Test
  @DisplayName("a rank in a loop is named with its line, behind a shell's pipeline")
  void namesABusyRank() throws IOException {
    run("python3 $0 spin | cat");

    awaitOutlier(
        "python3 uses CPU time at spin\\(train.py:6\\), while train\\[0-1] wait at"
            + " barrier\\(train.py:3\\)");
  }

  @Test
  @DisplayName("a rank that waits elsewhere is named, behind a launcher in Python")
  void namesARankThatWaitsElsewhere() throws IOException {
    String launcher =
        "import subprocess, sys, time; subprocess.Popen(sys.argv[1:]); time.sleep(1000)";
    run("exec python3 -c '" + launcher + "' python3 $0 fetch");

    awaitOutlier("python3 waits.* at fetch\\(train.py:4\\), while train\\[0-1] .*");
  }

  @Test
  void allFramesIncludeThoseOfLibraries() throws IOException {
    run("exec python3 $0 workers");

    Waiting.untilAsserted(() -> {
      var stacks = local.mesh().admin().stacks(SliceName.all(spec.id()), /* allFrames= */ true);
      assertThat(text(Waiting.get(stacks)))
          .containsPattern("at (Thread\\.)?_bootstrap\\(threading.py:");
    });
  }

  @Test
  @DisplayName("a suspended rank has its frames")
  void readsASuspendedRank() throws IOException {
    run("python3 $0 stop; true");

    awaitOutlier("python3 is stopped by a signal at stop\\(train.py:9\\).*");
  }

  @Test
  @DisplayName("busy ranks at different lines are not outliers")
  void leavesBusyRanksAlone() throws IOException {
    run("exec python3 $0 busy");

    await(stacks -> {
      assertThat(text(stacks)).contains("at spin(train.py:6)", "at other(train.py:8)");
      assertThat(stacks.activities())
          .allMatch(one ->
              ProgramWaits.stack(one)
                  .filter(stack -> stack.state() == Activity.State.BUSY)
                  .isPresent());
      assertThat(Outlier.of(stacks)).isEmpty();
    });
  }

  @Test
  @DisplayName("equal threads and subprocesses of all ranks are one entry each")
  void mergesThreadsAndSubprocesses() throws IOException {
    run("exec python3 $0 workers");

    await(stacks -> {
      assertThat(stacks.activities()).hasSize(3).allMatch(one -> one.ranks().size() == 3);
      assertThat(text(stacks))
          .contains(
              "thread Thread-* (fetch) of train[0-2]: waiting",
              "thread MainThread in a subprocess of train[0-2]: waiting",
              "at fetch(train.py:4)");
      assertThat(Rendered.stacks(stacks, false).jsonLine()).contains("\"barrier(train.py:3)\"");
    });
  }

  /** Runs the program in a virtual environment whose py-spy is this script. */
  private void runWithPySpy(String script) throws Exception {
    Path environment = directory.resolve("venv");
    Process venv =
        new ProcessBuilder("python3", "-m", "venv", "--without-pip", environment.toString())
            .start();
    assertThat(Waiting.get(venv.onExit()).exitValue()).isZero();
    Path pySpy = Files.writeString(environment.resolve("bin/py-spy"), "#!/bin/sh\n" + script);
    assertThat(pySpy.toFile().setExecutable(true)).isTrue();
    run("cd " + directory + "; exec venv/bin/python $0 barrier");
  }

  private void awaitNote(String note) {
    await(stacks ->
        assertThat(text(stacks))
            .startsWith("3 ranks  train[0-2]: python ")
            .containsOnlyOnce("No Python frames")
            .contains("No Python frames for train[0-2]: " + note));
  }

  @Test
  @DisplayName("if py-spy is denied access, the report says once what to do")
  void explainsDeniedAccess() throws Exception {
    runWithPySpy(
        "echo 'Permission Denied: Try running again with elevated permissions' >&2; exit 1");

    awaitNote("py-spy may not read their memory; set the sysctl kernel.yama.ptrace_scope to 0");
  }

  @Test
  @DisplayName("a py-spy that hangs is killed with its children")
  void killsAHangingPySpy() throws Exception {
    Path pids = directory.resolve("pids");
    runWithPySpy("sleep 1000 & echo $$ $! >> " + pids + "; wait");

    awaitNote("py-spy ran out of time");

    for (String pid : Files.readString(pids).strip().split("\\s+")) {
      Waiting.until(
          "the end of process " + pid,
          () -> ProcessHandle.of(Long.parseLong(pid)).filter(Processes::isRunning).isEmpty());
    }
  }
}
