package io.rankmesh.internal.subprocess;

import static io.rankmesh.internal.subprocess.Children.exitOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome.Exited;
import io.rankmesh.internal.subprocess.pipes.OutputSink;
import io.rankmesh.testing.Processes;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ProcLauncherTest {
  private static final int TEN_MB = 10 * 1024 * 1024;

  private final Children children = new Children();

  @AfterEach
  void leaveNoChildBehind() {
    children.close();
  }

  @Test
  void reportsExitCodeAndLastLinesOfStderr() throws Exception {
    ChildProcess child = children.sh("echo working; echo oops >&2; echo very bad >&2; exit 3");

    assertThat(exitOf(child)).isEqualTo(new ProcExit(new Exited(3), List.of("oops", "very bad")));
    assertThat(children.stdout()).containsExactly("working");
    assertThat(children.stderr()).containsExactly("oops", "very bad");
  }

  @Test
  void limitsTheNumberOfStderrLines() throws Exception {
    ProcLauncher launcher = new ProcLauncher(Waiting.LIMIT, 2);

    ChildProcess child = children.launch(launcher, "for i in 1 2 3 4; do echo $i >&2; done");

    assertThat(exitOf(child)).isEqualTo(new ProcExit(new Exited(0), List.of("3", "4")));
  }

  @Test
  @Tag("slow")
  @DisplayName("HA-4: an exit has the last lines of stderr even if the host reads them late")
  @EnabledOnOs(OS.LINUX)
  void anExitWaitsForOutputThatIsReadLate() throws Exception {
    CompletableFuture<String> orphan = new CompletableFuture<>();
    OutputSink late =
        (proc, stream, text) -> {
          if (orphan.complete(text)) { // blocks until the grace period of orphans has expired
            ProcessHandle.of(Long.parseLong(text)).ifPresent(Processes::awaitEnd);
          }
        };

    ChildProcess child =
        children.launch(late, "exec >&2; sleep 600 & echo $!; yes '' | head -n 40000; echo last");

    assertThat(exitOf(child).stderrTail()).endsWith("last");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  @DisplayName("HA-5: a child outlives the thread that has launched it, as on an idle host")
  void aChildOutlivesTheLaunchingThread() throws Exception {
    CompletableFuture<ChildProcess> child = new CompletableFuture<>();
    FutureTask<Path> launch =
        new FutureTask<>(() -> {
          child.complete(children.sh("echo up; read line"));
          children.nextLine();
          return Path.of("/proc/thread-self").toRealPath();
        });
    new Thread(launch).start();
    Path thread = launch.get();
    Waiting.until("the end of the thread", () -> Files.notExists(thread));

    child.join().write(new byte[] {'\n'});

    assertThat(exitOf(child.join()).outcome()).isEqualTo(new Exited(0));
  }

  @Test
  void forwardsALastLineWithoutItsEnd() throws Exception {
    exitOf(children.sh("printf 'no newline'"));

    assertThat(children.stdout()).containsExactly("no newline");
  }

  @Test
  void setsTheVariablesOfTheChildAndThoseOfTheHost() throws Exception {
    exitOf(
        children.launch(
            Map.of("MESH_RANK", "3", "HOME", "/elsewhere"),
            "sh",
            "-c",
            "echo $MESH_RANK $HOME \"$PATH\""));

    assertThat(children.stdout()).containsExactly("3 /elsewhere " + System.getenv("PATH"));
  }

  @Test
  void passesArgumentsUnchanged() throws Exception {
    exitOf(children.launch(Map.of(), "printf", "%s\n", "a b", "$HOME", "*"));

    assertThat(children.stdout()).containsExactly("a b", "$HOME", "*");
  }

  @Test
  void reportsAMissingProgramInOneLine() {
    IOException e =
        catchThrowableOfType(
            IOException.class, () -> children.launch(Map.of(), "/no/such/program"));

    assertThat(e.getMessage()).contains("/no/such/program", "No such file").doesNotContain("\n");
  }

  @Test
  void reportsAProgramThatIsNotExecutable(@TempDir Path directory) throws Exception {
    Path program = Files.writeString(directory.resolve("program"), "not executable");

    IOException e =
        catchThrowableOfType(
            IOException.class, () -> children.launch(Map.of(), program.toString()));

    assertThat(e.getMessage()).contains(program.toString(), "Permission denied");
  }

  @Test
  void reportsAnInvalidProgramName() {
    for (String name : List.of("", "a\0b")) {
      assertThat(catchThrowableOfType(IOException.class, () -> children.launch(Map.of(), name)))
          .isNotNull();
    }
  }

  @Test
  void readsTenMegabytesOfLines() throws Exception {
    AtomicLong bytes = new AtomicLong();
    OutputSink counting = (proc, stream, text) -> bytes.addAndGet(text.length());

    ChildProcess child =
        children.launch(
            counting, "yes 0123456789012345678901234567890 | head -c " + TEN_MB + "; exit 4");

    assertThat(exitOf(child).outcome()).isEqualTo(new Exited(4));
    assertThat(bytes).hasValue(TEN_MB / 32 * 31); // without line ends
  }

  @Test
  void readsTenMegabytesWithoutNewline() throws Exception {
    AtomicLong bytes = new AtomicLong();
    AtomicLong longest = new AtomicLong();
    OutputSink counting =
        (proc, stream, text) -> {
          bytes.addAndGet(text.length());
          longest.accumulateAndGet(text.length(), Math::max);
        };

    ChildProcess child =
        children.launch(counting, "head -c " + TEN_MB + " /dev/zero | tr '\\0' x >&2; exit 5");

    ProcExit exit = exitOf(child);
    assertThat(exit.outcome()).isEqualTo(new Exited(5));
    assertThat(exit.stderrTail()).hasSize(4).allMatch(line -> line.length() == 4096);
    assertThat(bytes).hasValue(TEN_MB);
    assertThat(longest).hasValue(4096);
  }

  @Test
  void readsOnWhenTheSinkFailsAndReportsItOnce() throws Exception {
    OutputSink failing =
        (proc, stream, text) -> {
          throw new IllegalStateException(text);
        };
    Queue<String> uncaught = new ConcurrentLinkedQueue<>();
    Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, e) -> uncaught.add(thread.getName() + ": " + e.getMessage()));
    try {
      ChildProcess child =
          children.launch(failing, "echo a >&2; echo b >&2; yes | head -c 100000; exit 8");

      assertThat(exitOf(child)).isEqualTo(new ProcExit(new Exited(8), List.of("a", "b")));
      assertThat(uncaught).singleElement().asString().startsWith("proc-output: ");
    } finally {
      Thread.setDefaultUncaughtExceptionHandler(before);
    }
  }
}
