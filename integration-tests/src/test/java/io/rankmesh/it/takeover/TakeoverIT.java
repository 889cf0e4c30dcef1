package io.rankmesh.it.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.deployment.ConsumerProject;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("faults")
class TakeoverIT {
  @TempDir Path classes;

  @Test
  @DisplayName("a driver continues with the world of a killed one, unless its code differs")
  void driversTakeOver() throws IOException {
    ConsumerProject.copyPackage(RestartedDriver.class, classes);
    try (RunningMesh mesh = new RunningMesh("mesh.system.subscription-timeout=20s");
        Program first = run(mesh)) {
      assertTotals(first, "none");
      first.send(Signal.KILL);
      first.awaitExit();

      try (Program second = run(mesh)) {
        assertTotals(second, "[2, 2]");
        second.send(Signal.KILL);
      }

      Files.writeString(classes.resolve("changed.txt"), "another version");
      try (Program changed = run(mesh)) {
        assertThat(changed.awaitExit()).isNotZero();
        assertThat(changed.stderr().text()).contains("it exists, but differs", "code: ");
      }
    }
  }

  private Program run(RunningMesh mesh) {
    String main = "--main=" + RestartedDriver.class.getName();
    return Program.mesh("run", "--seed=" + mesh.seed(), main, classes.toString());
  }

  private static void assertTotals(Program program, String previous) {
    assertThat(program.stdout().awaitLine("previous")).isEqualTo("previous: " + previous);
    assertThat(program.stdout().awaitLine("totals")).isEqualTo("totals: [1, 1]");
  }
}
