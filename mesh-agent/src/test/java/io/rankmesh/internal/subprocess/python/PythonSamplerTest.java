package io.rankmesh.internal.subprocess.python;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.diagnostics.Activity;
import io.rankmesh.internal.os.ProcessState;
import io.rankmesh.testing.Prerequisites;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ecosystem")
class PythonSamplerTest {
  @Test
  @DisplayName("a rank is classified even if a busy host has used up the timeout")
  void samplesBeyondTheTimeout() throws IOException {
    Prerequisites.program("python3", "python3");
    Prerequisites.programFrom("py-spy", "pip install py-spy");
    String code = "import socket; a, b = socket.socketpair(); print(flush=True); a.recv(1)";
    Process python = new ProcessBuilder("python3", "-c", code).start();
    try {
      assertThat(python.getInputStream().read()).isEqualTo('\n');
      Waiting.until("recv", () -> ProcessState.ofOnly(python.pid()).orElseThrow().isBlocked());
      Duration timeout = Duration.ofMinutes(1);
      Activity.Program seen = new Activity.Program("python3", "waits", false, "");

      Activity described =
          Waiting.get(
                  PythonSampler.describe(
                      python.pid(),
                      seen,
                      System.nanoTime() - timeout.toNanos(),
                      timeout,
                      /* allFrames= */ false))
              .get(0);

      assertThat(((Activity.Program) described).stack().map(Activity.Stack::state))
          .contains(Activity.State.WAITING);
    } finally {
      python.destroyForcibly();
    }
  }
}
