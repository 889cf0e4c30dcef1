package io.rankmesh.internal.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.FishingOutcomes;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.ProcExit.Outcome.Signaled;
import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.ProcTermination.Step;
import io.rankmesh.internal.diagnostics.ChildState;
import io.rankmesh.internal.diagnostics.HostProcs.HostProc;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.system.SystemMessage.Join;
import io.rankmesh.testing.ManualScheduler;
import io.rankmesh.testing.Processes;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Running procs that do not join, with a manual clock. */
class StartTimeoutTest {
  private static final WorldId TRAIN = TestHost.TRAIN;
  private static final ProcId PROC = TRAIN.proc(0);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(3);
  private static final Outcome NEVER_JOINED = new Outcome.NeverJoined(TIMEOUT);
  private static final Environment.Jvm STAYS =
      new Environment.Jvm(List.of("-D" + HelloProc.STAYS + "=true"));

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
    host =
        new TestHost(
            kit,
            TestHost.LONG,
            EXIT_TIMEOUT,
            TIMEOUT,
            TestHost.DETECTION,
            kit.system().ignoreRef(),
            TestHost.OUTPUT);
  }

  @AfterEach
  void shutDownHost() {
    host.close();
  }

  @Test
  @DisplayName(
      "HA-4: a JVM proc that does not join in time is killed, and reported when it has exited")
  void aProcThatDoesNotJoinIsKilledThenReported() {
    ProcessHandle process = stubborn();
    host.exits.expectNoMessage(Duration.ZERO);
    timePasses(TIMEOUT);

    assertThat(process.isAlive()).isTrue();
    assertThat(host.list())
        .extracting(HostProc::state, HostProc::exit)
        .containsExactly(tuple(ChildState.STOPPING, NEVER_JOINED.toString()));
    TestProbe<HostStopResult> stop = host.stopWorld(TRAIN, TestHost.LONG);
    assertThat(host.procs()).hasSize(1);
    stop.expectNoMessage(Duration.ZERO);
    host.exits.expectNoMessage(Duration.ZERO);

    timePasses(EXIT_TIMEOUT);

    stop.expectMessage(TestHost.ended(new ProcTermination(PROC, new Signaled(9), Step.KILLED)));
    host.exits.expectMessage(TestHost.exited(PROC, NEVER_JOINED, "no license"));
    assertThat(host.procs()).isEmpty();
    host.exits.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("HA-4: a JVM proc that was given up has failed, and is reported once")
  void aProcThatWasGivenUpHasFailed() {
    ProcessHandle process = stubborn();
    timePasses(TIMEOUT);
    timePasses(EXIT_TIMEOUT);
    host.exits.expectMessage(TestHost.exited(PROC, NEVER_JOINED, "no license"));

    Processes.awaitEnd(process);
    awaitState(ChildState.FAILED);

    assertThat(host.procs()).isEmpty();
    host.exits.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("HA-4: a JVM proc that has joined in time keeps running")
  void aProcThatHasJoinedKeepsRunning() {
    stubborn();
    host.ready(TestHost.proc(TRAIN, 0));

    timePasses(TIMEOUT.multipliedBy(2));

    assertThat(host.list()).extracting(HostProc::state).containsExactly(ChildState.READY);
    host.exits.expectNoMessage(Duration.ZERO);
  }

  @ParameterizedTest
  @Tag("slow")
  @ValueSource(ints = {0, 1})
  @DisplayName("HA-34: if one rank does not join, its JVM is stopped with the grace period")
  void aSharedJvmIsGivenUpForAnyOfItsRanks(int joined) {
    host.spawn(STAYS.withProcsPerJvm(2), TRAIN, 0, 1);
    host.starts.receiveSeveralMessages(2, Waiting.LIMIT);
    awaitError();
    host.ready(TestHost.proc(TRAIN, joined));

    timePasses(TIMEOUT);
    timePasses(EXIT_TIMEOUT);

    assertThat(host.list())
        .extracting(HostProc::state, HostProc::exit)
        .containsOnly(tuple(ChildState.STOPPING, NEVER_JOINED.toString()));

    timePasses(TestHost.LONG);

    host.exits.expectMessage(TestHost.exited(PROC, NEVER_JOINED, "no license"));
    host.exits.expectMessage(TestHost.exited(TRAIN.proc(1), NEVER_JOINED, "no license"));
  }

  @Test
  @DisplayName("a JVM proc may wait for its debugger indefinitely")
  void aDebuggedProcHasNoTimeLimit() {
    ProcessHandle process =
        host.running(
            new Environment.Jvm(List.of(), List.of(), Optional.of(0), Map.of(), List.of(), 1),
            TRAIN);

    timePasses(TIMEOUT.multipliedBy(2));

    assertThat(host.list()).extracting(HostProc::state).containsExactly(ChildState.RUNNING);
    host.exits.expectNoMessage(Duration.ZERO);
    process.destroyForcibly();
  }

  @Test
  @DisplayName("a program that is not ready yet keeps running")
  void aProgramHasNoTimeLimit() {
    host.running(TestHost.neverReady(), TRAIN);

    timePasses(TIMEOUT.multipliedBy(2));

    assertThat(host.list()).extracting(HostProc::state).containsExactly(ChildState.RUNNING);
    host.exits.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("HA-4: the join timeout of an ended program has no effect")
  void theTimeoutOfAnEndedProgramHasNoEffect() {
    host.spawn(TestHost.sh("exit 3"), TRAIN, 0);
    host.exits.expectMessage(TestHost.exited(PROC, new Outcome.Exited(3)));

    timePasses(TIMEOUT.multipliedBy(2));

    assertThat(host.procs()).isEmpty();
    host.exits.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("HA-4: a blocked LOCAL proc that does not join is given up")
  void aLocalProcThatCannotJoinIsGivenUp() {
    host.spawn(new Environment.Local(), TRAIN, 0);
    Join join = host.joins.receiveMessage();
    host.blockedActors.spawn(kit, join.agent());
    timePasses(TIMEOUT);
    assertThat(host.procs()).hasSize(1);

    timePasses(EXIT_TIMEOUT);

    host.exits.expectMessage(TestHost.exited(PROC, NEVER_JOINED));

    awaitState(ChildState.FAILED);
    assertThat(host.procs()).isEmpty();
    host.blockedActors.release();
    host.exits.expectTerminated(join.agent());
    assertThat(host.procs()).isEmpty();
    host.exits.expectNoMessage(Duration.ZERO);
  }

  /** Starts rank 0, a JVM that writes an error, does not join and ignores SIGTERM. */
  private ProcessHandle stubborn() {
    ProcessHandle process = host.running(STAYS, TRAIN);
    awaitError();
    return process;
  }

  private void awaitError() {
    host.lines.fishForMessage(
        Waiting.LIMIT,
        line ->
            line.text().equals("no license")
                ? FishingOutcomes.complete()
                : FishingOutcomes.continueAndIgnore());
  }

  /** Advances the clock after the host has handled all earlier messages. */
  private void timePasses(Duration duration) {
    host.procs();
    time.timePasses(duration);
  }

  private void awaitState(ChildState state) {
    host.exits.awaitAssert(() -> {
      assertThat(host.list()).extracting(HostProc::state).containsExactly(state);
      return state;
    });
  }
}
