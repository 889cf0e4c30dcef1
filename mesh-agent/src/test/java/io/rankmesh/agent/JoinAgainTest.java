package io.rankmesh.agent;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import akka.actor.typed.ActorRef;
import io.rankmesh.internal.proc.ProcMode;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.HostMessage.ProcReady;
import io.rankmesh.protocol.proc.ActorSupervisionEvent;
import io.rankmesh.protocol.proc.ProcMessage.JoinAgain;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.SystemMessage.Join;
import io.rankmesh.protocol.system.SystemMessage.ReportSupervision;
import io.rankmesh.testing.TestKits;
import io.rankmesh.topology.ProcIncarnation;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A proc whose control plane is replaced by another one. */
class JoinAgainTest {
  private static final Epoch OLD = TestProc.EPOCH;
  private static final Epoch NEW = new Epoch(6);
  private static final Duration HOUR = Duration.ofHours(1);

  private static ActorTestKit kit;
  private TestProc proc;
  private Join first;

  @BeforeAll
  static void startKit() {
    kit = TestKits.create(TestProc.config());
  }

  @AfterAll
  static void stopKit() {
    kit.shutdownTestKit();
  }

  @BeforeEach
  void startProc() {
    proc = new TestProc(kit);
    first = nextJoin();
  }

  @AfterEach
  void endProc() {
    proc.close();
  }

  @Test
  @DisplayName("SA-19: after JoinAgain, a proc joins again, notifies its host and keeps its actors")
  void joinsAgain() {
    ActorRef<Worker.Order> worker = proc.worker("trainer");
    joined(first, OLD);

    proc.agent.tell(new JoinAgain(NEW));
    Join again = nextJoin();
    joined(again, NEW);

    assertThat(again).usingRecursiveComparison().ignoringFields("replyTo").isEqualTo(first);
    assertThat(proc.report(worker).text()).isEqualTo("hello");
    assertThat(proc.exitCodes).isEmpty();
    proc.expectNoMessageFor(HOUR, proc.system, proc.host);
  }

  @Test
  @DisplayName(
      "SA-19: a proc ignores replies of the older control plane and repeats its Join with "
          + "growing pauses")
  void ignoresRepliesOfTheOlderControlPlane() {
    joined(first, OLD);
    proc.agent.tell(new JoinAgain(NEW));
    Join again = nextJoin();

    again.replyTo().tell(new JoinReply.Joined(TestProc.ID, OLD));
    again.replyTo().tell(refused(OLD));

    for (int pauseMs : new int[] {250, 500, 1000, 1000}) {
      proc.expectNoMessageFor(Duration.ofMillis(pauseMs - 1), proc.system, proc.host);
      proc.timePasses(Duration.ofMillis(1));
      assertThat(nextJoin()).isEqualTo(again);
    }
    joined(again, NEW);
    assertThat(proc.exitCodes).isEmpty();
  }

  @Test
  @DisplayName("SA-19: a refusal by the new control plane stops the proc")
  void aRefusalByTheNewControlPlaneEndsTheProc() {
    joined(first, OLD);
    proc.agent.tell(new JoinAgain(NEW));

    nextJoin().replyTo().tell(refused(NEW));

    proc.awaitEnd();
    assertThat(proc.exitCodes).containsExactly(1);
  }

  @Test
  @DisplayName("SA-19: a refusal by an older control plane does not stop the proc")
  void aRefusalByAnOlderControlPlaneIsIgnored() {
    proc.agent.tell(new JoinAgain(NEW));
    Join again = nextJoin();

    LoggingTestKit.warn("train[3]: a reply to its Join is ignored: it is from epoch 5, but")
        .expect(
            kit.system(),
            () -> {
              again.replyTo().tell(refused(OLD));
              return again;
            });
    first.replyTo().tell(refused(OLD)); // the proc no longer waits for a reply to this request

    joined(again, NEW);
    assertThat(proc.actors()).isEmpty();
    assertThat(proc.exitCodes).isEmpty();
  }

  @Test
  @DisplayName("SA-19: a repeated JoinAgain has no effect, neither during the join nor after it")
  void aRepeatedJoinAgainHasNoEffect() {
    joined(first, OLD);
    proc.agent.tell(new JoinAgain(NEW));
    Join again = nextJoin();
    proc.agent.tell(new JoinAgain(NEW));
    proc.agent.tell(new JoinAgain(OLD));
    proc.actors();
    proc.system.expectNoMessage(Duration.ZERO);

    joined(again, NEW);
    proc.agent.tell(new JoinAgain(NEW));
    proc.agent.tell(new JoinAgain(OLD));

    proc.expectNoMessageFor(HOUR, proc.system, proc.host);
  }

  @Test
  @DisplayName(
      "SA-19: when another control plane takes over during the join, the proc joins the newest")
  void joinsTheNewestControlPlane() {
    joined(first, OLD);
    proc.agent.tell(new JoinAgain(NEW));
    Join asked = nextJoin();
    proc.agent.tell(new JoinAgain(new Epoch(7)));
    Join last = nextJoin();

    proc.system.expectTerminated(asked.replyTo());
    joined(last, new Epoch(8));

    proc.agent.tell(new JoinAgain(new Epoch(8)));
    proc.expectNoMessageFor(HOUR, proc.system, proc.host);
  }

  @Test
  @DisplayName(
      "SA-19, SA-10: the new control plane receives all failed actors, including those "
          + "reported before")
  void theNewControlPlaneReceivesAllFailedActors() {
    joined(first, OLD);
    fail("a");
    ReportSupervision old = proc.system.expectMessageClass(ReportSupervision.class);
    old.replyTo().tell(new Ack());
    fail("b");
    ReportSupervision unheard = proc.system.expectMessageClass(ReportSupervision.class);

    proc.agent.tell(new JoinAgain(NEW));
    joined(nextJoin(), NEW);

    ReportSupervision all = proc.system.expectMessageClass(ReportSupervision.class);
    assertThat(all.state().failedActors())
        .extracting(ActorSupervisionEvent::actor)
        .containsExactly(TestProc.actor("a"), TestProc.actor("b"));
    unheard.replyTo().tell(new Ack()); // of the older one
    proc.timePasses(Duration.ofSeconds(1));
    proc.system.expectMessage(all);
    all.replyTo().tell(new Ack());
    proc.expectNoMessageFor(Duration.ofSeconds(1), proc.system);
  }

  @Test
  @DisplayName("SA-19: a proc that waits for Configure ignores JoinAgain")
  void anUnconfiguredProcIgnoresJoinAgain() {
    try (TestProc waiting = new TestProc(kit, ProcMode.CONFIGURED)) {
      waiting.agent.tell(new JoinAgain(NEW));
      waiting.actors();
      waiting.expectNoMessageFor(HOUR, waiting.system);
    }
  }

  private Join nextJoin() {
    return proc.system.expectMessageClass(Join.class);
  }

  /**
   * Accepts the join in the name of the control plane with this epoch, and acknowledges the host's
   * notification.
   */
  private void joined(Join join, Epoch epoch) {
    join.replyTo().tell(new JoinReply.Joined(TestProc.ID, epoch));
    ProcReady ready = proc.host.expectMessageClass(ProcReady.class);
    assertThat(ready.proc())
        .isEqualTo(new ProcIncarnation(TestProc.ID, TestProc.INCARNATION.number()));
    assertThat(ready.epoch()).isEqualTo(epoch);
    assertThat(ready.agent()).isEqualTo(proc.agent);
    ready.replyTo().tell(new Ack());
    proc.system.expectTerminated(join.replyTo());
  }

  private static JoinReply refused(Epoch epoch) {
    return new JoinReply.Refused(new Refusal("proc train[3]", "it is stopped", "end"), epoch);
  }

  private void fail(String name) {
    proc.worker(name).tell(new Worker.Fail(new IllegalStateException("on fire")));
    proc.awaitActors();
    proc.timePasses(TestProc.SETTINGS.reportDelay());
  }
}
