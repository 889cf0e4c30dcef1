package io.rankmesh.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.ProcTermination.Step;
import io.rankmesh.admin.Signal;
import io.rankmesh.internal.os.ProcessState;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.testing.ManualScheduler;
import io.rankmesh.testing.Processes;
import io.rankmesh.testing.TestKits;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The grace period of real programs, with a manual clock. */
@EnabledOnOs(OS.LINUX)
class GracePeriodTest {
  private static final WorldId TRAIN = TestHost.TRAIN;
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(30);
  private static final Duration TICK = Duration.ofSeconds(1);

  /** Prints the signals that it receives, and never exits. */
  private static final String COUNTER =
      "trap 'echo TERM' TERM; trap 'echo USR1' USR1; echo up; while :; do sleep 600 & wait; done";

  private static ActorTestKit kit;
  private static ManualTime time;
  private TestHost host;

  @BeforeAll
  static void startKit() {
    kit = TestKits.create(ManualScheduler.config().withFallback(TestHost.config()));
    time = ManualTime.get(kit.system());
  }

  @AfterAll
  static void stopKit() {
    kit.shutdownTestKit();
  }

  @BeforeEach
  void startHost() {
    host = new TestHost(kit, GRACE_PERIOD, Duration.ZERO);
  }

  @AfterEach
  void shutDownHost() {
    host.close();
  }

  @Test
  @DisplayName(
      "HA-30: overlapping stops send one SIGTERM, and SIGKILL after the first grace period")
  void overlappingStopsSendOneSigterm() {
    start(COUNTER);
    restart();
    expectLine("TERM");

    timePasses(GRACE_PERIOD.minus(TICK));
    restart();
    host.spawn(new ProcIncarnation(TRAIN.proc(0), TestHost.START + 1), TestHost.sleep());
    host.stopWorld(TRAIN, GRACE_PERIOD);
    host.stopWorld(TRAIN, GRACE_PERIOD);
    TestProbe<HostStopResult> stop = host.stop(GRACE_PERIOD);
    host.signal("alive", RankSet.range(0, 1), Signal.USR1);
    expectLine("USR1");
    timePasses(TICK);

    expectExit(new Outcome.Signaled(9), Step.KILLED, stop);
    host.lines.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("HA-30: a stop with a longer grace period is not cut short by one without its own")
  void theRequestedGracePeriodApplies() {
    start(COUNTER);
    TestProbe<HostStopResult> stop = host.stopWorld(TRAIN, GRACE_PERIOD.multipliedBy(3));
    expectLine("TERM");
    restart();

    timePasses(GRACE_PERIOD.multipliedBy(2));
    host.signal("alive", RankSet.range(0, 1), Signal.USR1);
    expectLine("USR1");
    timePasses(GRACE_PERIOD);

    expectExit(new Outcome.Signaled(9), Step.KILLED, stop);
  }

  @Test
  @Tag("slow")
  @DisplayName("HA-30: a helper that a handler starts gets no signal, and outlives its shell")
  void aHelperFinishesAfterItsShellHasExited(@TempDir Path directory) throws IOException {
    Path go = directory.resolve("go");
    String helper = "echo saving; until [ -e " + go + " ]; do sleep 0.02; done; echo saved";
    ProcessHandle shell = start("trap '(" + helper + ") & exit 5' TERM; sleep 600 & echo up; wait");

    TestProbe<HostStopResult> stop = host.stopWorld(TRAIN, GRACE_PERIOD);
    expectLine("saving");
    Processes.awaitEnd(shell);
    stop.expectNoMessage(Duration.ofMillis(1200)); // longer than orphans get otherwise
    Files.createFile(go);

    expectLine("saved");
    expectExit(new Outcome.Exited(5), Step.TERMINATED, stop);
  }

  @Test
  @DisplayName("HA-30: a child whose shell has exited is killed when the grace period is over")
  void anOrphanedChildIsKilledAtTheEnd() {
    ProcessHandle shell = start("(trap '' TERM; echo up; exec sleep 600); echo never");
    ProcessHandle child = shell.children().findAny().orElseThrow();

    TestProbe<HostStopResult> stop = host.stopWorld(TRAIN, GRACE_PERIOD);
    Processes.awaitEnd(shell);
    timePasses(GRACE_PERIOD);

    expectExit(new Outcome.Signaled(15), Step.KILLED, stop);
    Processes.awaitEnd(child);
  }

  @Test
  @DisplayName(
      "HA-30: a program that exits with 0 after SIGTERM has not completed, unless its world stops")
  void aPreemptedProgramHasNotCompleted() {
    String saves = "trap 'exit 0' TERM; sleep 600 & echo up; wait";
    start(saves);
    restart();
    assertThat(host.exits.receiveMessage().exit().outcome()).isEqualTo(new Outcome.Preempted());

    host.spawn(new ProcIncarnation(TRAIN.proc(0), TestHost.START + 1), TestHost.sh(saves));
    expectLine("up");
    expectExit(new Outcome.Exited(0), Step.TERMINATED, host.stopWorld(TRAIN, GRACE_PERIOD));
  }

  @Test
  @DisplayName("HA-30: a process is known to be in the group although its name is not valid UTF-8")
  void aNameThatIsCutInsideACharacterIsRead() {
    long pid = start("printf 'a\\303' >/proc/$$/comm; " + COUNTER).pid();

    assertThat(ProcessState.isInGroup(pid, pid)).isTrue();
  }

  @Test
  @DisplayName("KILL ends the grace period")
  void killEndsTheGracePeriod() {
    start(COUNTER);
    TestProbe<HostStopResult> stop = host.stopWorld(TRAIN, GRACE_PERIOD);
    expectLine("TERM");

    host.signal("kill", RankSet.range(0, 1), Signal.KILL);

    expectExit(new Outcome.Signaled(9), Step.KILLED, stop);
  }

  @Test
  @DisplayName("a program that is stopped just after printing an exception has failed")
  void aProgramThatIsAboutToExitHasFailed() {
    host.running(
        TestHost.sh("printf 'java.lang.Error: a\\n\\tat a.B.c(B.java:1)\\n' >&2; exec sleep 600"),
        TRAIN);
    host.lines.receiveSeveralMessages(2);

    expectExit(new Outcome.Failing(), Step.TERMINATED, host.stopWorld(TRAIN, GRACE_PERIOD));
  }

  private ProcessHandle start(String script) {
    ProcessHandle process = host.running(TestHost.sh(script), TRAIN);
    expectLine("up");
    return process;
  }

  private void restart() {
    ProcIncarnations rank = new ProcIncarnations(TRAIN, RankSet.range(0, 1), TestHost.START);
    host.agent.tell(new HostMessage.TerminateProcs(TestHost.EPOCH, rank, kit.system().ignoreRef()));
  }

  private void expectLine(String text) {
    assertThat(host.lines.receiveMessage().text()).isEqualTo(text);
  }

  private void expectExit(Outcome outcome, Step step, TestProbe<HostStopResult> stop) {
    stop.expectMessage(TestHost.ended(new ProcTermination(TRAIN.proc(0), outcome, step)));
  }

  /** Advances the clock after the host has handled all earlier messages. */
  private void timePasses(Duration duration) {
    host.procs();
    time.timePasses(duration);
  }
}
