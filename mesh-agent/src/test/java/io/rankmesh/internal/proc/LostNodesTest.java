package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.NodeRemoved;
import io.rankmesh.actor.FailureCause.NodeUnreachable;
import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.actor.FailureCause.StaleIncarnation;
import io.rankmesh.actor.FailureCause.TimedOut;
import io.rankmesh.actor.FailureCause.Unknown;
import io.rankmesh.internal.diagnostics.LinkStats;
import io.rankmesh.internal.link.NodeLost;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.messaging.Router;
import io.rankmesh.protocol.proc.MailboxAdminMessage.Unbind;
import io.rankmesh.protocol.proc.MailboxAdminMessage.UpdateAddress;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.system.SystemMessage.ReportUnreachable;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.PortId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Messages by name when their node is lost or replaced. */
class LostNodesTest {
  private final CountDownLatch released = new CountDownLatch(1);
  private TestNode here;
  private TestNode there;
  private NodeProc near;
  private NodeProc far;
  private ProcClient client;
  private PortId port;
  private TestProbe<Integer> numbers;

  /** Starts two nodes with these settings and delivers one message. */
  private void connect(String... settings) {
    start(settings);
    client.send(port, 0);
    numbers.expectMessage(0);
    here.awaitOutcomes();
  }

  private void start(String... settings) {
    here = new TestNode(settings);
    there = new TestNode(String.join("\n", settings), TestNode.CRASHES);
    near = here.proc("train[0]");
    far = there.proc("train[1]", 1);
    near.hears(far);
    client = near.client();
    numbers = there.probe(Integer.class);
    port = far.client().open(Integer.class, numbers.getRef());
  }

  @AfterEach
  void stopNodes() {
    released.countDown();
    here.close();
    there.close();
  }

  @Test
  @DisplayName(
      "RT-5, SA-15: messages to a lost node are returned, and the control plane is notified once")
  void messagesToALostNodeAreReturned() {
    start(TestNode.SHORT_TIMEOUT);
    there.close();

    for (int i = 1; i <= 100; i++) {
      client.send(port, i);
    }

    assertThat(reasons(100))
        .hasOnlyElementsOfTypes(TimedOut.class, Unknown.class, NodeUnreachable.class);
    client.send(port, 101);
    client.send(port, 102);
    assertThat(reasons(2)).containsOnly(new NodeUnreachable(there.address()));
    near.returned.expectNoMessage(Duration.ZERO);
    assertThat(here.statsOf(there).orElseThrow().state()).isEqualTo(LinkStats.State.DOWN);

    near.system.expectMessage(new ReportUnreachable(far.id));
    near.settle();
    near.system.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("RT-5: messages in a mailbox on an ended node are returned as unknown")
  void messagesInAMailboxAreReturnedAsUnknown() {
    connect();
    sendToStuck(10);

    here.links.ended(there.uid());

    assertThat(reasons(9)).containsOnly(new Unknown());
  }

  @Test
  @DisplayName(
      "RT-5: a message that was returned because its node was removed is not handled later")
  void returnedMessagesAreNotHandledLater() {
    connect(TestNode.SHORT_ECHO_TTL);
    sendToStuck(10);

    here.links.removed(there.uid());
    List<FailureCause> back = reasons(9);
    released.countDown();

    assertThat(back).containsOnly(new Unknown());
    far.client().send(far.actor("stuck"), 10);
    numbers.expectMessage(0); // this message had already begun
    numbers.expectMessage(10);
  }

  @Test
  @DisplayName("SA-13: an Unbind that lists ended nodes returns the messages in transit to them")
  void anUnbindReturnsMessagesToEndedNodes() {
    connect();
    sendToStuck(3);

    near.agent.tell(
        new Unbind(
            NodeProc.EPOCH, far.id.world(), Set.of(there.uid()), Set.of(), Optional.empty()));

    assertThat(reasons(2)).containsOnly(new Unknown());
    client.send(port, 5);
    near.expectAsks(far);
  }

  @Test
  @DisplayName("the link to a lost proc is discarded, and its actor stops")
  void theLinkToALostProcIsDiscarded() {
    connect(TestNode.SHORT_ECHO_TTL);
    sendToStuck(3);
    ActorRef<Object> link = linkSender();
    ProcLost why = new ProcLost(far.id, "was killed");

    here.links.procLost(new NodeLost(there.address(), there.uid(), why, true));

    assertThat(reasons(2)).isSubsetOf(Unknown.after(why), why); // certain if the echo had expired
    near.returned.expectTerminated(link);
    assertThat(here.report().links()).isEmpty();
    here.awaitRest();
  }

  @Test
  @DisplayName("a link whose actor has failed is replaced")
  void aFailedLinkIsReplaced() {
    connect();
    ActorRef<Object> link = linkSender();
    Router router = Router.get(here.kit.system());
    PortId missing = far.actor("missing").inbox();
    var envelope = MessageEnvelope.of(Router.CLIENT, missing, router.serialize(1));
    Outgoing.Listener defective =
        returned -> {
          throw new IllegalStateException("told to");
        };

    here.links
        .to(there.address())
        .post(List.of(new Outgoing(envelope, new Target(missing, 1), defective)));
    near.returned.expectTerminated(link);

    Waiting.get(client.deliver(port, 2));
    numbers.expectMessage(2);
  }

  private ActorRef<Object> linkSender() {
    return Adapter.toTyped(
        Waiting.get(
            Adapter.toClassic(here.kit.system())
                .actorSelection("/system/mesh-links-*")
                .resolveOne(Waiting.LIMIT)));
  }

  @Test
  @DisplayName("the link to a lost proc is discarded although its last acks are never confirmed")
  void unconfirmedAcksKeepNoLink() {
    start(TestNode.SHORT_ECHO_TTL);
    far.hears(near);
    CountDownLatch entered = new CountDownLatch(1);
    near.spawn("stuck", Integer.class, stuck(entered));
    ProcClient sender = far.client();
    sender.send(near.actor("stuck"), 0);
    sender.send(near.actor("stuck"), 1);
    Waiting.await(entered);
    there.awaitInMailboxes(here, 1);
    there.close();

    ProcLost why = new ProcLost(far.id, "was lost with its host");
    here.links.procLost(new NodeLost(there.address(), there.uid(), why, false));

    Waiting.untilAsserted(() -> assertThat(here.report().links()).isEmpty());
  }

  @Test
  @Tag("faults")
  @DisplayName("RT-3: messages reach the node that has replaced an ended one")
  void messagesReachAReplacedNode() {
    connect(TestNode.LATE_QUARANTINE);
    long former = there.uid();
    startAnother();
    assertThat(there.uid()).isNotEqualTo(former);

    near.hears(far);
    for (int i = 0; i < 100; i++) {
      client.send(port, i);
    }

    for (int i = 0; i < 100; i++) {
      numbers.expectMessage(i);
    }
    near.returned.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("RT-3: messages in transit are returned when the proc has moved to another node")
  void messagesInTransitAreReturnedWhenTheProcHasMoved() {
    connect();
    sendToStuck(5);
    UpdateAddress former = far.address();

    near.agent.tell(
        new UpdateAddress(
            NodeProc.EPOCH, far.id, new Incarnation(2, there.uid() + 1), former.address()));

    assertThat(reasons(4)).containsOnly(new Unknown());
  }

  @Test
  @Tag("faults")
  @DisplayName(
      "RT-5: a link detects that its node was replaced, and the proc requests the new address")
  void aLinkDetectsAReplacedNode() {
    connect(TestNode.LATE_QUARANTINE);
    startAnother();

    client.send(port, 1); // sent to the node that has ended
    assertThat(near.returned.receiveMessage().cause()).isEqualTo(new Unknown());
    client.send(port, 2);
    // The closed link refuses it, or the new node does if it has answered the link's probe by now.
    assertThat(near.returned.receiveMessage().cause())
        .isInstanceOfAny(NodeRemoved.class, StaleIncarnation.class);
    client.send(port, 3);
    near.expectAsks(far);
    near.hears(far);

    numbers.expectMessage(3);
    near.returned.expectNoMessage(Duration.ZERO);
  }

  /** Sends messages to a blocked actor: the first one is being handled, the others wait. */
  private void sendToStuck(int count) {
    CountDownLatch entered = new CountDownLatch(1);
    far.spawn("stuck", Integer.class, stuck(entered));
    for (int i = 0; i < count; i++) {
      client.send(far.actor("stuck"), i);
    }
    Waiting.await(entered);
    here.awaitInMailboxes(there, count - 1);
  }

  private Behavior<Integer> stuck(CountDownLatch entered) {
    return Behaviors.receiveMessage(number -> {
      entered.countDown();
      Waiting.await(released);
      numbers.getRef().tell(number);
      return Behaviors.same();
    });
  }

  private List<FailureCause> reasons(int count) {
    List<FailureCause> reasons = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      reasons.add(near.returned.receiveMessage().cause());
    }
    return reasons;
  }

  /** Ends the node and starts another one at its address, with the next incarnation of the proc. */
  private void startAnother() {
    int at = there.port();
    there.close();
    there = new TestNode(at);
    far = there.proc("train[1]", 2);
    numbers = there.probe(Integer.class);
    port = far.client().open(Integer.class, numbers.getRef());
  }
}
