package io.rankmesh.internal.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.ProcExit.Outcome.Exited;
import io.rankmesh.admin.ProcExit.Outcome.Signaled;
import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.ProcTermination.Step;
import io.rankmesh.admin.RankOutput.Stream;
import io.rankmesh.internal.diagnostics.ChildState;
import io.rankmesh.internal.diagnostics.HostProcs.HostProc;
import io.rankmesh.testing.Processes;
import io.rankmesh.testing.TestKits;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Reports of a host about the ends of real programs. */
class ProgramEndsTest {
  private static final WorldId TRAIN = TestHost.TRAIN;
  private static final Duration SHORT = Duration.ofMillis(20);
  private static final int TEN_MB = 10 * 1024 * 1024;

  private static ActorTestKit kit;
  private TestHost host;

  @BeforeAll
  static void startKit() {
    kit = TestKits.create(TestHost.config());
  }

  @AfterAll
  static void stopKit() {
    kit.shutdownTestKit();
  }

  @BeforeEach
  void startHost() {
    host = new TestHost(kit, SHORT, Duration.ZERO);
  }

  @AfterEach
  void shutDownHost() {
    host.close();
  }

  @Test
  @DisplayName("HA-4: a program that fails before it joins is reported with its last 50 lines")
  void aFailedProgramIsReportedWithItsLastLines() {
    host.spawn(TestHost.sh("for i in $(seq 100); do echo $i >&2; done; exit 3"), TRAIN, 0);

    String[] last =
        IntStream.rangeClosed(51, 100).mapToObj(Integer::toString).toArray(String[]::new);
    host.exits.expectMessage(TestHost.exited(TRAIN.proc(0), new Exited(3), last));
    expectState(ChildState.FAILED, new Exited(3));
  }

  @Test
  @DisplayName("HA-4: a program that exits with code 0 before it joins has stopped")
  void aProgramThatEndsWithCodeZeroHasStopped() {
    host.spawn(TestHost.sh("exit 0"), TRAIN, 0);

    host.exits.expectMessage(TestHost.exited(TRAIN.proc(0), new Exited(0)));
    expectState(ChildState.STOPPED, new Exited(0));
  }

  @Test
  @DisplayName("HA-4: a program that was ended by a signal of another process has failed")
  void aProgramThatASignalEndedHasFailed() {
    host.spawn(TestHost.sh("kill -9 $$"), TRAIN, 0);

    host.exits.expectMessage(TestHost.exited(TRAIN.proc(0), new Signaled(9)));
    expectState(ChildState.FAILED, new Signaled(9));
  }

  @Test
  @DisplayName("SA-16: a program that ignores SIGTERM is killed with its descendants")
  void aProgramThatIgnoresSigtermIsKilled() {
    String script = "trap '' TERM; sleep 600 & echo $!; while :; do sleep 600; done";
    host.spawn(TestHost.sh(script), TRAIN, 0);
    long grandchild = Long.parseLong(host.lines.receiveMessage().text());

    host.stopWorld(TRAIN, SHORT)
        .expectMessage(
            TestHost.ended(new ProcTermination(TRAIN.proc(0), new Signaled(9), Step.KILLED)));

    host.exits.expectMessage(TestHost.exited(TRAIN.proc(0), new Signaled(9)));
    expectState(ChildState.KILLED, new Signaled(9));
    ProcessHandle.of(grandchild).ifPresent(Processes::awaitEnd);
  }

  @Test
  @DisplayName("HA-4: a program that prints 10 MB is not blocked, and only its last lines are kept")
  void aProgramThatPrintsMuchIsNotBlocked(@TempDir Path directory) throws IOException {
    int lines = TEN_MB / 4096; // a pipe transfers whole pages, so no pause splits a line
    Path text =
        Files.write(directory.resolve("text"), Collections.nCopies(lines, "0".repeat(4095)));
    host.spawn(TestHost.sh("cat " + text), TRAIN, 0);

    host.exits.expectMessage(TestHost.exited(TRAIN.proc(0), new Exited(0)));
    TestReader reader = TestReader.ofRanks(host, 0).readToEnd();
    assertThat(reader.text(0, Stream.STDOUT).length())
        .isBetween(TestHost.SPOOL_BYTES / 2, 2 * TestHost.SPOOL_BYTES);
    assertThat(reader.losses())
        .singleElement()
        .asString()
        .startsWith(
            TEN_MB - reader.text(0, Stream.STDOUT).length() + " bytes of output are missing");
  }

  @Test
  @DisplayName("HA-5: processes that a program leaves running are killed, even orphans")
  @EnabledOnOs(OS.LINUX)
  void processesLeftRunningAreKilled() {
    String script =
        "sleep 600 >/dev/null 2>&1 & echo $!; (sleep 600 >/dev/null 2>&1 & echo $!); exit 0";
    host.spawn(TestHost.sh(script), TRAIN, 0);
    long child = Long.parseLong(host.lines.receiveMessage().text());
    long orphan = Long.parseLong(host.lines.receiveMessage().text());

    host.exits.expectMessage(TestHost.exited(TRAIN.proc(0), new Exited(0)));

    ProcessHandle.of(child).ifPresent(Processes::awaitEnd);
    ProcessHandle.of(orphan).ifPresent(Processes::awaitEnd);
  }

  private void expectState(ChildState state, Outcome outcome) {
    assertThat(host.list())
        .extracting(HostProc::state, HostProc::exit)
        .containsExactly(tuple(state, outcome.toString()));
  }
}
