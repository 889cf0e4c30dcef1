package io.rankmesh.internal.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.shell.ShellCommand;
import io.rankmesh.testing.Prerequisites;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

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
    try (ParentThreads parents = new ParentThreads()) {
      child = parents.start(new ProcessBuilder("sh", "-c", "trap '' TERM; echo; read line"));
      assertThat(child.getInputStream().read()).isEqualTo('\n');
    }

    assertThat(Waiting.get(child.onExit()).exitValue()).isEqualTo(137);
  }

  @Test
  @DisplayName("HA-5: a child does not run if its parent ends before the kernel watches it")
  void aChildOfAnEndedParentDoesNotRun() throws Exception {
    record Launch(Path thread, List<String> command) {}
    FutureTask<Launch> prepared =
        new FutureTask<>(
            () ->
                new Launch(
                    Path.of("/proc/thread-self").toRealPath(),
                    ShellCommand.tiedToThisThread(List.of("echo", "ran"))));
    new Thread(prepared).start();
    Launch launch = prepared.get();
    Waiting.until("the end of the thread", () -> Files.notExists(launch.thread()));

    Process child = new ProcessBuilder(launch.command()).start();

    assertThat(child.getInputStream()).isEmpty();
  }
}
