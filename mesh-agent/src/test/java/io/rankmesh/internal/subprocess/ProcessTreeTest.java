package io.rankmesh.internal.subprocess;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class ProcessTreeTest {
  @Test
  @DisplayName(
      "HA-5: a host sends no signal to a process group that has the PID of an exited child")
  void sparesAReusedPid() throws IOException {
    Process stranger = new ProcessBuilder("setsid", "sh", "-c", "echo; exec cat").start();
    try {
      assertThat(stranger.getInputStream().read()).isEqualTo('\n');
      ProcessTree tree = new ProcessTree(exitedProcess(stranger.pid()));

      tree.terminate();
      tree.kill();

      stranger.getOutputStream().close();
      assertThat(get(stranger.onExit()).exitValue()).isZero();
    } finally {
      stranger.destroyForcibly();
    }
  }

  /** Fakes the handle, because a test can't make the kernel reuse a PID. */
  private static ProcessHandle exitedProcess(long pid) {
    Map<String, Object> results = Map.of("pid", pid, "isAlive", false, "destroy", false);
    return (ProcessHandle)
        Proxy.newProxyInstance(
            null,
            new Class<?>[] {ProcessHandle.class},
            (handle, method, arguments) -> results.get(method.getName()));
  }
}
