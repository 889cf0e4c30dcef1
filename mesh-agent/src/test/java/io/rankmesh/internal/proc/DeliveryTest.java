package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.UnhandledMessage;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.internal.link.LinkedProc;
import io.rankmesh.internal.link.core.Chunk;
import io.rankmesh.internal.link.core.Chunk.Head;
import io.rankmesh.internal.link.core.Chunk.PayloadType;
import io.rankmesh.internal.link.core.DeliveryCounter;
import io.rankmesh.internal.link.core.Frame;
import io.rankmesh.internal.link.core.InboundPort;
import io.rankmesh.internal.link.core.LinkAck;
import io.rankmesh.internal.link.core.LinkSettings;
import io.rankmesh.internal.link.core.ReassemblyMemory;
import io.rankmesh.internal.link.core.Receiver;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.messaging.MailboxPort;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.internal.messaging.Token;
import io.rankmesh.internal.proc.lifecycle.ActorGuard;
import io.rankmesh.internal.proc.lifecycle.MailboxMarker;
import io.rankmesh.internal.protocol.AskFailure;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.MessageEnvelope.Headers;
import io.rankmesh.protocol.routing.MessageEnvelope.ReplyAddress;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.PortId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A message from a link in the mailbox of a guarded actor. */
class DeliveryTest {
  private static final long SENDER = 1;
  private static final long SELF = 2;
  private static final Target TARGET = new Target(PortId.parse("train[3].trainer[0][0]"), 1);

  private static TestNode node;
  private static ActorTestKit kit;

  private TestProbe<String> handled;
  private ActorRef<Object> actor;

  @BeforeAll
  static void startKit() {
    node = new TestNode();
    node.proc("train[3]").settle();
    kit = node.kit;
  }

  @AfterAll
  static void stopKit() {
    node.close();
  }

  @BeforeEach
  void startActor() {
    handled = kit.createTestProbe(String.class);
    Behavior<String> behavior =
        Behaviors.receiveMessage(text -> {
          handled.getRef().tell(text);
          return Behaviors.same();
        });
    actor =
        kit.spawn(
            Behaviors.intercept(
                () ->
                    new ActorGuard<String>(
                        ActorId.parse("train[0].receiver[0]"),
                        () -> true,
                        Optional.empty(),
                        Optional.empty()),
                behavior));
  }

  @Test
  @DisplayName("RT-5: a message from a link is handled while the echo from its node is valid")
  void aMessageIsHandledWhileTheEchoIsValid() {
    actor.tell(delivery("hello", inbox(Duration.ofHours(1))));

    handled.expectMessage("hello");
  }

  @Test
  @DisplayName(
      "RT-5: a message with an expired echo is dropped silently, and other messages are handled")
  void aMessageWithAnExpiredEchoIsDropped() {
    TestProbe<UnhandledMessage> unhandled = kit.createUnhandledMessageProbe();

    actor.tell(delivery("too late", inbox(Duration.ofNanos(1))));
    actor.tell("sent here");

    handled.expectMessage("sent here");
    unhandled.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("RT-5: after an echo has expired, no message of that epoch is handled")
  void nothingIsHandledAfterAnExpiredEcho() {
    DeliveryCounter over = inbox(Duration.ofNanos(1));

    actor.tell(delivery("too late", over));
    actor.tell(delivery("still too late", over));
    actor.tell(delivery("of another epoch", inbox(Duration.ofHours(1))));

    handled.expectMessage("of another epoch");
    assertThat(over.begin(System.nanoTime())).isFalse();
  }

  @Test
  @DisplayName("a mailbox does not count as drained while the link may resend a dropped message")
  void aDroppedMessageVoidsTheMarker() {
    TestProbe<ProcAgentCommand> agent = kit.createTestProbe();
    OptionalLong before = OptionalLong.of(AwakeClock.nanos());

    actor.tell(delivery("too late", inbox(Duration.ofNanos(1))));
    actor.tell(new MailboxMarker(agent.getRef(), new ProcAgentCommand.CheckStopped(), before));
    actor.tell("last");

    handled.expectMessage("last");
    agent.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("an ask that arrives while its actor fails gets that failure, not a plain stop")
  void anAskThatRacesAFailureNamesIt() {
    TestProbe<AskFailure> caller = kit.createTestProbe();
    ActorRef<Object> replyTo = node.callback(reply -> caller.ref().tell((AskFailure) reply));
    MailboxPort port =
        MailboxPort.plain(
            Router.get(kit.system()),
            proc(),
            TARGET.port(),
            String.class,
            kit.createTestProbe().ref());
    MessageBody closesThePortWhenRead =
        MessageBody.serialized(
            String.class,
            new Payload(/* serializerId= */ 1, /* manifest= */ "", new byte[0]),
            none -> {
              port.close(Optional.of("failed: out of ink"));
              return "print";
            });
    ReplyAddress address =
        new ReplyAddress(
            node.address(),
            replyTo.path().name(),
            /* slot= */ Optional.empty(),
            /* expectsStatus= */ false,
            AwakeClock.nanos(),
            /* timeout= */ Duration.ofHours(1),
            /* isLongRunning= */ false);
    Headers ask =
        new Headers(Labels.none(), Optional.empty(), Optional.of(address), Optional.empty());

    port.receive(
        new MessageEnvelope(Router.CLIENT, TARGET.port(), closesThePortWhenRead, ask),
        inbox(Duration.ofHours(1)),
        /* number= */ 1);

    assertThat(caller.receiveMessage().toString()).contains("out of ink");
  }

  /** Returns the token that a port puts into a mailbox for a message. */
  private static Token delivery(String text, DeliveryCounter inbox) {
    TestProbe<Token> mailbox = kit.createTestProbe();
    MessageEnvelope envelope =
        MessageEnvelope.of(Router.CLIENT, TARGET.port(), MessageBody.of(text));
    guardedPort(mailbox.ref()).receive(envelope, inbox, /* number= */ 1);
    return mailbox.receiveMessage();
  }

  private static MailboxPort guardedPort(ActorRef<?> receiver) {
    return MailboxPort.guarded(
        Router.get(kit.system()),
        proc(),
        TARGET.port().owner(),
        String.class,
        receiver,
        /* service= */ Optional.empty(),
        /* work= */ Optional.empty());
  }

  private static LinkedProc proc() {
    return node.links.ports().local(TARGET.port().owner().owner());
  }

  /**
   * Returns an inbox with one message, as the receiver of a link creates it, and an echo with this
   * TTL.
   */
  private static DeliveryCounter inbox(Duration echoTtl) {
    DeliveryCounter[] made = new DeliveryCounter[1];
    InboundPort port =
        new InboundPort() {
          @Override
          public MessageBody read(Payload payload) {
            return MessageBody.of(payload);
          }

          @Override
          public Optional<FailureCause> receive(
              MessageEnvelope envelope, DeliveryCounter inbox, long number) {
            made[0] = inbox;
            return Optional.empty();
          }
        };
    long now = System.nanoTime();
    LinkSettings limits =
        new LinkSettings(
            Long.MAX_VALUE / 4, echoTtl.toNanos(), 10, 1000, 1000, 1000, 1000, 1000, 10, 1, 1);
    Receiver.Node node =
        new Receiver.Node(SELF, limits, target -> port, new ReassemblyMemory(0), Runnable::run);
    Receiver receiver = new Receiver(node, () -> {}, now);
    receiver.onFrame(frame(Frame.NO_ECHO, Long.MIN_VALUE, List.of()), now);
    LinkAck ack = receiver.poll(now);
    receiver.onFrame(
        frame(ack.time(), ack.number(), List.of(new Chunk.Name(0, TARGET), hello())), now);
    return made[0];
  }

  private static Frame frame(long echo, long heard, List<Chunk> chunks) {
    return new Frame(SENDER, SELF, 1, echo, 0, heard, 1, 1, false, chunks);
  }

  private static Chunk hello() {
    PayloadType type = new PayloadType(0, "");
    Head head =
        new Head(
            List.of(0),
            0,
            Optional.of(type),
            Optional.of(Router.CLIENT),
            Optional.of(MessageEnvelope.Headers.NONE),
            false);
    return new Chunk.Whole(head, new byte[0], List.of());
  }
}
