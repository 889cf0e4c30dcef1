package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.NoSuchName;
import io.rankmesh.actor.UndeliverableReason.ProcLost;
import io.rankmesh.internal.cast.Caster;
import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.internal.cast.Casts;
import io.rankmesh.internal.cast.NodeMembers;
import io.rankmesh.internal.cast.ReplyRefs;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.protocol.cast.CastAsk;
import io.rankmesh.protocol.cast.Replies;
import io.rankmesh.protocol.proc.ProcMessage.HandOver;
import io.rankmesh.protocol.proc.ResourceMessage.StopAll;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ValueOverlay;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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
  private Caster caster;
  private NodeProc proc;

  record Question(ActorRef<String> replyTo) implements MeshSerializable {}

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
    caster = Casts.get(here.kit.system()).caster(sender.returned.getRef()::tell);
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
  @DisplayName("PA-27: the messages to an actor that hangs are certainly undelivered")
  void returnsWhatHasNotBegunInTime() {
    startBusyActor(shared.proc(world.proc(0).toString()));

    handOver(Duration.ZERO);

    expectReturned(1, 2);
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
      TestProbe<Replies> replies = ask();
      Question question = (Question) heard.receiveSeveralMessages(3).get(2);
      handOver(LONG);
      send(3);
      expectReturned(3, 4);
      assertThat(proc.exitCodes).isEmpty();

      question.replyTo().tell("late");

      assertThat(replies.expectMessageClass(Replies.class).replied()).containsExactly(0);
      awaitExit();
    }
    caster.cast(group(), 5);
    expectReturned(5);
  }

  @Test
  @DisplayName("the next start names the planned restart until it has spawned the actor")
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
        () -> assertThat(shared.links.missing(inbox, 1)).isEqualTo(new NoSuchName(inbox.owner())));
  }

  @Test
  @DisplayName("an actor that nobody spawns after a planned restart is missing after the timeout")
  void stopsAwaitingTheSpawn() {
    try (TestNode hasty = new TestNode(TestNode.SHORT_TIMEOUT)) {
      proc = new NodeProc(hasty, world.proc(0).toString(), ProcMode.JOINING, 2, false, true);
      proc.settle();
      assertThat(hasty.links.missing(inbox, 2)).isInstanceOf(ProcLost.class);

      proc.join();

      Waiting.untilAsserted(
          () -> assertThat(hasty.links.missing(inbox, 2)).isEqualTo(new NoSuchName(inbox.owner())));
    }
  }

  /** Starts an actor that is busy until it is released, with two messages in its mailbox. */
  private void startBusyActor(NodeProc on) {
    proc = on;
    sender.hears(proc);
    proc.spawn(
        "worker",
        Object.class,
        Behaviors.receiveMessage(
            message -> {
              heard.getRef().tell(message);
              Waiting.await(released);
              return Behaviors.same();
            }));
    client.send(inbox, 0);
    heard.expectMessage(0);
    send(1);
    here.awaitInMailboxes(proc.node, 2);
  }

  /** Sends a number by name, and casts the next one. */
  private void send(int number) {
    client.send(inbox, number);
    caster.cast(group(), number + 1);
    sender.hears(proc); // a returned message may have removed the route
  }

  private TestProbe<Replies> ask() {
    TestProbe<Replies> replies = here.probe(Replies.class);
    String id = ReplyRefs.get(here.kit.system()).newName();
    String lane = Target.lane(world, "worker");
    caster.ask(
        group(),
        new Question(here.probe(String.class).getRef()),
        size ->
            new CastAsk(
                id, lane, 0, Duration.ofMinutes(5), false, replies.getRef(), Optional.empty()));
    here.awaitOutcomes();
    return replies;
  }

  private Group group() {
    NodeMembers node = new NodeMembers(proc.node.address(), ValueOverlay.of(0, 1L));
    return new Group(world, "worker", Optional.empty(), List.of(node));
  }

  private void handOver(Duration gracePeriod) {
    proc.agent.tell(new HandOver("a test", gracePeriod));
    if (!gracePeriod.isZero()) {
      proc.settle();
    }
  }

  private void expectReturned(Object... messages) {
    List<Undeliverable> returned = sender.returned.receiveSeveralMessages(messages.length);
    List<UndeliverableReason> reasons = returned.stream().map(Undeliverable::reason).toList();
    assertThat(returned.stream().<Object>map(Undeliverable::message))
        .containsExactlyInAnyOrder(messages);
    assertThat(reasons).allMatch(why -> why instanceof ProcLost lost && lost.isPlanned());
  }

  private void awaitExit() {
    Waiting.until("the exit", () -> !proc.exitCodes.isEmpty());
  }
}
