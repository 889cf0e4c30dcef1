package io.rankmesh.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The demo when one of its processes is lost or the demo is interrupted. It names the failed
 * process, and no process survives it. The input file is endless, so that no demo ends by itself.
 */
@Tag("faults")
class DemoFaultIT {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "starting, cli.Main system, mesh demo: system",
    "is live,  cli.Main host,   mesh demo: host 0",
    "is live,  ProcMain,        .*wordcount\\[[01]\\]"
  })
  void namesAProcessThatIsKilled(String moment, String process, String name) throws Exception {
    try (Program demo = endless()) {
      demo.stderr().awaitLine(moment);
      demo.awaitChild(process).destroyForcibly();

      assertThat(demo.awaitExit()).isEqualTo(1);
      assertThat(demo.stderr().lines())
          .anyMatch(line -> line.matches(name + ".* was killed by signal 9.*"));
      assertThat(demo.stdout().lines()).isEmpty();
      assertThat(demo.left()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"starting, TERM", "is live, INT", "is live, TERM"})
  void endsAllProcessesWhenItIsInterrupted(String moment, Signal signal) throws Exception {
    try (Program demo = endless()) {
      demo.stderr().awaitLine(moment);
      if (signal == Signal.INT) {
        demo.pressCtrlC();
      } else {
        demo.send(signal);
      }

      assertThat(demo.awaitExit()).isEqualTo(signal.exitCode());
      assertThat(demo.left()).isEmpty();
      assertThat(demo.stderr().text()).doesNotContain("was killed by signal", "exited with code");
      assertThat(demo.stdout().lines()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"starting", "is live"})
  void endsAllProcessesWhenItIsKilled(String moment) throws Exception {
    try (Program demo = endless()) {
      demo.stderr().awaitLine(moment);
      demo.send(Signal.KILL);

      assertThat(demo.awaitExit()).isEqualTo(Signal.KILL.exitCode());
      demo.awaitNoneLeft();
    }
  }

  @Test
  void reportsAPortInUseAndTheFailedProcess() throws IOException {
    try (ServerSocket taken = new ServerSocket()) {
      taken.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      String port = Integer.toString(taken.getLocalPort());

      try (Program demo = Program.mesh("demo", "--port", port, directory.toString())) {
        assertThat(demo.awaitExit()).isEqualTo(1);

        assertThat(demo.stderr().lines())
            .noneMatch(line -> line.contains("\tat "))
            .anyMatch(line -> line.startsWith("mesh demo: system exited with code 1"))
            .last()
            .asString()
            .contains("system can't start", "127.0.0.1:" + port, "Address already in use")
            .endsWith("see --bind and --port");
        assertThat(demo.stdout().lines()).isEmpty();
        assertThat(demo.left()).isEmpty();
      }
    }
  }

  private Program endless() throws IOException {
    String file = EndlessFile.in(directory).toString();
    return Program.mesh("demo", "--hosts", "1", "--slots", "2", file);
  }
}
