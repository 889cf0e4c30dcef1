package io.rankmesh.internal.os;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.testing.Waiting;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class ProcessesTest {
  @Test
  void aZombieHasExited() throws IOException {
    Process parent = new ProcessBuilder("sh", "-c", "sleep 600 & echo $!; exec sleep 600").start();
    try {
      ProcessHandle child =
          ProcessHandle.of(Long.parseLong(parent.inputReader().readLine())).orElseThrow();
      Waiting.until(
          "a parent that reaps nothing",
          () -> ProcessState.executable(parent.pid()).equals("sleep"));
      assertThat(Processes.isRunning(child)).isTrue();

      child.destroyForcibly();

      Waiting.get(Processes.exitOf(child));
      assertThat(child.isAlive()).isTrue();
    } finally {
      parent.destroyForcibly();
    }
  }
}
