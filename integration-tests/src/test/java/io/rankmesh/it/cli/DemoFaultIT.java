package io.rankmesh.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import java.io.IOException;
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
@Tag("nightly") // varies DriverExitIT and ResumedJobIT
class DemoFaultIT {
  @TempDir Path directory;

  @Test
  void namesARankThatIsKilled() throws Exception {
    try (Program demo = endless()) {
      demo.stderr().awaitLine("is live");
      demo.awaitChild("ProcMain").destroyForcibly();

      assertThat(demo.awaitExit()).isEqualTo(1);
      assertThat(demo.stderr().lines())
          .anyMatch(line -> line.matches(".*wordcount\\[[01]\\].* was killed by signal 9.*"));
      assertThat(demo.stdout().lines()).isEmpty();
      assertThat(demo.left()).isEmpty();
    }
  }

  @Test
  void endsAllProcessesWhenItIsTerminatedAsItStarts() throws Exception {
    try (Program demo = endless()) {
      demo.stderr().awaitLine("find this mesh");

      demo.send(Signal.TERM);

      assertThat(demo.awaitExit()).isEqualTo(Signal.TERM.exitCode());
      assertThat(demo.left()).isEmpty();
      assertThat(demo.stderr().text()).doesNotContain("was killed by signal", "exited with code");
      assertThat(demo.stdout().lines()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"find this mesh", "is live"})
  void endsAllProcessesWhenItIsKilled(String moment) throws Exception {
    try (Program demo = endless()) {
      demo.stderr().awaitLine(moment);
      demo.send(Signal.KILL);

      assertThat(demo.awaitExit()).isEqualTo(Signal.KILL.exitCode());
      demo.awaitNoneLeft();
    }
  }

  private Program endless() throws IOException {
    String file = EndlessFile.in(directory).toString();
    return Program.mesh("demo", "--hosts", "1", "--slots", "2", file);
  }
}
