package io.rankmesh.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The output of a job whose host exits. */
@Tag("faults")
class LostOutputIT {
  private static final String SCRIPT = "trap 'seq 200000; exit' TERM; echo up; sleep 600 & wait";

  @Test
  @DisplayName("OU-1: a host that shuts down delivers all output, and a killed one is reported")
  void theOutputOfAHostThatExits() {
    try (RunningMesh mesh = new RunningMesh()) {
      try (Program run = start(mesh)) {
        mesh.host().send(Signal.TERM);
        run.awaitExit();

        assertThat(run.stdout().lines().size()).isEqualTo(200_001);
        assertThat(run.stderr().text()).doesNotContain("missing");
      }
      try (Program host = mesh.start("host")) {
        String node = mesh.awaitHost(host);
        try (Program run = start(mesh)) {
          host.send(Signal.KILL);

          assertThat(run.awaitExit()).isNotZero();
          assertThat(run.stderr().text()).contains("output may be missing, because host " + node);
        }
      }
    }
  }

  @Test
  @Tag("nightly")
  @DisplayName("a job that recovers from the loss of a host succeeds")
  void aJobSurvivesTheLossOfItsOutput() {
    String script = "[ $TORCHELASTIC_RESTART_COUNT != 0 ] || { echo up; sleep 600; }";
    try (RunningMesh mesh = new RunningMesh();
        Program run =
            Program.mesh(
                "run", "--seed", mesh.seed(), "--recovery=respawn", "--", "sh", "-c", script)) {
      run.stdout().awaitLine("up");
      try (Program spare = mesh.start("host")) {
        mesh.awaitHost(spare);

        mesh.host().send(Signal.KILL);

        assertThat(run.awaitExit()).isZero();
        assertThat(run.stderr().text()).contains("output may be missing");
      }
    }
  }

  private static Program start(RunningMesh mesh) {
    Program run = Program.mesh("run", "--seed", mesh.seed(), "-n", "1", "--", "sh", "-c", SCRIPT);
    run.stdout().awaitLine("up");
    return run;
  }
}
