package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.FailureCause.NoSuchName;
import io.rankmesh.actor.Ports;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.actor.UndeliverableException;
import io.rankmesh.internal.wire.PayloadCodec;
import io.rankmesh.protocol.proc.MailboxAdminMessage.NoSuchProc;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ActorId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages by name whose senders wait for the outcome, or ignore it. */
class AwaitedMessagesTest {
  private static final AtomicInteger WORLDS = new AtomicInteger();
  @AutoClose private static final TestNode HERE = new TestNode();
  @AutoClose private static final TestNode THERE = new TestNode();

  private final String world = "world-" + WORLDS.incrementAndGet();
  private final NodeProc near = HERE.proc(world + "[0]");
  private final NodeProc far = THERE.proc(world + "[1]");
  private final ProcClient client = near.client();
  private final CountDownLatch released = new CountDownLatch(1);

  @AfterEach
  void release() {
    released.countDown();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @DisplayName("a delivery completes when the receiver begins to handle the message")
  void aDeliveryCompletesWhenHandlingBegins(boolean isRemote) {
    ActorId receiver = spawnBlocking(isRemote ? far : near);
    CompletableFuture<Done> first = client.deliver(receiver, "first");
    CompletableFuture<Done> second = client.deliver(receiver, "second");
    near.hears(far);

    Waiting.get(first);
    assertThat(second).isNotDone();
    release();
    Waiting.get(second);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @DisplayName("a delivery fails if the receiver stops with the message in its mailbox")
  void aDeliveryFailsIfTheReceiverStops(boolean isRemote) {
    near.hears(far);
    ActorId receiver = spawnBlocking(isRemote ? far : near);
    client.send(receiver, "stop");

    CompletableFuture<Done> delivered = client.deliver(receiver, "late");
    release();

    Undeliverable back = returned(delivered);
    assertThat(back.cause()).isEqualTo(new NoSuchName(receiver));
    assertThat(back.message()).isEqualTo("late");
    assertThat(back.sizeBytes().isPresent()).isEqualTo(isRemote);
    assertThat(near.returned.receiveMessage()).isSameAs(back);
  }

  @Test
  @DisplayName("a delivery fails if the lookup of its address fails")
  void aDeliveryFailsWithItsLookup() {
    CompletableFuture<Done> delivered = client.deliver(far.actor("any"), "hello");
    near.expectAsks(far);

    near.agent.tell(new NoSuchProc(NodeProc.EPOCH, far.id, far.id, Optional.empty()));

    long size = new PayloadCodec(HERE.kit.system()).encode("hello").size();
    assertThat(returned(delivered))
        .hasToString(
            "%s: a java.lang.String (%d bytes) from %s was returned: %s does not exist"
                .formatted(far.actor("any"), size, client.id(), far.id));
  }

  @Test
  @DisplayName("RT-6: a returned message is logged if its sender has no listener")
  void aMessageWithoutListenerIsLogged() {
    CompletableFuture<Ports> ports = new CompletableFuture<>();
    near.local()
        .spawn(
            "silent",
            String.class,
            own -> {
              ports.complete(own);
              return Behaviors.ignore();
            });

    expectLogged(Waiting.get(ports));
  }

  @Test
  @DisplayName("RT-6: a returned message is logged if its sender's listener has terminated")
  void aMessageForATerminatedListenerIsLogged() {
    TestProbe<Undeliverable> listener = HERE.probe(Undeliverable.class);
    client.onReturned(listener.getRef());
    listener.stop();
    near.returned.expectTerminated(listener.getRef());

    expectLogged(client);
  }

  private void expectLogged(Ports sender) {
    LoggingTestKit.warn(near.actor("nobody") + ": a java.lang.String from " + sender.id())
        .expect(HERE.kit.system(), () -> sender.deliver(near.actor("nobody"), "hello"));
  }

  /** Starts an actor that blocks in each message until it is released. */
  private ActorId spawnBlocking(NodeProc proc) {
    proc.spawn(
        "receiver",
        String.class,
        Behaviors.receiveMessage(text -> {
          Waiting.await(released);
          return text.equals("stop") ? Behaviors.stopped() : Behaviors.same();
        }));
    return proc.actor("receiver");
  }

  private static Undeliverable returned(CompletableFuture<Done> outcome) {
    Throwable failure = Waiting.get(outcome.handle((done, thrown) -> thrown));
    assertThat(failure).isInstanceOf(UndeliverableException.class);
    return ((UndeliverableException) failure).returned().get(0);
  }
}
