package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.NoSuchName;
import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.proc.TestCaster.Answers;
import io.rankmesh.internal.proc.addressing.ProcMessaging;
import io.rankmesh.protocol.proc.ProcMessage.HandOver;
import io.rankmesh.protocol.proc.ProcMessage.Snapshot;
import io.rankmesh.protocol.proc.ResourceMessage.StopAll;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The planned stop of a proc, as a sender on another node sees it. */
class HandoverTest {
  private static final Duration LONG = Duration.ofHours(1);

  /** Settings with which a node that exits never gives up on the others. */
  private static final String PATIENT = "mesh.link.advanced.probe-after = 1m";

  private static final AtomicInteger WORLDS = new AtomicInteger();
  private static TestNode here;
  private static TestNode shared;

  private final WorldId world = new WorldId("handover-" + WORLDS.incrementAndGet());
  private final PortId inbox = world.proc(0).actor("worker", 0).inbox();
  private final CountDownLatch released = new CountDownLatch(1);
  private TestProbe<Object> heard;
  private NodeProc sender;
  private ProcClient client;
  private TestCaster caster;
  private NodeProc proc;

  record Question(ActorRef<Object> replyTo) implements MeshSerializable {}

  /** A reply that runs a task while it is serialized. */
  record Observed(String text) implements MeshSerializable {
    static volatile Runnable onRead = () -> {};

    @Override
    public String text() {
      onRead.run();
      return text;
    }
  }

  @BeforeAll
  static void startNodes() {
    here = new TestNode();
    shared = new TestNode();
  }

  @AfterAll
  static void stopNodes() {
    here.close();
    shared.close();
  }

  @BeforeEach
  void startSender() {
    heard = here.probe(Object.class);
    sender = here.proc(world.proc(1).toString());
    client = sender.client();
    caster = new TestCaster(here, sender.returned.getRef()::tell);
  }

  @Test
  @DisplayName("PA-27: an actor finishes its mailbox, and later messages are returned at once")
  void finishesTheMailbox() {
    startBusyActor(shared.proc(world.proc(0).toString()));

    handOver(LONG);
    send(3);

    expectReturned(3, 4);
    released.countDown();
    assertThat(heard.receiveSeveralMessages(2)).containsExactly(1, 2);
    awaitExit();
    send(5);
    expectReturned(5, 6);
  }

  @Test
  void theMemberOfAServiceReturnsTheRestOfALongMailbox() {
    proc =
        new NodeProc(shared, ServiceSpec.of(world.name(), "part=2", Object.class, spawn -> busy()));
    proc.join();
    sender.hears(proc);
    PortId member = proc.actor(world.name()).inbox();
    Waiting.until("the inbox", () -> shared.links.ports().local(proc.id).find(member).isPresent());
    client.send(member, 0);
    heard.expectMessage(0);
    client.send(member, 1);
    here.awaitInMailboxes(shared, 1);
    handOver(LONG);

    proc.agent.<Object>unsafeUpcast().tell(new ProcAgentCommand.MailboxTimeout());
    proc.settle();
    released.countDown();

    expectReturned(1);
    awaitExit();
  }

  @Test
  @DisplayName("PA-27: the messages to an actor that hangs are certainly undelivered")
  void returnsWhatHasNotBegunInTime() {
    startBusyActor(shared.proc(world.proc(0).toString()));

    requestHandOver(Duration.ZERO);

    expectReturned(1, 2);
    awaitExit();
  }

  @Test
  @DisplayName(
      "PA-27: a message from the same node that is routed after the exit names the restart")
  void returnsALocalMessageThatIsRoutedLate() {
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    sender.agent.tell(new Snapshot(here.callback(snapshot -> resumed.join())));
    try {
      client.send(inbox, 1); // waits for an address, and the next one waits behind it
      proc = here.proc(world.proc(0).toString());
      client.send(inbox, 2);
      requestHandOver(Duration.ZERO);
      Waiting.until("the exit", () -> here.links.ports().local(proc.id) == null);
    } finally {
      resumed.complete(null);
    }

    sender.hears(proc);

    expectReturned(1, 2);
  }

  @Test
  @DisplayName("PA-27: a planned stop waits for messages whose address is not known yet")
  void sendsWhatWaitsForAnAddress() {
    sender.spawn(
        "listener", Object.class, Behaviors.monitor(Object.class, heard.ref(), Behaviors.ignore()));
    proc = shared.proc(world.proc(0).toString());
    proc.client().send(sender.actor("listener").inbox(), "last");
    proc.expectAsks(sender);

    handOver(LONG);
    assertThat(proc.exitCodes).isEmpty();
    proc.agent.tell(sender.address());

    heard.expectMessage("last");
    awaitExit();
  }

  @Test
  @DisplayName("PA-27: another stop ends the wait for replies")
  void anotherStopDoesNotWait() {
    startBusyActor(shared.proc(world.proc(0).toString()));
    released.countDown();
    ask();
    handOver(LONG);

    proc.agent.tell(new StopAll("its world is stopped"));

    awaitExit();
  }

  @Test
  @DisplayName("PA-27: a proc exits after its replies, and its senders know each outcome")
  void exitsAfterItsReplies() {
    try (TestNode own = new TestNode(PATIENT)) {
      startBusyActor(own.soleProc(world.proc(0).toString()));
      released.countDown();
      Answers replies = ask();
      Question question = (Question) heard.receiveSeveralMessages(3).get(2);
      handOver(LONG);
      send(3);
      expectReturned(3, 4);
      assertThat(proc.exitCodes).isEmpty();

      question.replyTo().tell("late");

      assertThat(replies.next(1)).containsOnly(Map.entry(0, "late"));
      awaitExit();
    }
    caster.cast(group(), 5);
    expectReturned(5);
  }

  @Test
  @DisplayName("PA-27: a planned stop waits for a reply that another thread is serializing")
  void owesAReplyUntilItIsSent() {
    startBusyActor(shared.proc(world.proc(0).toString()));
    released.countDown();
    Answers replies = ask();
    Question question = (Question) heard.receiveSeveralMessages(3).get(2);
    ProcMessaging messaging = (ProcMessaging) shared.links.ports().local(proc.id);
    CompletableFuture<Boolean> wasOwed = new CompletableFuture<>();
    Observed.onRead = () -> wasOwed.complete(messaging.owesReply(inbox.owner()));

    question.replyTo().tell(new Observed("large"));

    assertThat(wasOwed).isCompletedWithValue(true);
    assertThat(messaging.owesReply(inbox.owner())).isFalse();
    assertThat(replies.next(1)).containsOnly(Map.entry(0, new Observed("large")));
  }

  @Test
  @DisplayName("AM-9: an actor on another node skips an ask that has expired at its sender")
  void anExpiredAskIsNotOwedAReply() {
    startBusyActor(shared.proc(world.proc(0).toString()));
    released.countDown();
    caster.waited = TestCaster.TIMEOUT;
    ask();

    requestHandOver(LONG);

    awaitExit();
    assertThat(heard.receiveSeveralMessages(2)).containsExactly(1, 2);
    heard.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("the next incarnation names the planned restart until it has spawned the actor")
  void returnsMessagesBeforeTheSpawn() {
    proc = new NodeProc(shared, world.proc(0).toString(), ProcMode.JOINING, 1, false, true);
    proc.join();
    sender.hears(proc);

    send(1);
    expectReturned(1, 2);

    proc.spawn("worker", Object.class, Behaviors.receiveMessage(last -> Behaviors.stopped()));
    sender.hears(proc);
    Waiting.get(client.deliver(inbox, 3));
    Waiting.untilAsserted(
        () -> assertThat(whyMissing(shared, 1)).isEqualTo(new NoSuchName(inbox.owner())));
  }

  @Test
  @DisplayName("an actor that nobody spawns after a planned restart is missing after the timeout")
  void stopsAwaitingTheSpawn() {
    try (TestNode hasty = new TestNode(TestNode.SHORT_TIMEOUT)) {
      proc = new NodeProc(hasty, world.proc(0).toString(), ProcMode.JOINING, 2, false, true);
      proc.settle();
      assertThat(whyMissing(hasty, 2)).isInstanceOf(ProcLost.class);

      proc.join();

      Waiting.untilAsserted(
          () -> assertThat(whyMissing(hasty, 2)).isEqualTo(new NoSuchName(inbox.owner())));
    }
  }

  private FailureCause whyMissing(TestNode node, long incarnation) {
    return node.links.ports().find(new Target(inbox, incarnation)).whyClosed().orElse(null);
  }

  /** Starts an actor that is busy until it is released, with two messages in its mailbox. */
  private void startBusyActor(NodeProc on) {
    proc = on;
    sender.hears(proc);
    proc.spawn("worker", Object.class, busy());
    client.send(inbox, 0);
    heard.expectMessage(0);
    send(1);
    here.awaitInMailboxes(proc.node, 2);
  }

  private Behavior<Object> busy() {
    return Behaviors.receiveMessage(message -> {
      heard.getRef().tell(message);
      Waiting.await(released);
      return Behaviors.same();
    });
  }

  /** Sends a number by name, and casts the next one. */
  private void send(int number) {
    client.send(inbox, number);
    caster.cast(group(), number + 1);
    sender.hears(proc); // a returned message may have removed the route
  }

  private Answers ask() {
    Answers replies = caster.ask(group(), Question::new);
    here.awaitOutcomes();
    return replies;
  }

  private Receivers group() {
    return TestCaster.workers(world, Optional.empty(), Map.of(0, 1L), rank -> proc.node);
  }

  /** Waits until the handover has begun. The proc must be unable to exit, or it may never reply. */
  private void handOver(Duration gracePeriod) {
    requestHandOver(gracePeriod);
    proc.settle();
  }

  private void requestHandOver(Duration gracePeriod) {
    proc.agent.tell(new HandOver("a test", gracePeriod, LONG));
  }

  private void expectReturned(Object... messages) {
    List<Undeliverable> returned = sender.returned.receiveSeveralMessages(messages.length);
    List<FailureCause> reasons = returned.stream().map(Undeliverable::cause).toList();
    assertThat(returned.stream().<Object>map(Undeliverable::message))
        .containsExactlyInAnyOrder(messages);
    assertThat(reasons).allMatch(why -> why instanceof ProcLost lost && lost.isPlanned());
  }

  private void awaitExit() {
    Waiting.until("the exit", () -> !proc.exitCodes.isEmpty());
  }
}
