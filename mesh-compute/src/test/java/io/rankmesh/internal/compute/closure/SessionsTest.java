package io.rankmesh.internal.compute.closure;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.rankmesh.agent.TestProcAgent;
import io.rankmesh.internal.proc.ProcClient;
import io.rankmesh.internal.proc.lifecycle.LocalProc;
import io.rankmesh.internal.proc.lifecycle.LocalProcs;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.testing.ManualScheduler;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class SessionsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final ProcId PROC = ProcId.parse("test[0]");

  @AutoClose("shutdownTestKit")
  private final ActorTestKit kit = TestKits.create(ManualScheduler.config());

  private final TestProcAgent agent = TestProcAgent.spawn(kit);
  private final ActorRef<CodeServer.Command> driver = kit.system().ignoreRef();
  private final Closure function =
      new Closure(new byte[0], driver, "app", 0, false, TIMEOUT, Optional.empty());
  private Sessions sessions;
  private ProcClient client;

  @BeforeEach
  void start() {
    agent.join(new Epoch(1));
    LocalProc proc = LocalProcs.get(kit.system()).find(PROC).orElseThrow();
    sessions = new Sessions(proc);
    client = Waiting.get(proc.newClient(kit.system().ignoreRef()));
  }

  @Test
  @DisplayName("CO-24: a session lasts for as long as its driver renews it")
  void aSessionLastsWhileItIsRenewed() {
    DriverSession first = sessions.of(function);
    renew();

    for (int renewal = 0; renewal < 15; renewal++) {
      agent.timePasses(TIMEOUT.minusSeconds(1));
      renew();
    }
    assertThat(sessions.of(function)).isSameAs(first);

    renew();
    agent.timePasses(TIMEOUT);
    renew();
    assertThat(sessions.of(function)).isNotSameAs(first);
  }

  /** Returns when the actor has started, and has handled a renewal and all earlier messages. */
  private void renew() {
    TestProbe<Sessions.Renewed> replies = kit.createTestProbe();
    PortId inbox = PROC.actor(Sessions.NAME, 0).inbox();
    var renew = new Sessions.Renew(driver, List.of(), false, replies.ref());
    Waiting.until(
        "the delivery",
        () -> Waiting.get(client.deliver(inbox, renew).handle((done, why) -> why == null)));
    replies.receiveMessage();
  }
}
