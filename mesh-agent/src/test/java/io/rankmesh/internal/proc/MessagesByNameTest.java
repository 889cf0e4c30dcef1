package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.FailureCause.CannotDeserialize;
import io.rankmesh.actor.FailureCause.NoSuchName;
import io.rankmesh.actor.FailureCause.Overflow;
import io.rankmesh.actor.FailureCause.StaleIncarnation;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.internal.diagnostics.LinkStats;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.PortId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Messages by name between two healthy nodes. */
class MessagesByNameTest {
  private static final AtomicInteger WORLDS = new AtomicInteger();
  private static TestNode here;
  private static TestNode there;

  private NodeProc near;
  private NodeProc far;
  private ProcClient client;
  private TestProbe<Integer> numbers;

  /** A message class that the other node does not allow. */
  record Secret(String text) {}

  @BeforeAll
  static void startNodes() {
    here =
        new TestNode(
            "akka.actor.serialization-bindings.\"" + Secret.class.getName() + "\" = jackson-cbor",
            "mesh.link.advanced.queue = 5000");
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
    near.hears(far);
    client = near.client();
    numbers = there.probe(Integer.class);
  }

  @AfterEach
  void nothingIsLeft() {
    here.awaitOutcomes();
  }

  @Test
  @DisplayName("RT-5: messages to an actor's inbox are handled once and in order")
  void messagesToAnInboxAreHandledOnceInOrder() {
    far.spawn("taker", Integer.class, passOn());

    send(0, 4000, far.actor("taker").inbox());

    expectNumbers(0, 4000);
  }

  @Test
  @DisplayName("RT-5: messages to an opened port arrive once and in order")
  void messagesToAnOpenedPortArriveOnceInOrder() {
    PortId port = far.client().open(Integer.class, numbers.getRef());

    send(0, 4000, port);

    expectNumbers(0, 4000);
  }

  @Test
  @DisplayName("PA-22: a client receives an answer from another node at its own port")
  void aClientReceivesAnAnswerFromAnotherNode() {
    far.hears(near);
    ProcClient answering = far.client();
    PortId question =
        answering.open(
            String.class,
            there.kit.spawn(
                Behaviors.receiveMessage(port -> {
                  answering.send(PortId.parse(port), 42);
                  return Behaviors.same();
                })));
    TestProbe<Integer> answers = here.probe(Integer.class);

    client.send(question, client.open(Integer.class, answers.getRef()).toString());

    answers.expectMessage(42);
  }

  @Test
  @DisplayName(
      "RT-5: a message to a missing actor is returned with the actor's name; a later one arrives")
  void aMessageToAMissingActorIsReturned() {
    ActorId taker = far.actor("taker");
    client.send(taker, 1);
    assertThat(back().cause()).isEqualTo(new NoSuchName(taker));

    far.spawn("taker", Integer.class, passOn());
    client.send(taker, 2);

    numbers.expectMessage(2);
  }

  @Test
  @DisplayName("SA-21: a thread that outlives its proc affects no later proc on its node")
  void aThreadOfAnEndedProcReachesNobody() {
    here.kit.stop(near.agent);
    NodeProc next = here.proc(near.id.toString(), 2);
    TestProbe<Integer> taken = here.probe(Integer.class);
    ProcClient namesake = next.client();
    assertThat(namesake.id()).isEqualTo(client.id());
    PortId port = namesake.open(Integer.class, taken.getRef());

    client.send(port, 1);
    namesake.send(port, 2);
    namesake.send(next.actor("missing"), 3);

    taken.expectMessage(2);
    assertThat(next.returned.receiveMessage().destination())
        .isEqualTo(next.actor("missing").inbox());
  }

  @Test
  @DisplayName("RT-5: a message to a missing port is returned with the port's name")
  void aMessageToAMissingPortIsReturned() {
    far.spawn("taker", Integer.class, passOn());
    PortId port = far.actor("taker").port(7);

    client.send(port, 1);

    Undeliverable back = back();
    assertThat(back.cause()).isEqualTo(new NoSuchName(port));
    assertThat(back.sender()).isEqualTo(client.id());
    assertThat(back.destination()).isEqualTo(port);
  }

  @Test
  @DisplayName("RT-5: a message to a closed port is returned with the port's name")
  void aMessageToAClosedPortIsReturned() {
    ProcClient taker = far.client();
    PortId port = taker.open(Integer.class, numbers.getRef());
    client.send(port, 1);
    numbers.expectMessage(1);
    taker.close(port);

    client.send(port, 2);

    assertThat(back().cause()).isEqualTo(new NoSuchName(port));
  }

  @Test
  @DisplayName(
      "RT-5: a message to an ended proc is returned, and the next one requests the address again")
  void aMessageToAnEndedProcIsReturned() {
    PortId port = far.client().open(Integer.class, numbers.getRef());
    there.kit.stop(far.agent);
    client.send(port, 1);
    assertThat(back().cause()).isEqualTo(new NoSuchName(far.id));

    client.send(port, 2);

    near.expectAsks(far);
  }

  @Test
  @DisplayName(
      "SA-21: a message to an older incarnation of a proc is returned and does not reach the "
          + "new one")
  void aMessageToAnOlderIncarnationIsReturned() {
    there.kit.stop(far.agent);
    NodeProc next = there.proc(far.id.toString(), 2);
    PortId port = next.client().open(Integer.class, numbers.getRef());

    client.send(port, 1);
    assertThat(back().cause()).isEqualTo(new StaleIncarnation(next.incarnation));
    client.send(port, 2);
    near.expectAsks(next);
    near.hears(next);

    numbers.expectMessage(2);
  }

  @Test
  @DisplayName("RT-5: a message of another class is returned, and the reason names both classes")
  void aMessageOfAnotherClassIsReturned() {
    PortId port = far.client().open(Integer.class, numbers.getRef());

    client.send(port, "hello");
    client.send(port, 1);

    assertThat(back().cause())
        .isEqualTo(new CannotDeserialize("expected a java.lang.Integer, got a java.lang.String"));
    numbers.expectMessage(1);
  }

  @Test
  @DisplayName("SY-1: a message of a class that the receiving node does not allow is returned")
  void aMessageOfADisallowedClassIsReturned() {
    PortId port = far.client().open(Secret.class, there.probe(Secret.class).getRef());

    client.send(port, new Secret("hello"));

    assertThat(back().cause())
        .isInstanceOfSatisfying(
            CannotDeserialize.class,
            why -> assertThat(why.error()).contains("Secret", "listed as allowed"));
  }

  @Test
  @DisplayName("RT-5: many unreadable messages are all returned, each with a reason")
  void manyUnreadableMessagesAreReturned() {
    Behavior<Secret> nobody = Behaviors.ignore();
    far.spawn("a-taker-with-a-name-of-some-length", Secret.class, nobody);
    PortId port = far.actor("a-taker-with-a-name-of-some-length").inbox();

    for (int i = 0; i < 3000; i++) {
      client.send(port, new Secret("number " + i));
    }

    for (int i = 0; i < 3000; i++) {
      assertThat(back().cause()).isInstanceOf(CannotDeserialize.class);
    }
  }

  @Test
  @DisplayName("a message that exceeds a frame arrives, in order with small ones")
  void aLargeMessageArrives() {
    TestProbe<String> texts = there.probe(String.class);
    PortId port = far.client().open(String.class, texts.getRef());
    String large = "x".repeat(10_000_000);

    client.send(port, large);
    client.send(port, "small");

    texts.expectMessage(large);
    texts.expectMessage("small");
  }

  @Test
  @DisplayName(
      "RT-5: messages over the queue limit of a blocked actor are returned; other actors are "
          + "unaffected")
  void aBlockedActorAffectsNoOthers() {
    CountDownLatch released = new CountDownLatch(1);
    far.spawn("stuck", Integer.class, stuck(released));
    far.spawn("taker", Integer.class, passOn());

    send(0, 1, far.actor("stuck").inbox());
    here.awaitOutcomes();
    send(1, 5002, far.actor("stuck").inbox());
    Undeliverable overflow = back();
    send(0, 100, far.actor("taker").inbox());

    expectNumbers(0, 100);
    assertThat(overflow.cause())
        .isEqualTo(
            new Overflow(
                "5000 messages to the receiver are queued, the limit of mesh.link.advanced.queue;"
                    + " wait for the outcomes of earlier messages"));
    returned().expectNoMessage(Duration.ZERO);
    released.countDown();
  }

  @Test
  @DisplayName(
      "RT-5: messages that wait for an actor are returned with its name when the actor stops")
  void messagesToAStoppedActorAreReturned() {
    CountDownLatch released = new CountDownLatch(1);
    far.spawn("stopping", Integer.class, stopAt(2, released));
    ActorId stopping = far.actor("stopping");
    send(0, 10, stopping.inbox());
    here.awaitInMailboxes(there, 9);

    released.countDown();

    for (int i = 3; i < 10; i++) {
      Undeliverable back = back();
      assertThat(back.cause()).isEqualTo(new NoSuchName(stopping));
      assertThat(number(back)).isEqualTo(i);
    }
    expectNumbers(0, 3);
    numbers.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName(
      "RT-5: messages that wait for an actor on the sender's node are returned when the actor "
          + "stops")
  void messagesOnTheSameNodeAreReturned() {
    CountDownLatch released = new CountDownLatch(1);
    near.spawn("stopping", Integer.class, stopAt(2, released));
    ActorId stopping = near.actor("stopping");
    send(0, 10, stopping.inbox());

    released.countDown();

    for (int i = 3; i < 10; i++) {
      Undeliverable back = back();
      assertThat(back.cause()).isEqualTo(new NoSuchName(stopping));
      assertThat(number(back)).isEqualTo(i);
    }
    expectNumbers(0, 3);
    returned().expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName(
      "RT-5: a node counts posted, received and returned messages, with the reasons for returns")
  void aNodeCountsItsMessages() {
    PortId port = far.client().open(Integer.class, numbers.getRef());
    send(0, 1, port);
    expectNumbers(0, 1);
    LinkStats before = awaitQuiet();
    long arrivedBefore = arrived();

    send(0, 10, port);
    client.send(far.actor("nobody"), 1);
    back();
    client.send(port, "not a number");
    back();
    expectNumbers(0, 10);

    LinkStats after = awaitQuiet();
    assertThat(after.state()).isEqualTo(LinkStats.State.OPEN);
    assertThat(after.posted() - before.posted()).isEqualTo(12);
    assertThat(after.begun() - before.begun()).isEqualTo(10);
    assertThat(grown(before, after, "NoSuchName")).isEqualTo(1);
    assertThat(grown(before, after, "CannotDeserialize")).isEqualTo(1);
    assertThat(arrived() - arrivedBefore).isEqualTo(12);
  }

  private static LinkStats awaitQuiet() {
    here.awaitOutcomes();
    return here.statsOf(there).orElseThrow();
  }

  /** Returns the number of received messages that the other node has counted. */
  private static long arrived() {
    return there.statsOf(here).orElseThrow().received();
  }

  private static long grown(LinkStats before, LinkStats after, String reason) {
    Map<String, Long> none = before.returned();
    return after.returned().getOrDefault(reason, 0L) - none.getOrDefault(reason, 0L);
  }

  @Test
  @DisplayName("RT-5: the queue of a blocked actor on the sender's node is limited too")
  void theQueueOnTheSameNodeIsLimited() {
    CountDownLatch released = new CountDownLatch(1);
    near.spawn("stuck", Integer.class, stuck(released));

    try {
      send(0, 5002, near.actor("stuck").inbox());
      assertThat(back().cause()).isInstanceOf(Overflow.class);
    } finally {
      released.countDown();
    }
  }

  private void send(int from, int to, PortId port) {
    for (int i = from; i < to; i++) {
      client.send(port, i);
    }
  }

  private void expectNumbers(int from, int to) {
    List<Integer> seen = new ArrayList<>();
    for (int i = from; i < to; i++) {
      seen.add(numbers.receiveMessage());
    }
    assertThat(seen).isEqualTo(IntStream.range(from, to).boxed().toList());
  }

  private TestProbe<Undeliverable> returned() {
    return near.returned;
  }

  private Undeliverable back() {
    return near.returned.receiveMessage();
  }

  private int number(Undeliverable back) {
    return (Integer) back.message();
  }

  private Behavior<Integer> passOn() {
    return Behaviors.receiveMessage(number -> {
      numbers.getRef().tell(number);
      return Behaviors.same();
    });
  }

  private static Behavior<Integer> stuck(CountDownLatch released) {
    return Behaviors.receiveMessage(number -> {
      Waiting.await(released);
      return Behaviors.same();
    });
  }

  private Behavior<Integer> stopAt(int last, CountDownLatch released) {
    return Behaviors.receiveMessage(number -> {
      Waiting.await(released);
      numbers.getRef().tell(number);
      return number == last ? Behaviors.stopped() : Behaviors.same();
    });
  }
}
