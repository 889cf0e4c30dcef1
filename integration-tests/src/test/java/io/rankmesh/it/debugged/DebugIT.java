package io.rankmesh.it.debugged;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.deployment.ConsumerProject;
import io.rankmesh.it.program.Installation;
import io.rankmesh.it.program.Program;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code mesh run --debug}, with a real debugger that pauses for longer than the timeouts. */
@Tag("ecosystem")
class DebugIT {
  private static final Duration PAUSE = Duration.ofSeconds(3);

  private static final String[] SHORT_TIMEOUTS = {
    "mesh.client.create-world-timeout=1s",
    "mesh.client.advanced.spawn-timeout=1s",
    "mesh.client.ask-timeout=1s",
    "mesh.client.owner-timeout=500ms",
    "mesh.proc.start-actor-timeout=1s",
    "mesh.proc.advanced.orphan-timeout=500ms"
  };

  /** Only for a mesh of the job's own, because they would apply to the nodes of a shared one. */
  private static final String[] SHORT_LINK_TIMEOUTS = {
    "mesh.link.delivery-timeout=2400ms", "mesh.link.advanced.echo-ttl=1s"
  };

  @TempDir Path classes;

  @BeforeEach
  void copyProgram() throws IOException {
    ConsumerProject.copyPackage(DebuggedProgram.class, classes);
  }

  @Test
  @DisplayName("a job survives breakpoints in a spawn, an ask and a collective")
  void survivesBreakpointsOnANewMesh() throws Exception {
    String[] timeouts =
        Stream.of(SHORT_TIMEOUTS, SHORT_LINK_TIMEOUTS).flatMap(Stream::of).toArray(String[]::new);
    try (Program run =
        Installation.current()
            .with(timeouts)
            .start("run", "--port=0", "--debug=1", classes.toString())) {
      Debugger debugger = attachToRank(run);
      pauseAtBreakpoints(debugger, 3);
      debugger.detach();

      assertThat(run.awaitExit()).isZero();
      assertThat(run.stdout().lines()).contains("ask: 42", "collective: 3", "second ask: 42");
    }
  }

  @Test
  @Tag("nightly")
  @DisplayName("on a running mesh too, and the exit of the debugged rank fails an ask at once")
  void survivesBreakpointsOnARunningMeshAndReportsAnExit() throws Exception {
    try (RunningMesh mesh = new RunningMesh(SHORT_TIMEOUTS);
        Program run =
            Installation.current()
                .with(SHORT_TIMEOUTS)
                .start("run", "--seed", mesh.seed(), "--debug=train[1]", classes.toString())) {
      Debugger debugger = attachToRank(run);
      pauseAtBreakpoints(debugger, 3);
      debugger.runToBreakpoint();
      debugger.exit(7);

      assertThat(run.awaitExit()).isEqualTo(1);
      assertThat(run.stdout().lines()).contains("ask: 42", "collective: 3");
      assertThat(run.stderr().text()).contains("exited with code 7");
    }
  }

  @Test
  @Tag("nightly")
  @DisplayName("the driver can be debugged")
  void theDriverWaitsForADebugger() throws Exception {
    try (Program run = Program.mesh("run", "--port=0", "--debug=driver", classes.toString())) {
      run.stderr().awaitLine("the driver waits for a debugger");
      new Debugger(lastNumber(run.stdout().awaitLine("Listening for transport"))).detach();

      assertThat(run.awaitExit()).isZero();
      assertThat(run.stdout().lines()).contains("second ask: 42");
    }
  }

  @Test
  @Tag("nightly")
  @DisplayName("a rank of a world that the application never creates is reported")
  void reportsAnUnknownWorld() {
    try (Program run = Program.mesh("run", "--port=0", "--debug=trian[1]", classes.toString())) {
      assertThat(run.awaitExit()).isZero();
      assertThat(run.stderr().text())
          .contains("--debug trian[1]: the job has started no such JVM proc");
    }
  }

  private static Debugger attachToRank(Program run) throws Exception {
    return new Debugger(
        lastNumber(run.stderr().awaitLine("train[1] waits for a debugger at 127.0.0.1:")));
  }

  private static String lastNumber(String line) {
    return line.replaceAll(".*\\D", "");
  }

  /** Also pauses at the start of the JVM. */
  private static void pauseAtBreakpoints(Debugger debugger, int count) throws InterruptedException {
    pause();
    for (int i = 0; i < count; i++) {
      debugger.runToBreakpoint();
      pause();
    }
  }

  private static void pause() {
    long end = System.nanoTime() + PAUSE.toNanos();
    Waiting.until("the end of the pause", () -> System.nanoTime() - end > 0);
  }
}
