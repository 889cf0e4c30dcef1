package io.rankmesh.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.program.Installation;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code mesh run -- PROGRAM}, with shell scripts. */
class RunRanksIT {
  @Test
  @Tag("slow")
  void runsAProgramOnEachRankAndExitsWithTheCodeOfTheFirstFailure() {
    String script =
        "[ $RANK != 2 ] || { echo no license >&2; exit 3; }; echo $GROUP_RANK/$LOCAL_RANK";
    try (Program run =
        Program.mesh("run", "--port=0", "--shape", "host=2,slot=2", "--", "sh", "-c", script)) {
      assertThat(run.awaitExit()).isEqualTo(3);

      assertThat(run.stdout().lines())
          .containsExactlyInAnyOrder("sh[0] | 0/0", "sh[1] | 0/1", "sh[3] | 1/1");
      assertThat(run.stderr().lines()).contains("sh[2] | no license");
      assertThat(run.stderr().text()).contains("mesh run: sh[2] exited with code 3");
      assertThat(run.left()).isEmpty();
    }
  }

  @Test
  @Tag("faults")
  void namesTheRanksThatWaitForAHost() {
    try (Program run =
        Program.mesh(
            "run", "--port=0", "--hosts", "1", "--shape", "host=2,slot=1", "--", "sleep", "600")) {
      run.stderr().awaitLine("mesh run: sleep[1]: waiting for a host");

      run.send(Signal.TERM);

      assertThat(run.awaitExit()).isEqualTo(Signal.TERM.exitCode());
    }
  }

  @Test
  @Tag("faults")
  void leavesNothingOfARankThatIgnoresSignalsAndHasADaemon() {
    String script =
        "trap '' INT TERM; setsid sleep 600 & echo up $RANK; while :; do sleep 600; done";
    Installation impatient = Installation.current().with("mesh.client.grace-period=100ms");
    try (Program run =
        impatient.start("run", "--port=0", "--shape", "slot=2", "--", "sh", "-c", script)) {
      run.stdout().awaitLine("| up 0");
      run.stdout().awaitLine("| up 1");

      run.send(Signal.TERM);

      assertThat(run.awaitExit()).isEqualTo(Signal.TERM.exitCode());
      assertThat(run.left()).isEmpty();
    }
  }

  @Test
  @Tag("faults")
  void letsEachRankFinishItsWorkWhenInterrupted() {
    String script =
        "trap 'echo saved $RANK; exit 0' TERM; echo up $RANK; while :; do sleep 1; done";
    try (Program run =
        Program.mesh("run", "--port=0", "--shape", "slot=2", "--", "sh", "-c", script)) {
      run.stdout().awaitLine("| up 0");
      run.stdout().awaitLine("| up 1");

      run.pressCtrlC(); // also reaches the other processes of the terminal

      assertThat(run.awaitExit()).isZero();
      assertThat(run.stdout().text()).contains("saved 0", "saved 1");
      assertThat(run.left()).isEmpty();
    }
  }
}
