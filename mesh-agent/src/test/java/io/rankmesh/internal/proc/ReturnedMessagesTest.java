package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import io.rankmesh.actor.FailureCause.NoSuchName;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.internal.diagnostics.MeshLinks.NodeLinks;
import io.rankmesh.internal.proc.addressing.ProcMessaging;
import io.rankmesh.internal.protocol.ReturnedMessage;
import io.rankmesh.protocol.proc.ActorSupervisionEvent;
import io.rankmesh.protocol.proc.ActorSupervisionEvent.Cause;
import io.rankmesh.protocol.proc.IntrospectMessage;
import io.rankmesh.protocol.proc.MeshAgentMessage.Configure;
import io.rankmesh.protocol.proc.MeshAgentMessage.ConfigureReply;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Rank;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Listeners and supervision events for returned messages. */
class ReturnedMessagesTest {
  private static final AtomicInteger WORLDS = new AtomicInteger();
  private static final int WAITING_EVENTS = 1000;
  private static TestNode node;

  private NodeProc proc;
  private ActorId nobody;
  private TestProbe<ActorSupervisionEvent> supervisor;

  @BeforeAll
  static void startNode() {
    node = new TestNode();
  }

  @AfterAll
  static void stopNode() {
    node.close();
  }

  @BeforeEach
  void startProc() {
    String world = "world-" + WORLDS.incrementAndGet();
    proc = new NodeProc(node, world + "[0]", ProcMode.CONFIGURED, 1);
    nobody = proc.actor("nobody");
    supervisor = node.probe(ActorSupervisionEvent.class);
    TestProbe<ConfigureReply> caller = node.probe(ConfigureReply.class);
    proc.agent.tell(
        new Configure(
            new Rank(0),
            proc.address().address(),
            Optional.of(supervisor.getRef()),
            Map.of(),
            true,
            caller.getRef()));
    caller.expectMessageClass(ConfigureReply.Configured.class);
  }

  @Test
  @DisplayName(
      "PA-14: a returned message becomes one supervision event if its sender has no listener")
  void aReturnedMessageWithoutListenerIsAnEvent() {
    returnToSender("silent");

    ActorSupervisionEvent event = supervisor.receiveMessage();
    assertThat(event.actor()).isEqualTo(proc.actor("silent"));
    assertThat(event.cause())
        .isEqualTo(
            new Cause.MessageReturned(
                nobody.inbox().toString(), new NoSuchName(nobody).toString()));
    supervisor.expectNoMessage(Duration.ZERO);
    assertThat(proc.exitCodes).isEmpty();
  }

  @Test
  @DisplayName("PA-14: a returned message is no supervision event if its sender has a listener")
  void aReturnedMessageWithAListenerIsNoEvent() {
    proc.client().send(nobody, "hello");

    assertThat(proc.returned.receiveMessage().cause()).isEqualTo(new NoSuchName(nobody));
    proc.settle();
    supervisor.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("PA-14: a new listener for returned messages replaces the previous one")
  void aNewListenerReplacesThePreviousOne() {
    TestProbe<Undeliverable> second = node.probe(Undeliverable.class);
    ProcClient client = proc.client();
    client.onReturned(second.getRef());

    client.send(nobody, "hello");

    assertThat(second.receiveMessage().sender()).isEqualTo(client.id());
    proc.returned.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("PA-14: only a limited number of returned messages become events at the same time")
  void theNumberOfWaitingEventsIsLimited() {
    CountDownLatch released = new CountDownLatch(1);
    long lostBefore = node.report().lost();
    holdUpTheAgent(released);

    for (int i = 0; i < 5 * WAITING_EVENTS; i++) {
      returnToSender("silent");
    }
    released.countDown();

    for (int i = 0; i < 1 + WAITING_EVENTS; i++) {
      supervisor.receiveMessage();
    }
    proc.settle();
    supervisor.expectNoMessage(Duration.ZERO);
    assertThat(node.report().lost() - lostBefore).isEqualTo(4 * WAITING_EVENTS);
    returnToSender("silent");
    supervisor.receiveMessage();
  }

  @Test
  @DisplayName("PA-14: the limit also holds while the agent handles some of the events")
  void theLimitHoldsWhileEventsAreHandled() {
    ProcMessaging messaging = (ProcMessaging) node.links.ports().local(proc.id);
    CountDownLatch released = new CountDownLatch(1);
    holdUpTheAgent(released);
    for (int i = 0; i < WAITING_EVENTS; i++) {
      returnToSender("silent");
    }
    long lostBefore = node.report().lost();
    proc.clock = () -> Instant.EPOCH;
    messaging.event(returned("silent")); // as the agent does when it handles an event

    returnToSender("silent");
    returnToSender("silent");

    assertThat(node.report().lost() - lostBefore).isEqualTo(1);
    released.countDown();
  }

  @Test
  @DisplayName("RT-6: a message that can't be returned is logged once and counted")
  void aMessageThatCannotBeReturnedIsLoggedAndCounted() {
    try (TestNode quiet = new TestNode()) { // whose log is not at its limit
      NodeProc gone = quiet.proc("gone[0]");
      ProcClient client = gone.client();
      quiet.kit.stop(gone.agent);

      LoggingTestKit.warn("from " + client.id() + " was returned: " + new NoSuchName(gone.id))
          .withMessageRegex(Pattern.quote(nobody + ": a java.lang.String"))
          .withOccurrences(1)
          .expect(
              quiet.kit.system(),
              () -> {
                client.send(nobody, "hello");
                return null;
              });

      assertThat(quiet.report().lost()).isEqualTo(1);
    }
    proc.settle();
    supervisor.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("RT-6: a proc reports the number of messages that its node has lost")
  void aProcReportsTheLostMessagesOfItsNode() {
    TestProbe<NodeLinks> caller = node.probe(NodeLinks.class);

    proc.agent.tell(new IntrospectMessage.Links(caller.getRef()));

    NodeLinks nodeLinks = caller.receiveMessage();
    assertThat(nodeLinks.node()).isEqualTo(node.address());
    assertThat(nodeLinks.lost()).isEqualTo(node.report().lost());
  }

  /** Keeps the agent busy with one event until it is released. */
  private void holdUpTheAgent(CountDownLatch released) {
    CountDownLatch entered = new CountDownLatch(1);
    proc.clock =
        () -> {
          entered.countDown();
          Waiting.await(released);
          return Instant.EPOCH;
        };
    returnToSender("silent");
    Waiting.await(entered);
  }

  /** Sends a message to a missing actor, from one that has no listener. */
  private void returnToSender(String sender) {
    ProcMessaging messaging = (ProcMessaging) node.links.ports().local(proc.id);
    messaging.newActor(proc.actor(sender), Optional.empty(), Optional::empty).send(nobody, "hello");
  }

  private ReturnedMessage returned(String sender) {
    return new ReturnedMessage(envelope(proc.actor(sender)), new NoSuchName(nobody));
  }

  private MessageEnvelope envelope(ActorId sender) {
    return MessageEnvelope.of(sender, nobody.inbox(), MessageBody.of("hello"));
  }
}
