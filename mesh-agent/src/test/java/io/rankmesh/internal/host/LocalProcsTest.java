package io.rankmesh.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRefResolver;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcExit.Outcome.Exited;
import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.ProcTermination.Step;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.HostMessage.SpawnProcReply;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.proc.ProcStopResult;
import io.rankmesh.protocol.system.HostReport.ProcStarted;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.SystemMessage.Join;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class LocalProcsTest extends HostTest {
  private static final Environment LOCAL = new Environment.Local();
  private static final WorldId TRAIN = TestHost.TRAIN;
  private static final long PID = ProcessHandle.current().pid();
  private static final Incarnation PROC_INCARNATION =
      new Incarnation(TestHost.START, TestHost.INCARNATION.nodeUid());

  @Test
  @DisplayName("HA-1: a host announces itself")
  void announcesItself() {
    ProcAddress agent =
        new ProcAddress(ActorRefResolver.get(kit.system()).toSerializationFormat(host.agent));

    assertThat(host.announce(TestHost.EPOCH))
        .isEqualTo(
            new HostNode(
                TestHost.NODE, TestHost.INCARNATION, Optional.of(TestHost.DEDICATED), agent));
  }

  @Test
  @DisplayName("HA-1, SA-8: LOCAL procs join as agents in the host's own JVM, with its labels")
  void localProcsJoinAsAgentsInTheHostsJvm() {
    host.spawn(LOCAL, TRAIN, 0, 1, 2);

    List<Join> joins = Stream.generate(host.joins::receiveMessage).limit(3).toList();
    assertThat(joins)
        .extracting(Join::proc)
        .containsExactlyInAnyOrder(TRAIN.proc(0), TRAIN.proc(1), TRAIN.proc(2));
    assertThat(joins).extracting(Join::incarnation).containsOnly(PROC_INCARNATION);
    assertThat(joins).extracting(Join::node).containsOnly(TestHost.NODE);
    assertThat(joins).extracting(Join::pid).containsOnly(PID);
    assertThat(joins).extracting(Join::labels).containsOnly(TestHost.LABELS);
    assertThat(joins).extracting(Join::agent).doesNotHaveDuplicates();
    for (int rank = 0; rank < 3; rank++) {
      host.starts.expectMessage(
          new ProcStarted(TRAIN.proc(rank), TestHost.START, TestHost.NODE, PID, false));
    }
  }

  @Test
  @DisplayName("HA-4: the end of a LOCAL proc is reported exactly once")
  void theEndOfALocalProcIsReportedOnce() {
    host.spawn(LOCAL, TRAIN, 0);
    Join join = host.joins.receiveMessage();

    stopProc(join);

    host.exits.expectMessage(TestHost.exited(join.proc(), new Exited(0)));
    host.exits.expectTerminated(join.agent());
    assertThat(host.procs()).isEmpty();
    host.exits.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("HA-4: a LOCAL proc whose join is refused ends with code 1")
  void aLocalProcWhoseJoinIsRefusedEndsWithCodeOne() {
    host.spawn(LOCAL, TRAIN, 0);
    Join join = host.joins.receiveMessage();

    join.replyTo()
        .tell(
            new JoinReply.Refused(new Refusal("proc train[0]", "too late", "end"), TestHost.EPOCH));

    host.exits.expectMessage(TestHost.exited(join.proc(), new Exited(1)));
  }

  @Test
  @DisplayName("HA-1: a repeated SpawnProc starts no proc twice, and reports running procs again")
  void aRepeatedSpawnStartsNoProcTwice() {
    host.spawn(LOCAL, TRAIN, 0, 1);
    for (int rank = 0; rank < 2; rank++) {
      assertThat(host.starts.receiveMessage().proc()).isEqualTo(TRAIN.proc(rank));
      host.joins.receiveMessage();
    }

    host.spawn(LOCAL, TRAIN, 0, 1, 2);

    assertThat(host.procs())
        .containsExactly(TestHost.proc(TRAIN, 0), TestHost.proc(TRAIN, 1), TestHost.proc(TRAIN, 2));
    for (int rank = 0; rank < 3; rank++) {
      host.starts.expectMessage(
          new ProcStarted(TRAIN.proc(rank), TestHost.START, TestHost.NODE, PID, false));
    }
    host.starts.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("SA-14: a rank that has ended can be started again on this host")
  void aRankThatHasEndedCanBeStartedAgain() {
    host.spawn(LOCAL, TRAIN, 0);
    Join first = host.joins.receiveMessage();
    stopProc(first);
    host.exits.receiveMessage();

    host.spawn(new ProcIncarnation(TRAIN.proc(0), TestHost.START + 1), LOCAL);

    Join second = host.joins.receiveMessage();
    assertThat(second.incarnation().isNewerThan(first.incarnation())).isTrue();
    assertThat(second.agent()).isNotEqualTo(first.agent());
  }

  @Test
  @DisplayName("HA-1: procs of a host world are refused")
  void procsOfAHostWorldAreRefused() {
    WorldId hosts = TRAIN.hostWorld();

    assertThat(host.spawn(TestHost.EPOCH, LOCAL, hosts, 0))
        .isEqualTo(
            new SpawnProcReply.Refused(
                hosts,
                new Refusal(
                    "host on " + TestHost.NODE,
                    "hosttrain is a world of hosts, which start the procs of other worlds",
                    "choose a world that is not a world of hosts")));
    assertThat(host.procs()).isEmpty();
  }

  @Test
  @DisplayName("SA-19: a SpawnProc with an older epoch is refused")
  void aSpawnOfAnOlderEpochIsRefused() {
    host.announce(TestHost.EPOCH);

    SpawnProcReply answer = host.spawn(new Epoch(4), LOCAL, TRAIN, 0);

    assertThat(answer)
        .isInstanceOfSatisfying(
            SpawnProcReply.Refused.class,
            refused ->
                assertThat(refused.refusal().reason())
                    .isEqualTo("it is from epoch 4, but the control plane is now in epoch 5"));
    assertThat(host.procs()).isEmpty();
  }

  @Test
  @DisplayName("SA-16: a LOCAL proc that stops in time is reported as stopped")
  void aLocalProcThatStopsInTimeHasStopped() {
    host.spawn(LOCAL, TRAIN, 0);
    Join join = host.joins.receiveMessage();
    var caller = host.stopWorld(TRAIN, TestHost.LONG);

    stopProc(join);

    caller.expectMessage(
        TestHost.ended(new ProcTermination(join.proc(), new Exited(0), Step.STOPPED)));
  }

  @Test
  @DisplayName("SA-16: a LOCAL proc that received no stop request is stopped by its host")
  void aLocalProcWithoutStopRequestIsStopped() {
    host.close();
    host = new TestHost(kit, TestHost.LONG, Duration.ZERO);
    host.spawn(LOCAL, TRAIN, 0);
    Join join = host.joins.receiveMessage();

    host.stopWorld(TRAIN, TestHost.LONG)
        .expectMessage(
            TestHost.ended(new ProcTermination(join.proc(), new Exited(0), Step.STOPPED)));
    host.exits.expectMessage(TestHost.exited(join.proc(), new Exited(0)));
    host.exits.expectTerminated(join.agent());
  }

  @Test
  @DisplayName("HA-5: LOCAL procs end with their host")
  void localProcsEndWithTheirHost() {
    host.spawn(LOCAL, TRAIN, 0);
    Join join = host.joins.receiveMessage();

    kit.stop(host.agent);

    host.joins.expectTerminated(join.agent());
  }

  private void stopProc(Join proc) {
    proc.agent()
        .tell(
            new ProcMessage.Stop(
                TestHost.EPOCH,
                PROC_INCARNATION,
                TestHost.LONG,
                "a test",
                host.probe(ProcStopResult.class).getRef()));
  }
}
