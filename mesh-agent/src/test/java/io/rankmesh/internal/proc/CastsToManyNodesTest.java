package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.actor.UndeliverableException;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.proc.TestCaster.Answers;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.Selection;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Casts to five nodes with one rank each. */
class CastsToManyNodesTest {
  private static final int NODES = 5;
  private static final Shape SHAPE = Shape.parse("gpu=" + NODES);

  private static final AtomicInteger WORLDS = new AtomicInteger();
  private static final List<TestNode> STARTED = new ArrayList<>();
  private static final List<Long> TEMPORARY = new ArrayList<>(); // UIDs of the nodes of one test
  private static TestNode here;
  private static List<TestNode> lasting;

  private final WorldId world = new WorldId("train-" + WORLDS.incrementAndGet());
  private final List<TestNode> nodes = new ArrayList<>();
  private final List<TestProbe<Object>> heard = new ArrayList<>();
  private final Map<Integer, CountDownLatch> held = new ConcurrentHashMap<>();
  private TestProbe<Undeliverable> returned;
  private TestCaster caster;

  record Ask(ActorRef<String> replyTo) implements MeshSerializable {}

  @BeforeAll
  static void startNodes() {
    here = start();
    lasting = Stream.generate(CastsToManyNodesTest::start).limit(NODES).toList();
  }

  @AfterAll
  static void stopNodes() {
    STARTED.forEach(TestNode::close);
  }

  @BeforeEach
  void startWorld() {
    returned = here.probe(Undeliverable.class);
    caster = new TestCaster(here, returned.getRef()::tell);
  }

  /** Closes the links to crashed nodes, so that their messages do not block the next test. */
  @AfterEach
  void removeTemporaryNodes() {
    for (long uid : TEMPORARY) {
      here.links.ended(uid);
      lasting.forEach(node -> node.links.ended(uid));
    }
    TEMPORARY.clear();
  }

  /** Starts a node for the current test. */
  private static TestNode node(String... settings) {
    TestNode node = start(settings);
    TEMPORARY.add(node.uid());
    return node;
  }

  private static TestNode start(String... settings) {
    TestNode node = new TestNode(settings);
    STARTED.add(node);
    return node;
  }

  /** Starts a rank on each node. The given nodes replace the shared ones for their ranks. */
  private void startRanks(Map<Integer, TestNode> own) {
    for (int rank = 0; rank < NODES; rank++) {
      nodes.add(own.getOrDefault(rank, lasting.get(rank)));
      TestProbe<Object> probe = here.probe(Object.class);
      heard.add(probe);
      String value = "<" + rank + ">";
      int self = rank;
      nodes
          .get(rank)
          .proc(world.proc(rank).toString())
          .spawn(
              "worker",
              Object.class,
              Behaviors.receiveMessage(message -> {
                probe.getRef().tell(message);
                if (message instanceof Ask ask) {
                  Waiting.await(held.getOrDefault(self, new CountDownLatch(0)));
                  ask.replyTo().tell(value);
                }
                return Behaviors.same();
              }));
    }
    caster.cast(all(), -1);
    heard.forEach(probe -> probe.expectMessage(-1));
    here.awaitOutcomes();
    nodes.forEach(TestNode::awaitOutcomes);
  }

  @Test
  @DisplayName("AM-3: each member receives each cast once and in order")
  void eachMemberReceivesEachCastInOrder() {
    startRanks(Map.of());
    List<List<Integer>> expected = new ArrayList<>();
    IntStream.range(0, NODES).forEach(rank -> expected.add(new ArrayList<>()));
    List<Slice> slices =
        List.of(
            Slice.all(SHAPE),
            Slice.ofRank(SHAPE, 3),
            Slice.all(SHAPE).select("gpu", Selection.list(4, 2)),
            Slice.all(SHAPE).select("gpu", Selection.range(0, 2)));
    for (int i = 0; i < 1000; i++) {
      Slice slice = slices.get(i % slices.size());
      caster.cast(of(slice), i);
      int number = i;
      slice.baseRanks().forEach(rank -> expected.get(rank).add(number));
    }

    for (int rank = 0; rank < NODES; rank++) {
      for (int number : expected.get(rank)) {
        heard.get(rank).expectMessage(number);
      }
    }
    returned.expectNoMessage(Duration.ZERO);
    here.awaitRest();
  }

  @Test
  @DisplayName("AM-3, RT-5: the loss of a node keeps no other member from receiving each cast once")
  void aLostNodeAffectsNoOthers() {
    startRanks(Map.of(0, node(TestNode.CRASHES)));
    for (int i = 0; i < 100; i++) {
      caster.cast(all(), i);
    }
    long lost = nodes.get(0).uid();
    nodes.get(0).close();
    for (int i = 100; i < 200; i++) {
      caster.cast(all(), i);
    }
    here.links.ended(lost);
    for (int i = 200; i < 300; i++) {
      caster.cast(all(), i);
    }

    for (int rank = 1; rank < NODES; rank++) {
      for (int i = 0; i < 300; i++) {
        heard.get(rank).expectMessage(i);
      }
    }
    for (int i = 100; i < 300; i++) {
      assertThat(returned.receiveMessage().destination()).isEqualTo(inbox(0));
    }
    caster.cast(all(), 300);
    heard.subList(1, NODES).forEach(probe -> probe.expectMessage(300));
  }

  @Test
  @DisplayName("AM-3: large and small casts keep their order, and are awaited")
  void largeCastsKeepTheirOrder() {
    startRanks(Map.of());
    String large = "x".repeat(2_000_000);

    caster.cast(all(), 1);
    caster.cast(all(), large);
    Waiting.get(caster.deliver(all(), 2));

    heard.forEach(
        probe -> assertThat(probe.receiveSeveralMessages(3)).containsExactly(1, large, 2));
  }

  @Test
  @DisplayName("a delivery fails for a lost node only, after the others have begun")
  void aDeliveryFailsForALostNodeOnly() {
    startRanks(Map.of(0, node(TestNode.CRASHES)));
    long lost = nodes.get(0).uid();
    nodes.get(0).close();
    here.links.ended(lost);
    CountDownLatch busy = new CountDownLatch(1);
    held.put(3, busy);
    caster.cast(of(Slice.ofRank(SHAPE, 3)), new Ask(here.probe(String.class).getRef()));

    CompletableFuture<Done> outcome = caster.deliver(all(), 1);

    List.of(1, 2, 4).forEach(rank -> heard.get(rank).expectMessage(1));
    assertThat(outcome).isNotDone();
    busy.countDown();
    assertThat(returnedFor(outcome)).containsExactly(inbox(0));
  }

  @Test
  @DisplayName(
      "RT-9: a cast counts once towards the sender's memory, however many nodes it goes to")
  void aCastCountsOnceForAllNodes() {
    startRanks(Map.of());
    TestNode sender = node("mesh.link.advanced.queue-bytes = 1 MiB", TestNode.CRASHES);
    TestCaster limited = new TestCaster(sender, returned.getRef()::tell);
    CountDownLatch busy = new CountDownLatch(1);
    IntStream.range(0, NODES).forEach(rank -> held.put(rank, busy));
    limited.cast(all(), new Ask(sender.kit.system().ignoreRef()));

    for (int i = 0; i < 50; i++) {
      limited.cast(all(), "x".repeat(10_000));
    }
    limited.cast(all(), "x".repeat(500_000));
    CompletableFuture<Done> last = limited.deliver(all(), "x".repeat(2_000_000));
    Waiting.get(sender.links.report()); // each link has queued or returned its messages
    busy.countDown();

    Waiting.get(last);
    returned.expectNoMessage(Duration.ZERO);
  }

  private static List<PortId> returnedFor(CompletableFuture<Done> outcome) {
    Throwable failure = Waiting.get(outcome.handle((done, thrown) -> thrown));
    assertThat(failure).isInstanceOf(UndeliverableException.class);
    return ((UndeliverableException) failure)
        .returned().stream().map(Undeliverable::destination).toList();
  }

  private PortId inbox(int rank) {
    return world.proc(rank).actor("worker", 0).inbox();
  }

  @Test
  @DisplayName("a slow member does not delay the answers of the others")
  void aSlowMemberDelaysNoOthers() {
    startRanks(Map.of());
    CountDownLatch slow = new CountDownLatch(1);
    held.put(2, slow);

    Answers replies = caster.<String>ask(all(), Ask::new);

    assertThat(replies.next(4)).containsOnlyKeys(0, 1, 3, 4);
    slow.countDown();
    assertThat(replies.next(1)).containsOnly(Map.entry(2, "<2>"));
  }

  private Receivers all() {
    return of(Slice.all(SHAPE));
  }

  private Receivers of(Slice slice) {
    return TestCaster.workers(
        world, Optional.of(slice), TestCaster.firstStarts(slice.baseRanks()), nodes::get);
  }
}
