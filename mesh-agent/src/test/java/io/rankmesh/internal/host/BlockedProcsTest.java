package io.rankmesh.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcExit.Outcome.Abandoned;
import io.rankmesh.admin.ProcExit.Outcome.Exited;
import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.ProcTermination.Step;
import io.rankmesh.internal.diagnostics.ChildState;
import io.rankmesh.internal.diagnostics.HostProcs.HostProc;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.proc.ProcStopResult;
import io.rankmesh.protocol.proc.ResourceMessage;
import io.rankmesh.protocol.system.SystemMessage.Join;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** LOCAL procs with an actor that never releases its thread. */
class BlockedProcsTest {
  private static final WorldId TRAIN = TestHost.TRAIN;
  private static final Duration SHORT = Duration.ofMillis(20);
  private static final String WHY = "one of its actors does not release its thread";

  private static ActorTestKit kit;
  private TestHost host;
  private Join proc;

  @BeforeAll
  static void startKit() {
    kit = TestKits.create(TestHost.config());
  }

  @AfterAll
  static void stopKit() {
    kit.shutdownTestKit();
  }

  /** The agent does not give up on the actor, so the host has to. */
  private void startWedgedProc() {
    startBlockedProc(new TestHost(kit, SHORT, Duration.ZERO));
    proc.agent().tell(new ResourceMessage.StopAll("a test", Optional.of(TestHost.LONG)));
  }

  private void startBlockedProc(TestHost newHost) {
    host = newHost;
    host.spawn(new Environment.Local(), TRAIN, 0);
    proc = host.joins.receiveMessage();
    host.blockedActors.spawn(kit, proc.agent());
  }

  @AfterEach
  void shutDownHost() {
    host.close();
  }

  @Test
  @DisplayName("SA-16: a blocked LOCAL proc does not delay the stop of its host")
  void aBlockedProcDoesNotDelayTheStopOfItsHost() {
    startWedgedProc();
    TestProbe<HostStopResult> stop = host.stop(SHORT);

    stop.expectMessage(
        TestHost.ended(new ProcTermination(TRAIN.proc(0), new Abandoned(), Step.KILLED)));
    host.exits.expectMessage(TestHost.exited(TRAIN.proc(0), new Abandoned(), WHY));
    host.exits.awaitAssert(() -> {
      assertThat(host.ends).hasValue(1);
      return host;
    });
  }

  @Test
  @DisplayName("HA-16: a stopped host releases its lease only after its last actor has stopped")
  void aBlockedProcDelaysTheRelease() {
    startWedgedProc();
    host.stop(SHORT).receiveMessage();
    assertThat(host.lease.releases).hasValue(0);

    host.blockedActors.release();

    host.awaitEnd();
    assertThat(host.lease.releases).hasValue(1);
  }

  @Test
  @DisplayName(
      "SA-14: the rank of an abandoned LOCAL proc can start again, and its late end has no effect")
  void itsRankCanStartAgain() {
    startWedgedProc();
    host.stopWorld(TRAIN, SHORT).receiveMessage();
    host.exits.receiveMessage();
    assertThat(host.list()).extracting(HostProc::state).containsExactly(ChildState.KILLED);

    host.spawn(new ProcIncarnation(TRAIN.proc(0), TestHost.START + 1), new Environment.Local());

    Join second = host.joins.receiveMessage();
    host.blockedActors.release();
    host.exits.expectTerminated(proc.agent());
    assertThat(host.procs())
        .extracting(start -> start.incarnation())
        .containsExactly(TestHost.START + 1);
    assertThat(second.incarnation().number()).isEqualTo(TestHost.START + 1);
    host.exits.expectNoMessage(Duration.ZERO);
  }

  @Test
  void theRankOfAServiceStaysTakenWhileItsMemberIsBlocked() {
    host = new TestHost(kit);
    host.blockedActors.serve(host, TestHost.SERVE);
    proc = host.joins.receiveMessage();
    proc.agent().tell(new ProcMessage.HandOver("a move", TestHost.LONG, TestHost.LONG));
    proc.agent().tell(new ProcMessage.HandOver("a shutdown", SHORT, TestHost.LONG));
    Waiting.until("the host to give up", () -> host.procs().isEmpty());

    host.spawn(TestHost.sh("exit 0"), TRAIN, 0);
    host.exits.expectMessage(TestHost.exited(TRAIN.proc(0), new Exited(0)));
    host.blockedActors.release();

    host.exits.expectMessage(TestHost.exited(TestHost.SERVE.proc(0), new Exited(1)));
  }

  @Test
  @DisplayName("SA-16: a LOCAL proc with a blocked actor reports its end when it is stopped")
  void aStoppedProcEndsAlthoughAnActorIsBlocked() {
    startBlockedProc(new TestHost(kit));
    TestProbe<HostStopResult> stop = host.stopWorld(TRAIN, TestHost.LONG);
    TestProbe<ProcStopResult> caller = host.probe(ProcStopResult.class);
    Incarnation incarnation = new Incarnation(TestHost.START, TestHost.INCARNATION.nodeUid());

    proc.agent()
        .tell(new ProcMessage.Stop(TestHost.EPOCH, incarnation, SHORT, "a test", caller.getRef()));

    stop.expectMessage(
        TestHost.ended(new ProcTermination(TRAIN.proc(0), new Exited(1), Step.STOPPED)));
    host.exits.expectMessage(TestHost.exited(TRAIN.proc(0), new Exited(1)));
  }
}
