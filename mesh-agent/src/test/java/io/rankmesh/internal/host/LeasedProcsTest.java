package io.rankmesh.internal.host;

import static io.rankmesh.internal.host.TestHost.SERVE;
import static io.rankmesh.internal.host.TestHost.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.DeadLetter;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.Signal;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.internal.proc.ProcClient;
import io.rankmesh.internal.proc.lifecycle.ActorGuard;
import io.rankmesh.internal.proc.lifecycle.LocalProc;
import io.rankmesh.internal.proc.lifecycle.LocalProcs;
import io.rankmesh.protocol.system.SystemMessage.Join;
import io.rankmesh.testing.ManualScheduler;
import io.rankmesh.testing.Processes;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ProcIncarnation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Ranks that run under the lease of their host, which checks it on a manual clock. */
class LeasedProcsTest {
  private static final ActorTestKit KIT =
      TestKits.create(TestHost.config().withFallback(ManualScheduler.config()));

  private final TestHost host = new TestHost(KIT);

  LeasedProcsTest() {
    host.isLeased = true;
  }

  @AfterEach
  void stopHost() {
    host.close();
  }

  @AfterAll
  static void stopKit() {
    KIT.shutdownTestKit();
  }

  static List<Environment> environments() {
    return List.of(
        new Environment.Local(),
        TestHost.sleep(),
        new Environment.Jvm(List.of("-D" + HelloProc.STAYS + "=true")));
  }

  @ParameterizedTest
  @MethodSource("environments")
  @DisplayName(
      "HA-16: a leased rank is killed at expiry, and its next incarnation waits for a new lease")
  void runsOnlyUnderTheLease(Environment environment) {
    host.running(environment, TRAIN);

    setLease(false);
    assertThat(nextOutcome()).isEqualTo(new Outcome.LeaseExpired());

    host.spawn(new ProcIncarnation(TRAIN.proc(0), TestHost.START + 1), environment);
    assertThat(host.loading.receiveMessage().progress()).contains("lease");
    assertThat(host.list().get(0).pid()).isZero();

    setLease(true);
    assertThat(host.starts.receiveMessage().incarnation()).isEqualTo(TestHost.START + 1);
  }

  @Test
  @DisplayName("HA-16: a rank that can't be restarted elsewhere starts and runs without a lease")
  void otherRanksNeedNoLease() {
    host.running(TestHost.sleep(), TRAIN);
    host.isLeased = false;
    host.lease.isHeld = false;
    ProcessHandle unleased = host.running(TestHost.sleep(), SERVE);

    setLease(false);

    assertThat(host.exits.receiveMessage().proc()).isEqualTo(TRAIN.proc(0));
    assertThat(unleased.isAlive()).isTrue();
  }

  @ParameterizedTest
  @MethodSource("environments")
  @DisplayName("HA-16: a stop does not wait for the lease")
  void aWaitingRankCanBeStopped(Environment environment) {
    host.lease.isHeld = false;
    host.spawn(environment, TRAIN, 0);

    var stop = host.stopWorld(TRAIN, Duration.ZERO);
    pass(Duration.ofSeconds(1));

    assertThat(nextOutcome()).isEqualTo(LeasedProcs.STOPPED_WAITING);
    stop.receiveMessage();
  }

  @Test
  @DisplayName("HA-16: a LOCAL actor handles no message after expiry, even before its host notices")
  void aLocalActorHandlesNoMessageAfterExpiry() {
    host.spawn(new Environment.Local(), TRAIN, 0);
    Join join = host.joins.receiveMessage();
    LocalProc proc = LocalProcs.get(KIT.system()).find(join.proc()).orElseThrow();
    TestProbe<String> handled = host.probe(String.class);
    TestProbe<Undeliverable> returned = host.probe(Undeliverable.class);
    ActorRef<String> actor =
        Waiting.get(
            proc.spawn(
                "a",
                String.class,
                Behaviors.monitor(String.class, handled.getRef(), Behaviors.ignore())));
    ProcClient client = Waiting.get(proc.newClient(returned.getRef()));
    client.send(proc.id().actor("a", 0), "in time");
    handled.expectMessage("in time");
    TestProbe<DeadLetter> dropped = KIT.createDeadLetterProbe();

    host.lease.isHeld = false;
    client.send(proc.id().actor("a", 0), "by name");
    actor.tell("by reference");

    Waiting.until(
        "the last message", () -> dropped.receiveMessage().message().equals("by reference"));
    handled.expectNoMessage(Duration.ZERO);
    setLease(true); // too late for a proc that has missed a message
    assertThat(nextOutcome()).isEqualTo(new Outcome.LeaseExpired());
    assertThat(returned.receiveMessage().message()).isEqualTo("by name");
  }

  @Test
  @DisplayName("HA-16: the constructor of a LOCAL actor does not run after expiry")
  void aLocalActorDoesNotStartAfterExpiry() {
    AtomicBoolean hasStarted = new AtomicBoolean();
    Behavior<String> actor =
        Behaviors.setup(context -> {
          hasStarted.set(true);
          return Behaviors.empty();
        });
    ActorGuard<String> guard =
        new ActorGuard<>(
            TRAIN.proc(0).actor("a", 0), () -> false, Optional.empty(), Optional.empty());

    KIT.stop(KIT.spawn(Behaviors.intercept(() -> guard, actor)));

    assertThat(hasStarted).isFalse();
  }

  @Test
  @DisplayName("HA-16: an actor knows the incarnation number of its rank")
  void anActorKnowsItsStartNumber() {
    host.spawn(new Environment.Local(), TRAIN, 0);

    host.blockedActors.spawn(KIT, host.joins.receiveMessage().agent());

    assertThat(host.blockedActors.context.incarnation()).isEqualTo(TestHost.START);
  }

  @Test
  @DisplayName("HA-16: the host passes each new deadline of its lease to the guard")
  void renewsTheDeadlineOfTheGuard() {
    ProcessHandle rank = host.running(TestHost.sleep(), TRAIN);

    host.lease.length = Duration.ofMillis(1); // the host itself still considers the lease held
    pass(host.lease.renewalInterval());

    Processes.awaitEnd(rank);
  }

  @Test
  @DisplayName("HA-16: after expiry, a LOCAL actor handles no signal but PostStop")
  void aLocalActorOnlyCleansUpAfterExpiry() {
    ActorGuard<String> guard =
        new ActorGuard<>(
            TRAIN.proc(0).actor("a", 0), () -> false, Optional.empty(), Optional.empty());
    List<Signal> handled = new ArrayList<>();

    for (Signal sent : List.of(new Terminated(KIT.system().deadLetters()), PostStop.instance())) {
      guard.aroundSignal(
          null,
          sent,
          (context, signal) -> {
            handled.add(signal);
            return Behaviors.same();
          });
    }

    assertThat(handled).containsExactly(PostStop.instance());
  }

  private Outcome nextOutcome() {
    return host.exits.receiveMessage().exit().outcome();
  }

  private void setLease(boolean isHeld) {
    host.lease.isHeld = isHeld;
    pass(host.lease.renewalInterval());
  }

  private void pass(Duration time) {
    host.procs();
    ManualTime.get(KIT.system()).timePasses(time);
  }
}
