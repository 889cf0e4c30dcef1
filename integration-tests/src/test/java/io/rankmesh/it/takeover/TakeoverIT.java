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
  @DisplayName("AM-40, AM-41, AM-42: drivers take over from a killed and from a paused one")
  void driversTakeOver() throws IOException {
    ConsumerProject.copyPackage(Service.class, classes);
    try (RunningMesh mesh = new RunningMesh();
        Program first = run(mesh)) {
      assertTotals(first, "[101, 101]");
      signalDriver(first, Signal.KILL);
      first.awaitExit();

      try (Program second = run(mesh)) {
        assertTotals(second, "[102, 102]");
        signalDriver(second, Signal.STOP);
        takeOverFromPaused(mesh, second);
      }

      Files.writeString(classes.resolve("changed.txt"), "another version");
      try (Program changed = run(mesh)) {
        assertThat(changed.awaitExit()).isNotZero();
        assertThat(changed.stderr().text()).contains("it exists, but differs", "code: ");
      }
    }
  }

  /** The old driver resumes first, when a new proc has heard of neither of them. */
  private void takeOverFromPaused(RunningMesh mesh, Program old) {
    try (Program next = run(mesh)) {
      assertTotals(next, "[103, 103]");
      signalDriver(next, Signal.STOP);
      assertThat(mesh.run("rank", "restart", "service[1]").exitCode()).isZero();

      signalDriver(old, Signal.CONT);
      old.stdout().awaitLine("mesh service.tally was adopted by");
      assertThat(old.awaitExit()).isZero();
      var members = mesh.run("actor", "status", "service", "tally", "--json").json();
      assertThat(members.at("/ranks/0/status").asText()).isEqualTo("RUNNING");
      assertThat(members.at("/ranks/1/status").asText()).isNotEqualTo("RUNNING");

      signalDriver(next, Signal.CONT);
      next.stdout().awaitLine("totals: [104, 101]");
    }
  }

  private Program run(RunningMesh mesh) {
    String main = "--main=" + Service.class.getName();
    return Program.mesh("run", "--seed=" + mesh.seed(), main, classes.toString());
  }

  private static void assertTotals(Program program, String totals) {
    assertThat(program.stdout().awaitLine("totals")).isEqualTo("totals: " + totals);
  }

  private static void signalDriver(Program program, Signal signal) {
    signal.sendTo(program.awaitChild(".args " + Service.class.getName()).pid());
  }
}
