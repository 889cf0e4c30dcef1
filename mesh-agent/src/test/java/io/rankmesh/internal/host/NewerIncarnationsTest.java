package io.rankmesh.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.ProcExit.Outcome.Abandoned;
import io.rankmesh.admin.ProcExit.Outcome.Exited;
import io.rankmesh.admin.ProcExit.Outcome.NotStarted;
import io.rankmesh.admin.ProcExit.Outcome.Signaled;
import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.ProcTermination.Step;
import io.rankmesh.internal.os.ProcessState;
import io.rankmesh.internal.proc.lifecycle.LocalProc;
import io.rankmesh.internal.proc.lifecycle.LocalProcs;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostMessage.SpawnProcReply;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.protocol.proc.ResourceMessage;
import io.rankmesh.protocol.system.HostReport.ProcExited;
import io.rankmesh.protocol.system.HostReport.ProcStarted;
import io.rankmesh.protocol.system.SystemMessage.Join;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Ranks that start again on a host where an older incarnation has not ended. */
class NewerIncarnationsTest extends HostTest {
  private static final WorldId TRAIN = TestHost.TRAIN;
  private static final Environment LOCAL = new Environment.Local();
  private static final Duration SHORT = Duration.ofMillis(20);
  private static final long NEXT = TestHost.START + 1;

  @ParameterizedTest
  @CsvSource({"exec sleep 600, 15", "trap '' TERM; echo; while :; do sleep 600; done, 9"})
  @DisplayName(
      "SA-14: a newer incarnation begins after the older program was terminated, or killed")
  void theOlderProcessEndsFirst(String script, int signal) {
    host = new TestHost(kit, signal == 9 ? SHORT : TestHost.LONG, Duration.ZERO);
    ProcessHandle older = host.running(TestHost.sh(script), TRAIN);
    if (signal == 9) {
      host.lines.receiveMessage(); // SIGTERM is ignored from now on
    }

    spawn(NEXT, TestHost.sleep());

    ProcStarted newer = host.starts.receiveMessage();
    assertThat(older.isAlive()).isFalse();
    assertThat(newer)
        .isEqualTo(new ProcStarted(TRAIN.proc(0), NEXT, TestHost.NODE, newer.pid(), false));
    host.exits.expectMessage(TestHost.exited(TRAIN.proc(0), new Signaled(signal)));
    assertThat(host.procs()).containsExactly(incarnation(NEXT));
  }

  @Test
  @DisplayName("SA-14: a paused older process is resumed, so that SIGTERM reaches it")
  @EnabledOnOs(OS.LINUX)
  void aPausedProcessIsTerminatedToo() throws IOException, InterruptedException {
    ProcessHandle older = host.running(TestHost.sleep(), TRAIN);
    new ProcessBuilder("sh", "-c", "kill -STOP " + older.pid()).start().waitFor();
    Waiting.until("the pause", () -> ProcessState.of(older.pid()).orElseThrow().isSuspended());

    spawn(NEXT, TestHost.sleep());

    assertThat(host.starts.receiveMessage().incarnation()).isEqualTo(NEXT);
    assertThat(older.isAlive()).isFalse();
    host.exits.expectMessage(TestHost.exited(TRAIN.proc(0), new Signaled(15)));
  }

  @Test
  @DisplayName(
      "SA-14: an older process that is still being launched is killed, and only the newest incarnation begins")
  void aProcessBeingLaunchedIsReplaced() {
    CountDownLatch release = host.holdUpStarts();
    spawn(TestHost.START, TestHost.sleep());
    spawn(NEXT, TestHost.sleep());
    spawn(NEXT + 1, TestHost.sleep());
    host.exits.expectMessage(notStarted("incarnation 9 has replaced incarnation 8"));
    assertThat(host.procs()).containsExactly(incarnation(TestHost.START));

    release.countDown();

    assertThat(endOfTheOlder()).isInstanceOf(Signaled.class);
    assertThat(host.starts.receiveMessage().incarnation()).isEqualTo(TestHost.START);
    assertThat(host.starts.receiveMessage().incarnation()).isEqualTo(NEXT + 1);
    assertThat(host.procs()).containsExactly(incarnation(NEXT + 1));
  }

  @Test
  @DisplayName("SA-14: a stop of the world cancels a waiting start")
  void aStopOfTheWorldCancelsAWaitingStart() {
    CountDownLatch release = host.holdUpStarts();
    spawn(TestHost.START, TestHost.sleep());
    spawn(NEXT, TestHost.sleep());

    TestProbe<HostStopResult> stop = host.stopWorld(TRAIN, TestHost.LONG);

    host.exits.expectMessage(
        notStarted("its world was stopped before its previous incarnation had exited"));
    release.countDown();
    Outcome outcome = endOfTheOlder();
    stop.expectMessage(
        TestHost.ended(new ProcTermination(TRAIN.proc(0), outcome, Step.TERMINATED)));
    assertThat(host.procs()).isEmpty();
    assertThat(host.starts.receiveMessage().incarnation()).isEqualTo(TestHost.START);
    host.starts.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("SA-14: a stop of the host cancels a waiting start")
  void aStopOfTheHostCancelsAWaitingStart() {
    CountDownLatch release = host.holdUpStarts();
    spawn(TestHost.START, TestHost.sleep());
    spawn(NEXT, TestHost.sleep());

    TestProbe<HostStopResult> stop = host.stop(TestHost.LONG);

    host.exits.expectMessage(
        notStarted("its host was stopped before its previous incarnation had exited"));
    release.countDown();
    Outcome outcome = endOfTheOlder();
    stop.expectMessage(
        TestHost.ended(new ProcTermination(TRAIN.proc(0), outcome, Step.TERMINATED)));
    host.awaitEnd();
    assertThat(host.starts.receiveMessage().incarnation()).isEqualTo(TestHost.START);
    host.starts.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("SA-14: a newer LOCAL start begins after the older one has ended")
  void theOlderLocalIncarnationEndsFirst() {
    spawn(TestHost.START, LOCAL);
    Join older = host.joins.receiveMessage();

    spawn(NEXT, LOCAL);

    host.exits.expectMessage(TestHost.exited(TRAIN.proc(0), new Exited(0)));
    Join newer = nextJoin(NEXT);
    assertThat(newer.agent()).isNotEqualTo(older.agent());
    host.exits.expectTerminated(older.agent());
    assertThat(host.procs()).containsExactly(incarnation(NEXT));
  }

  @Test
  @DisplayName("SA-14: a blocked LOCAL start is abandoned, and the newer one begins")
  void aBlockedLocalStartIsAbandoned() {
    host = new TestHost(kit, SHORT, Duration.ZERO);
    spawn(TestHost.START, LOCAL);
    Join older = host.joins.receiveMessage();
    host.blockedActors.spawn(kit, older.agent());
    older.agent().tell(new ResourceMessage.StopAll("a test", Optional.of(TestHost.LONG)));

    spawn(NEXT, LOCAL);

    assertThat(host.exits.receiveMessage().exit().outcome()).isEqualTo(new Abandoned());
    nextJoin(NEXT);
    host.blockedActors.release();
    host.exits.expectTerminated(older.agent());
    assertThat(host.procs()).containsExactly(incarnation(NEXT));
    host.exits.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("SA-21: late requests to stop an older incarnation spare the newer one")
  void lateStopsSpareTheNewerIncarnation() {
    spawn(NEXT, LOCAL);
    LocalProc newer = LocalProcs.get(kit.system()).find(nextJoin(NEXT).proc()).orElseThrow();
    ProcIncarnations older = new ProcIncarnations(TRAIN, RankSet.range(0, 1), TestHost.START);

    host.agent.tell(new HostMessage.StopProcs(TestHost.EPOCH, older, TestHost.LONG, "a test"));
    host.agent.tell(
        new HostMessage.TerminateProcs(TestHost.EPOCH, older, kit.system().ignoreRef()));

    host.exits.expectMessage(TestHost.exited(TRAIN.proc(0), new Outcome.Forgotten()));
    assertThat(Waiting.get(newer.spawn("next", String.class, Behaviors.<String>ignore())))
        .isNotNull();
  }

  /** Returns how the older process ended. It was terminated and killed; either signal can win. */
  private Outcome endOfTheOlder() {
    ProcExited report = host.exits.receiveMessage();
    assertThat(report.incarnation()).isEqualTo(TestHost.START);
    return report.exit().outcome();
  }

  private Join nextJoin(long incarnation) {
    Join join = host.joins.receiveMessage();
    assertThat(join.incarnation().number()).isEqualTo(incarnation);
    return join;
  }

  private void spawn(long incarnation, Environment environment) {
    assertThat(host.spawn(incarnation(incarnation), environment))
        .isEqualTo(new SpawnProcReply.Starting(TRAIN));
  }

  private static ProcIncarnation incarnation(long incarnation) {
    return new ProcIncarnation(TRAIN.proc(0), incarnation);
  }

  private static ProcExited notStarted(String why) {
    return new ProcExited(TRAIN.proc(0), NEXT, new ProcExit(new NotStarted(why), List.of()));
  }
}
