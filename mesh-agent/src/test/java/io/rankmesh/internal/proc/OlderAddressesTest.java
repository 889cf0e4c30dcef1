package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.proc.MailboxAdminMessage;
import io.rankmesh.protocol.proc.MailboxAdminMessage.NoSuchProc;
import io.rankmesh.protocol.proc.MailboxAdminMessage.Unbind;
import io.rankmesh.protocol.proc.MailboxAdminMessage.UpdateAddress;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Addresses from a control plane that was replaced. */
class OlderAddressesTest {
  private static final Epoch OLD = new Epoch(0);
  private static final AtomicInteger WORLDS = new AtomicInteger();

  private static TestNode here;
  private static TestNode there;

  private NodeProc near;
  private NodeProc far;
  private PortId port;
  private TestProbe<String> texts;

  @BeforeAll
  static void startNodes() {
    here = new TestNode();
    there = new TestNode();
  }

  @AfterAll
  static void stopNodes() {
    here.close();
    there.close();
  }

  @BeforeEach
  void startProcs() {
    String world = "world-" + WORLDS.incrementAndGet();
    near = here.proc(world + "[0]");
    far = there.proc(world + "[1]");
    texts = there.probe(String.class);
    port = far.client().open(String.class, texts.getRef());
  }

  @Test
  @DisplayName("SA-19: address updates from an older control plane are logged and ignored")
  void olderAddressUpdatesAreIgnored() {
    ProcClient client = near.client();
    near.hears(far);
    client.send(port, "1");
    texts.expectMessage("1");
    ProcAddress nowhere = new ProcAddress("akka://mesh@127.0.0.1:1/user/agent#1");

    hearsOfOld(new Unbind(OLD, far.id.world(), Set.of(there.uid()), Set.of(), Optional.empty()));
    hearsOfOld(new NoSuchProc(OLD, far.id, far.id, Optional.empty()));
    hearsOfOld(new UpdateAddress(OLD, far.id, new Incarnation(2, there.uid() + 1), nowhere));

    client.send(port, "2");
    texts.expectMessage("2");
    near.system.expectNoMessage(Duration.ZERO);
    near.returned.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName(
      "SA-19: waiting messages ignore the older control plane and use the address from the "
          + "newer one")
  void waitingMessagesUseTheNewerAddress() {
    ProcClient client = near.client();
    client.send(port, "1");
    near.expectAsks(far);

    hearsOfOld(new NoSuchProc(OLD, far.id, far.id, Optional.empty()));
    near.returned.expectNoMessage(Duration.ZERO);
    near.hears(far);

    texts.expectMessage("1");
  }

  private void hearsOfOld(MailboxAdminMessage message) {
    String kind = message.getClass().getSimpleName();
    String why = " is ignored: it is from epoch 0, but the control plane is now in epoch 1";
    LoggingTestKit.warn(near.id + ": " + kind + why)
        .expect(
            here.kit.system(),
            () -> {
              near.agent.tell(message);
              return near.settle();
            });
    assertThat(near.exitCodes).isEmpty();
  }
}
