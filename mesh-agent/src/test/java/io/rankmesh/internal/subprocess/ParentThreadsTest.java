package io.rankmesh.internal.subprocess;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.rankmesh.internal.shell.ShellCommand;
import io.rankmesh.testing.Prerequisites;
import io.rankmesh.testing.Waiting;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The kernel ends children without a guard. To it, the end of a thread is that of the host. */
@EnabledOnOs(OS.LINUX)
class ParentThreadsTest {
  @BeforeEach
  void requireSetpriv() {
    Prerequisites.program("setpriv", "util-linux");
  }

  @Test
  @DisplayName("HA-5: the kernel kills a child with its parent")
  void theKernelKillsAChild() throws IOException {
    Process child;
    try (ParentThreads parents = new ParentThreads(Waiting.LIMIT)) {
      child =
          parents.run(
              () ->
                  ParentThreads.fork(
                      new ProcessBuilder("sh", "-c", "trap '' TERM; echo; read line")),
              Process::destroy);
      assertThat(child.getInputStream().read()).isEqualTo('\n');
    }

    assertThat(Waiting.get(child.onExit()).exitValue()).isEqualTo(137);
  }

  @Test
  @DisplayName("HA-5: a child does not run if its parent ends before the kernel watches it")
  void aChildOfAnEndedParentDoesNotRun() throws Exception {
    record Launch(Path thread, List<String> command) {}
    FutureTask<Launch> prepared =
        new FutureTask<>(() ->
            new Launch(
                Path.of("/proc/thread-self").toRealPath(),
                ShellCommand.tiedToThisThread(List.of("echo", "ran"))));
    new Thread(prepared).start();
    Launch launch = prepared.get();
    Waiting.until("the end of the thread", () -> Files.notExists(launch.thread()));

    Process child = new ProcessBuilder(launch.command()).start();

    assertThat(child.getInputStream()).isEmpty();
  }

  @Test
  @DisplayName("an idle thread never ends, because the kernel would kill its children")
  void anIdleThreadNeverEnds() {
    assertThat(new ParentThreads(Waiting.LIMIT))
        .extracting("threads", type(ThreadPoolExecutor.class))
        .returns(Long.MAX_VALUE, threads -> threads.getKeepAliveTime(TimeUnit.NANOSECONDS));
  }

  @Test
  @DisplayName("HA-35: a launch that blocks fails, and its process is killed if it starts later")
  void aBlockedLaunchFails(@TempDir Path directory) throws Exception {
    File pipe = directory.resolve("pipe").toFile();
    new ProcessBuilder("mkfifo", pipe.getPath()).start().waitFor();
    ProcessBuilder withoutReader = new ProcessBuilder("cat").redirectOutput(pipe);
    CompletableFuture<Process> late = new CompletableFuture<>();

    try (ParentThreads parents = new ParentThreads(Duration.ZERO)) {
      assertThatThrownBy(() -> parents.run(() -> ParentThreads.fork(withoutReader), late::complete))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("within");

      Files.newInputStream(pipe.toPath()).close();
      assertThat(Waiting.get(late).isAlive()).isTrue();
    }
  }
}
