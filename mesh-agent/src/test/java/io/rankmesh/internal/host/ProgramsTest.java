package io.rankmesh.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import io.rankmesh.admin.Environment.Exec;
import io.rankmesh.admin.Environment.Ready;
import io.rankmesh.admin.ProcExit.Outcome.Exited;
import io.rankmesh.admin.ProcExit.Outcome.Signaled;
import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.ProcTermination.Step;
import io.rankmesh.internal.os.PortReservation;
import io.rankmesh.internal.protocol.FindPortReply;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.protocol.host.ProcessGroup;
import io.rankmesh.protocol.host.ProcessGroup.Rendezvous;
import io.rankmesh.protocol.host.ProcessGroup.RestartCounts;
import io.rankmesh.protocol.system.SystemMessage.Join;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs that do not know the mesh. */
class ProgramsTest extends HostTest {
  private static final WorldId TRAIN = TestHost.TRAIN;

  @Test
  @DisplayName("the agent of a program joins with the program's process when it runs")
  void aProgramJoinsWhenItRuns() {
    ProcessHandle process = host.running(TestHost.sleep(), TRAIN);

    Join join = host.joins.receiveMessage();

    assertThat(join.proc()).isEqualTo(TRAIN.proc(0));
    assertThat(join.pid()).isEqualTo(process.pid());
    assertThat(join.incarnation().nodeUid()).isEqualTo(TestHost.INCARNATION.nodeUid());
  }

  @Test
  @DisplayName("a program joins when its output has a match")
  void aProgramJoinsWhenItSaysSo(@TempDir Path directory) throws IOException {
    Path go = directory.resolve("go");
    String script =
        "echo loading; while [ ! -e " + go + " ]; do sleep 0.01; done; echo is up at 80";
    Ready ready = new Ready.Printed("up at \\d+");
    host.running(TestHost.sh(script + "; exec sleep 600").withReady(ready), TRAIN);
    assertThat(host.lines.receiveMessage().text()).isEqualTo("loading");
    host.joins.expectNoMessage(Duration.ZERO);

    Files.createFile(go);

    host.joins.receiveMessage();
  }

  @Test
  @DisplayName("a program joins when its port accepts connections")
  void aProgramJoinsWhenItListens() throws IOException {
    int port = ReservedPorts.next();
    host.running(TestHost.sleep().withReady(new Ready.Listening(port)), TRAIN);
    host.joins.expectNoMessage(Duration.ZERO);

    try (ServerSocket listening = new ServerSocket(port, 0, InetAddress.getLoopbackAddress())) {
      assertThat(listening.isBound()).isTrue();
      host.joins.receiveMessage();
    }
  }

  @Test
  @DisplayName("the rendezvous port is reserved until rank 0 exits or its world stops")
  void aHostReservesAPortForTheRendezvous() {
    int first = findPort();
    assertThat(findPort()).as("a repetition").isEqualTo(first);
    host.group = group(first);
    ProcessHandle process = host.running(TestHost.sleep(), TRAIN);
    int second = findPort();
    assertThat(second).as("for a restart").isNotEqualTo(first);
    assertThat(List.of(first, second)).noneMatch(ProgramsTest::canReserve);

    process.destroy();
    host.exits.receiveMessage();
    assertThat(canReserve(first)).isTrue();
    assertThat(canReserve(second)).isFalse();

    host.stopWorld(TRAIN, TestHost.LONG).receiveMessage();
    assertThat(canReserve(second)).isTrue();
  }

  private int findPort() {
    TestProbe<FindPortReply> caller = host.probe(FindPortReply.class);
    host.agent.tell(new HostMessage.FindPort(TestHost.EPOCH, TRAIN, caller.getRef()));
    return caller.expectMessageClass(FindPortReply.Found.class).port();
  }

  private static boolean canReserve(int port) {
    Optional<PortReservation> reservation = PortReservation.of(port);
    reservation.ifPresent(PortReservation::close);
    return reservation.isPresent();
  }

  private static Optional<ProcessGroup> group(int port) {
    return Optional.of(
        new ProcessGroup(new Rendezvous("10.0.0.1", port, 3), "run", 0, RestartCounts.NONE));
  }

  @Test
  @DisplayName("a program receives the variables of torchrun, and those of its world")
  void aProgramReceivesTheVariablesOfTorchrun(@TempDir Path directory) throws IOException {
    host.group = group(29_500);
    String script = "env | grep -E '^(MASTER|LOCAL|GROUP|WORLD|RANK=|LR=)' | sort > out";
    Exec program =
        TestHost.sh(script)
            .withVariable("LR", "0.1")
            .withVariable("MASTER_PORT", "7")
            .withDirectory("" + directory);
    host.spawn(program, TRAIN, 6, 7);

    host.exits.receiveMessage();
    host.exits.receiveMessage();
    host.spawn(program, TRAIN, 5);
    host.exits.receiveMessage();

    assertThat(Files.readAllLines(directory.resolve("out")))
        .containsExactly(
            "GROUP_RANK=1",
            "GROUP_WORLD_SIZE=3",
            "LOCAL_RANK=0",
            "LOCAL_WORLD_SIZE=3",
            "LR=0.1",
            "MASTER_ADDR=10.0.0.1",
            "MASTER_PORT=7",
            "RANK=5",
            "WORLD_SIZE=8");
  }

  @Test
  @DisplayName("a program has an empty standard input")
  void aProgramHasNoInput() {
    host.spawn(new Exec("cat", List.of()), TRAIN, 0);

    host.exits.expectMessage(TestHost.exited(TRAIN.proc(0), new Exited(0)));
  }

  @Test
  @DisplayName("SA-16: a program receives SIGTERM as soon as its world is stopped")
  void aStoppedProgramReceivesSigterm() {
    host.running(TestHost.sleep(), TRAIN);
    host.joins.receiveMessage();

    TestProbe<HostStopResult> stop = host.stopWorld(TRAIN, TestHost.LONG);
    ProcIncarnations procs = new ProcIncarnations(TRAIN, RankSet.range(0, 1), TestHost.START);
    host.agent.tell(new HostMessage.StopProcs(TestHost.EPOCH, procs, TestHost.LONG, "a test"));

    stop.expectMessage(
        TestHost.ended(new ProcTermination(TRAIN.proc(0), new Signaled(15), Step.TERMINATED)));
  }
}
