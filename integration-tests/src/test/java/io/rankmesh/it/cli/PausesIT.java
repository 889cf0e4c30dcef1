package io.rankmesh.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.deployment.ConsumerProject;
import io.rankmesh.it.paused.AskingProgram;
import io.rankmesh.it.program.Installation;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Jobs that are paused for longer than the timeouts of their mesh. */
@Tag("faults")
class PausesIT {
  private static final Duration PAUSE = AskingProgram.TIMEOUT.plusSeconds(1);
  private static final String SUBSCRIPTION_TIMEOUT = "mesh.system.subscription-timeout=4s";
  private static final String RENEWAL = "mesh.client.advanced.subscription-renewal=1s";
  private static final String READ = "echo up $RANK; [ $RANK != 0 ] || read line; echo finished";

  /** Nodes are removed, host leases expire and subscribers give up after 6 s. */
  private static final Installation IMPATIENT =
      Installation.current()
          .with(
              SUBSCRIPTION_TIMEOUT,
              RENEWAL,
              "akka.cluster.failure-detector.acceptable-heartbeat-pause=5s",
              "mesh.tolerated-silence=3s",
              "akka.cluster.split-brain-resolver.stable-after=1s");

  @Test
  @DisplayName("TM-1: an application and a program survive a pause of all their processes")
  void jobsSurviveAPause(@TempDir Path classes) throws IOException {
    ConsumerProject.copyPackage(AskingProgram.class, classes);
    try (Program program = IMPATIENT.start("run", "--port=0", "--stdin", "--", "sh", "-c", READ);
        Program application = IMPATIENT.start("run", "--port=0", classes.toString())) {
      List<Program> jobs = List.of(program, application);
      program.stdout().awaitLine("up 0");
      List.of("waiting 0", "waiting 1").forEach(application.stdout()::awaitLine);

      jobs.forEach(job -> job.sendToAllButGuards(Signal.STOP));
      long pausedAt = System.nanoTime();
      Waiting.until("the end of the pause", () -> System.nanoTime() - pausedAt > PAUSE.toNanos());
      jobs.forEach(job -> job.sendToAllButGuards(Signal.CONT));
      jobs.forEach(job -> job.type("\n"));

      assertThat(jobs).allSatisfy(job -> assertThat(job.awaitExit()).as("%s", job).isZero());
      assertThat(program.stdout().text()).contains("finished");
      assertThat(application.stdout().lines()).contains("replies: 2");
    }
  }

  @Test
  @Tag("nightly")
  @DisplayName("a mesh waits for a paused `mesh run`, and tells it if it has waited in vain")
  void aRunningMeshWaitsForAPausedCommand() {
    try (RunningMesh mesh =
            new RunningMesh(
                SUBSCRIPTION_TIMEOUT,
                RENEWAL,
                "mesh.system.silent-creator-timeout=16s",
                "akka.cluster.failure-detector.acceptable-heartbeat-pause=10s",
                "mesh.tolerated-silence=6s");
        Program brief =
            IMPATIENT.start("run", "--seed", mesh.seed(), "--stdin", "--", "sh", "-c", READ);
        Program tooLong = IMPATIENT.start("run", "--seed", mesh.seed(), "--stdin", "--", "cat")) {
      tooLong.type("up\n");
      List.of(brief, tooLong).forEach(run -> run.stdout().awaitLine("up"));
      List.of(brief, tooLong).forEach(run -> run.send(Signal.STOP));

      Waiting.until("both silences", () -> silences(mesh) >= 2);
      brief.send(Signal.CONT);
      brief.type("\n");
      assertThat(brief.awaitExit()).as("%s", brief).isZero();
      assertThat(brief.stdout().text()).contains("finished");

      Waiting.until(
          "the eviction", () -> mesh.run("world", "list").stdout().contains("there are no worlds"));
      tooLong.send(Signal.CONT);
      assertThat(tooLong.awaitExit()).isNotZero();
      assertThat(tooLong.stderr().text()).contains("was paused, asleep or unreachable for 16 s");
    }
  }

  private static long silences(RunningMesh mesh) {
    return mesh.system().stderr().lines().stream()
        .filter(line -> line.contains("is silent"))
        .count();
  }
}
