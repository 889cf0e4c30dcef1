package io.rankmesh.system;

import static io.rankmesh.system.TestPlane.EPOCH;
import static io.rankmesh.system.TestPlane.PROC_TIMEOUT;
import static io.rankmesh.system.TestPlane.STOP_DEADLINE;
import static io.rankmesh.system.TestPlane.TRAIN;
import static io.rankmesh.system.TestPlane.ranks;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.protocol.Notification.LastState;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.proc.ProcStopResult;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.StopReply;
import io.rankmesh.protocol.system.StopScope;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.testing.ManualScheduler;
import io.rankmesh.testing.TestKits;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class SystemStopTest {
  private static final ActorTestKit KIT = TestKits.create(ManualScheduler.config());
  private static final WorldId EVAL = new WorldId("eval");
  private static final ProcId PROC = TRAIN.proc(0);

  private TestPlane plane;
  private TestProbe<HostMessage> host;
  private TestProbe<ProcMessage> agent;

  @BeforeEach
  void oneProcOnOneHost() {
    plane = new TestPlane(KIT);
    host = plane.hostJoins("host-a");
    plane.createWorld(TRAIN, ranks(1));
    host.expectMessageClass(HostMessage.SpawnProc.class);
    agent = plane.procJoins(PROC, "node-0");
  }

  @AfterAll
  static void stopAll() {
    KIT.shutdownTestKit();
  }

  @Test
  @DisplayName("SA-16: a caller that does not wait gets its reply after all stop requests are sent")
  void theCallerIsAnsweredLast() {
    TestPlane other = new TestPlane(KIT);
    other.createWorld(TRAIN, ranks(1));
    TestProbe<Object> all = KIT.createTestProbe();
    other.system.tell(other.joinMessage(PROC, "node-0", all.ref().narrow(), all.ref().narrow()));
    all.expectMessageClass(JoinReply.Joined.class);

    other.system.tell(
        new SystemMessage.Stop(
            other.scopeOf(TRAIN),
            Optional.of(PROC_TIMEOUT),
            /* awaitOutcome= */ false,
            all.ref().narrow()));

    all.expectMessageClass(ProcMessage.Stop.class);
    all.expectMessage(new StopReply.Stopping(List.of(TRAIN)));
  }

  @Test
  @DisplayName("SA-16: procs and hosts receive the stop timeout of the caller")
  void theStopRequestsHaveTheTimeoutOfTheCaller() {
    plane.requestStop(plane.scopeOf(TRAIN));

    ProcMessage.Stop toProc = agent.expectMessageClass(ProcMessage.Stop.class);
    assertThat(toProc.epoch()).isEqualTo(EPOCH);
    assertThat(toProc.incarnation()).isEqualTo(plane.currentIncarnation());
    assertThat(toProc.timeout()).isEqualTo(PROC_TIMEOUT);
    HostMessage.StopWorld toHost = host.expectMessageClass(HostMessage.StopWorld.class);
    assertThat(toHost.epoch()).isEqualTo(EPOCH);
    assertThat(toHost.world()).isEqualTo(TRAIN);
    assertThat(toHost.gracePeriod()).isEqualTo(PROC_TIMEOUT);
  }

  @Test
  @DisplayName("SA-16: a caller that waits gets its reply when the proc and the host have replied")
  void aCallerThatWaitsReceivesTheResult() {
    TestProbe<StopReply> caller = plane.requestStopWithReport(plane.scopeOf(TRAIN));
    procConfirmsStop();
    plane.expectNoMessage(caller);
    hostConfirms(hostReceivesStopWorld());

    assertThat(expectReport(caller).stopped()).containsExactly(PROC);
    assertThat(plane.snapshot().worlds()).isEmpty();
    assertThat(plane.terminations).hasValue(0);
  }

  @Test
  @DisplayName("SA-16: a caller that has missed its report gets it when it repeats its Stop")
  void aLostReportIsSentAgain() {
    TestProbe<StopReply> caller = KIT.createTestProbe();
    SystemMessage stop =
        new SystemMessage.Stop(
            plane.scopeOf(TRAIN), Optional.empty(), /* awaitOutcome= */ true, caller.ref());
    plane.system.tell(stop);
    procConfirmsStop();
    hostConfirms(hostReceivesStopWorld());
    ShutdownReport lost = expectReport(caller);

    plane.system.tell(stop);

    assertThat(expectReport(caller)).isEqualTo(lost);
  }

  @Test
  @DisplayName("SA-16: a repeated Stop is answered with Stopping, and the report is sent only once")
  void aRepetitionIsConfirmed() {
    TestProbe<StopReply> caller = KIT.createTestProbe();
    SystemMessage stop =
        new SystemMessage.Stop(
            plane.scopeOf(TRAIN), Optional.empty(), /* awaitOutcome= */ true, caller.ref());

    plane.system.tell(stop);
    plane.system.tell(stop);

    caller.expectMessage(new StopReply.Stopping(List.of(TRAIN)));
    procConfirmsStop();
    hostConfirms(hostReceivesStopWorld());
    assertThat(expectReport(caller).stopped()).containsExactly(PROC);
    plane.expectNoMessage(caller);
  }

  @Test
  @DisplayName(
      "SA-16: after the grace period, the world is removed and the result lists missing replies")
  void theGraceEndsIt() {
    TestProbe<StopReply> caller = plane.requestStopWithReport(plane.scopeOf(TRAIN));
    hostReceivesStopWorld();
    plane.timePasses(STOP_DEADLINE.minusMillis(1));
    assertThat(plane.snapshot().worlds()).hasSize(1);
    plane.expectNoMessage(caller);

    plane.timePasses(Duration.ofMillis(1));
    assertThat(expectReport(caller).unresponsive())
        .containsExactly("proc train[0] on node-0", "host on host-a");
    assertThat(plane.snapshot().worlds()).isEmpty();
  }

  @Test
  @DisplayName("SA-16: a host replies separately for each world that it stops")
  void aHostAnswersForEachWorld() {
    plane.createWorld(EVAL, ranks(1));
    host.expectMessageClass(HostMessage.SpawnProc.class);
    TestProbe<StopReply> caller = plane.requestStopWithReport(plane.scopeOf(TRAIN, EVAL));
    TestProbe<StopReply> callerForEval = plane.requestStopWithReport(plane.scopeOf(EVAL));
    HostMessage.StopWorld train = hostReceivesStopWorld();
    HostMessage.StopWorld eval = hostReceivesStopWorld();
    procConfirmsStop();
    hostConfirms(eval);
    expectReport(callerForEval);
    assertThat(plane.snapshot().worlds()).extracting(WorldSnapshot::world).containsExactly(TRAIN);

    hostConfirms(train);
    assertThat(expectReport(caller).worlds()).containsExactly(EVAL, TRAIN);
  }

  @Test
  @DisplayName("SA-17: a system with only a client replies and terminates while no time passes")
  void anEmptySystemEndsAtOnce() {
    TestPlane empty = new TestPlane(KIT);
    empty.procJoins(WorldId.USER.proc(0), "client", ProcLifecycle.DETACHED);

    TestProbe<StopReply> caller = empty.requestStop(new StopScope.Everything());

    caller.expectMessage(new StopReply.Stopping(List.of()));
    caller.expectTerminated(empty.system);
    assertThat(empty.terminations).hasValue(1);
  }

  @Test
  @DisplayName("SA-17: when all have replied, the system sends its replies and terminates once")
  void theSystemEnds() {
    TestProbe<StopReply> caller = plane.requestStopWithReport(new StopScope.Everything());
    procConfirmsStop();
    HostMessage.Stop stop = host.expectMessageClass(HostMessage.Stop.class);
    assertThat(stop.epoch()).isEqualTo(EPOCH);
    assertThat(stop.gracePeriod()).contains(PROC_TIMEOUT);
    assertThat(plane.terminations).hasValue(0);
    stop.replyTo().tell(stopped());

    assertThat(expectReport(caller).unresponsive()).isEmpty();
    caller.expectTerminated(plane.system);
    assertThat(plane.terminations).hasValue(1);
  }

  @Test
  @DisplayName("SA-17: the system terminates after the grace period, even if replies are missing")
  void theSystemEndsAfterTheGrace() {
    TestProbe<StopReply> caller = plane.requestStopWithReport(new StopScope.Everything());
    host.expectMessageClass(HostMessage.Stop.class);
    plane.timePasses(STOP_DEADLINE.minusMillis(1));
    assertThat(plane.terminations).hasValue(0);

    plane.timePasses(Duration.ofMillis(1));
    assertThat(expectReport(caller).unresponsive())
        .containsExactly("proc train[0] on node-0", "host on host-a");
    caller.expectTerminated(plane.system);
    assertThat(plane.terminations).hasValue(1);
  }

  @Test
  @DisplayName("a job that fails because its world is being stopped is not recorded")
  void ignoresResultsDuringTheStop() {
    TestProbe<Object> recorder = KIT.createTestProbe();
    plane.system.tell(
        new SystemMessage.Subscribe(
            SnapshotFilter.all(),
            /* isRecorder= */ true,
            /* request= */ 0,
            Optional.empty(),
            recorder.ref().narrow()));
    recorder.expectMessageClass(WorldUpdate.State.class);
    recorder.expectMessageClass(WorldUpdate.Bookmark.class);
    SystemMessage result =
        new SystemMessage.ReportResult(
            plane.ref(TRAIN), WorldProblems.of(new WorldCause.JobFailed("interrupted")));
    plane.system.tell(result);
    recorder.expectMessage(result);

    plane.requestStop(plane.scopeOf(TRAIN));
    recorder.expectMessageClass(WorldUpdate.Next.class); // the world is stopping
    plane.system.tell(result);
    procConfirmsStop();
    hostConfirms(hostReceivesStopWorld());

    recorder.expectMessageClass(LastState.class);
  }

  private void procConfirmsStop() {
    ProcMessage.Stop stop = agent.expectMessageClass(ProcMessage.Stop.class);
    stop.replyTo()
        .tell(ProcStopResult.done(PROC, stop.incarnation(), List.of(), List.of(), List.of()));
  }

  private HostMessage.StopWorld hostReceivesStopWorld() {
    return host.expectMessageClass(HostMessage.StopWorld.class);
  }

  private static void hostConfirms(HostMessage.StopWorld stop) {
    stop.replyTo().tell(stopped());
  }

  private static HostStopResult stopped() {
    ProcTermination exit =
        new ProcTermination(PROC, new ProcExit.Outcome.Exited(0), ProcTermination.Step.STOPPED);
    return HostStopResult.of("host-a", List.of(exit), List.of());
  }

  private static ShutdownReport expectReport(TestProbe<StopReply> caller) {
    return ((StopReply.Stopped) caller.receiveMessage()).report();
  }
}
