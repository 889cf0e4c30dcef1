package io.rankmesh.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcExit.Outcome.Exited;
import io.rankmesh.admin.ProcExit.Outcome.NotStarted;
import io.rankmesh.admin.RankOutput;
import io.rankmesh.protocol.system.HostReport.ProcExited;
import io.rankmesh.protocol.system.HostReport.ProcStarted;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExecProcsTest extends HostTest {
  private static final WorldId TRAIN = TestHost.TRAIN;

  @Test
  @DisplayName(
      "HA-4: a program's exit is reported once, with its code and the last lines of stderr")
  void aProgramsExitIsReportedOnceWithItsCode() {
    host.spawn(TestHost.sh("echo oops >&2; exit 3"), TRAIN, 0);

    ProcStarted started = host.starts.receiveMessage();
    assertThat(started)
        .isEqualTo(
            new ProcStarted(TRAIN.proc(0), TestHost.START, TestHost.NODE, started.pid(), false));
    assertThat(started.pid()).isNotEqualTo(ProcessHandle.current().pid());
    host.exits.expectMessage(TestHost.exited(TRAIN.proc(0), new Exited(3), "oops"));
    assertThat(host.procs()).isEmpty();
    host.exits.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("HA-4: a missing program is reported as not started")
  void aMissingProgramIsReportedAsNotStarted() {
    host.spawn(new Environment.Exec("/no/such/program", List.of()), TRAIN, 0);

    ProcExited report = host.exits.receiveMessage();
    assertThat(report.exit().outcome())
        .isInstanceOfSatisfying(
            NotStarted.class, why -> assertThat(why.error()).contains("/no/such/program"));
    assertThat(report.exit().code()).isEqualTo(127);
    assertThat(report.incarnation()).isEqualTo(TestHost.START);
    assertThat(host.procs()).isEmpty();
    host.starts.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("HA-4: one program that fails leaves the others running")
  void oneProgramThatFailsLeavesTheOthersRunning() {
    host.spawn(TestHost.sh("[ $MESH_RANK = 0 ] && exit 3; exec sleep 600"), TRAIN, 0, 1);

    host.exits.expectMessage(TestHost.exited(TRAIN.proc(0), new Exited(3)));
    assertThat(host.procs()).containsExactly(TestHost.proc(TRAIN, 1));
  }

  @Test
  @DisplayName("HA-3: a program receives its world, rank, size and bootstrap address")
  void aProgramReceivesItsIdentity(@TempDir Path directory) throws IOException {
    host.spawn(writeEnvironmentTo(directory), TRAIN, 2);

    host.exits.expectMessage(TestHost.exited(TRAIN.proc(2), new Exited(0)));
    assertThat(Files.readAllLines(directory.resolve("2")))
        .containsExactly(
            "MESH_BOOTSTRAP_ADDR=" + TestHost.NODE,
            "MESH_HOST_UID=" + TestHost.INCARNATION.nodeUid(),
            "MESH_INCARNATION=7",
            "MESH_LOCAL_RANK=0",
            "MESH_PROC_ID=train[2]",
            "MESH_RANK=2",
            "MESH_WORLD_ID=train",
            "MESH_WORLD_SHAPE=host=2,gpu=4",
            "MESH_WORLD_SIZE=8");
  }

  @Test
  @DisplayName("HA-3: each running proc of a world has its own local rank, also after a restart")
  void eachRunningProcHasItsOwnLocalRank() {
    Environment program = TestHost.sh("echo $MESH_LOCAL_RANK; exec sleep 600");
    host.spawn(program, TRAIN, 2, 5);
    host.spawn(program, TRAIN, 7);
    host.spawn(program, TestHost.SERVE, 0);
    assertThat(localRanks(4))
        .containsOnly(
            Map.entry(TRAIN.proc(2), "0"),
            Map.entry(TRAIN.proc(5), "1"),
            Map.entry(TRAIN.proc(7), "2"),
            Map.entry(TestHost.SERVE.proc(0), "0"));

    host.spawn(new ProcIncarnation(TRAIN.proc(5), TestHost.START + 1), program);

    assertThat(localRanks(1)).containsOnly(Map.entry(TRAIN.proc(5), "1"));
  }

  @Test
  @DisplayName("HA-1: a running program is not started twice, and its start is reported each time")
  void aProgramThatRunsIsNotStartedTwice() {
    ProcessHandle process = host.running(TestHost.sleep(), TRAIN);

    host.spawn(TestHost.sleep(), TRAIN, 0);
    host.spawn(TestHost.sleep(), TRAIN, 0);

    assertThat(host.procs()).containsExactly(TestHost.proc(TRAIN, 0));
    assertThat(ProcessHandle.current().children().filter(ExecProcsTest::isSleep))
        .containsExactly(process);
    for (int i = 0; i < 2; i++) {
      assertThat(host.starts.receiveMessage().pid()).isEqualTo(process.pid());
    }
    host.starts.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("HA-4: an ended program is not started again, and its exit is reported again")
  void aProgramThatHasEndedIsNotStartedAgain() {
    ProcExited end = TestHost.exited(TRAIN.proc(0), new Exited(3), "oops");
    host.spawn(TestHost.sh("echo oops >&2; exit 3"), TRAIN, 0);
    host.exits.expectMessage(end);

    host.spawn(TestHost.sh("echo oops >&2; exit 3"), TRAIN, 0);

    host.exits.expectMessage(end);
    assertThat(host.procs()).isEmpty();
    host.starts.receiveMessage();
    host.starts.expectNoMessage(Duration.ZERO);
    host.exits.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("HA-4: a program's output is forwarded with its proc id")
  void aProgramsOutputIsForwardedWithItsProcId() {
    host.spawn(TestHost.sh("echo $MESH_RANK; sleep 600"), TRAIN, 0, 1);

    assertThat(List.of(host.lines.receiveMessage(), host.lines.receiveMessage()))
        .containsExactlyInAnyOrder(
            new TestHost.Line(TRAIN.proc(0), RankOutput.Stream.STDOUT, "0"),
            new TestHost.Line(TRAIN.proc(1), RankOutput.Stream.STDOUT, "1"));
  }

  @Test
  @Tag("slow")
  @DisplayName(
      "HA-1: a JVM proc runs the main class with the options of its world and the settings of its host")
  void aJvmProcRunsTheMainClassWithTheWorldsOptions() {
    host.spawn(new Environment.Jvm(List.of("-Dwho=a test")), TRAIN, 3);

    assertThat(Stream.generate(host.lines::receiveMessage).limit(3))
        .containsExactlyInAnyOrder(
            new TestHost.Line(TRAIN.proc(3), RankOutput.Stream.STDOUT, "I am train[3], a test"),
            new TestHost.Line(TRAIN.proc(3), RankOutput.Stream.STDOUT, "1 thread"),
            new TestHost.Line(TRAIN.proc(3), RankOutput.Stream.STDERR, "bye"));
    host.exits.expectMessage(TestHost.exited(TRAIN.proc(3), new Exited(3), "bye"));
  }

  /** A program begins as setpriv, env and setsid, or as a shell. These become the program. */
  private static boolean isSleep(ProcessHandle process) {
    return process.info().command().orElse("").matches(".*/(sleep|setpriv|env|setsid)")
        || process.info().commandLine().orElse("").endsWith(" 600");
  }

  private static Environment writeEnvironmentTo(Path directory) {
    return TestHost.sh("env | grep ^MESH_ | sort > " + directory + "/$MESH_RANK");
  }

  /** Returns the first lines of this number of procs. */
  private Map<ProcId, String> localRanks(int procs) {
    return Stream.generate(host.lines::receiveMessage)
        .limit(procs)
        .collect(Collectors.toMap(TestHost.Line::proc, TestHost.Line::text));
  }
}
