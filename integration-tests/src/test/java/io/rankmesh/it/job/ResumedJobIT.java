package io.rankmesh.it.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.deployment.ConsumerProject;
import io.rankmesh.it.program.Installation;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("faults")
class ResumedJobIT {
  @TempDir Path classes;
  @TempDir Path checkpoints;

  @BeforeEach
  void copyProgram() throws IOException {
    ConsumerProject.copyPackage(ResumableProgram.class, classes);
  }

  private Program run(String where) {
    String main = "--main=" + ResumableProgram.class.getName();
    return Program.mesh("run", where, main, classes.toString(), checkpoints.toString());
  }

  private void killAfterACheckpoint(Program program) {
    Waiting.until(
        "a checkpoint of " + program,
        () -> Stream.of(checkpoints.toFile().list()).anyMatch(name -> name.startsWith("check")));
    program.send(Signal.KILL);

    program.awaitExit();
  }

  private static void awaitResumptions(Program program, int count) {
    Waiting.untilAsserted(() ->
        assertThat(program.stdout().lines())
            .as("%s", program)
            .filteredOn(line -> line.matches("train\\[0.* starting at step [1-9]\\d*00"))
            .hasSize(count));
  }

  private void finish(Program program) throws IOException {
    Files.createFile(checkpoints.resolve("finish"));
    assertThat(program.stdout().awaitLine("sum per step")).isEqualTo("sum per step: 3.0");
    assertThat(program.awaitExit()).isZero();
  }

  @Test
  @Tag("nightly")
  @DisplayName("CO-10: a program that was killed with its own mesh resumes when it is run again")
  void resumesOnItsOwnMesh() throws IOException {
    try (Program first = run("--port=0")) {
      killAfterACheckpoint(first);
      try (Program second = run("--port=0")) {
        awaitResumptions(second, 1);
        finish(second);
      }
    }
  }

  @Test
  @DisplayName("CO-17: the checkpoint timeout pauses while a host or the control plane is silent")
  void outlastsASilence() throws IOException {
    String main = "--main=" + HoldingProgram.class.getName();
    Installation watchful =
        Installation.current().with("mesh.client.advanced.subscription-renewal=1s");
    try (RunningMesh mesh =
            new RunningMesh("akka.cluster.failure-detector.acceptable-heartbeat-pause=2s");
        Program run =
            watchful.start(
                "run", "--seed", mesh.seed(), main, classes.toString(), checkpoints.toString())) {
      run.stdout().awaitLine("waiting for 1");
      mesh.host().send(Signal.STOP);
      run.stderr().awaitLine("does not respond");
      letPass(HoldingProgram.TIMEOUT);
      mesh.host().send(Signal.CONT);
      run.stderr().awaitLine("no longer waiting for silent hosts");
      letPass(Duration.ofSeconds(2)); // a timer that had not paused would now end the job
      Files.createFile(checkpoints.resolve("1"));

      run.stdout().awaitLine("waiting for 2");
      mesh.system().send(Signal.STOP);
      letPass(HoldingProgram.TIMEOUT.plusSeconds(1));
      mesh.system().send(Signal.CONT);
      Files.createFile(checkpoints.resolve("2"));

      assertThat(run.awaitExit()).as("%s", run).isZero();
    }
  }

  private static void letPass(Duration time) {
    long start = System.nanoTime();
    Waiting.until("the end of " + time, () -> System.nanoTime() - start > time.toNanos());
  }

  @Test
  @DisplayName(
      "CO-11, CO-10: a job on a running mesh resumes after its driver, then a host, is killed")
  void resumesOnARunningMesh() throws IOException {
    try (RunningMesh mesh = new RunningMesh("mesh.system.subscription-timeout=20s");
        Program host = Program.mesh("host", "--seed", mesh.seed());
        Program first = run("--seed=" + mesh.seed())) {
      killAfterACheckpoint(first);
      try (Program second = run("--seed=" + mesh.seed())) {
        awaitResumptions(second, 1);

        host.send(Signal.KILL);
        try (Program spare = Program.mesh("host", "--seed", mesh.seed())) {
          mesh.awaitHost(spare);
          awaitResumptions(second, 2);
          finish(second);
        }
      }
    }
  }
}
