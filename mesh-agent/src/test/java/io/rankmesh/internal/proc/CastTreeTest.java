package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.Reducers;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.actor.UndeliverableException;
import io.rankmesh.actor.UndeliverableReason.NodeRemoved;
import io.rankmesh.actor.UndeliverableReason.ProcLost;
import io.rankmesh.actor.UndeliverableReason.Unknown;
import io.rankmesh.admin.LinkStats;
import io.rankmesh.internal.cast.Caster;
import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.internal.cast.Casts;
import io.rankmesh.internal.cast.CastsAtRest;
import io.rankmesh.internal.cast.ReplyRefs;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.protocol.cast.Branch;
import io.rankmesh.protocol.cast.CastAsk;
import io.rankmesh.protocol.cast.CastReply;
import io.rankmesh.protocol.cast.NodeLost;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.wire.PayloadCodec;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Run;
import io.rankmesh.topology.Selection;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.ValueOverlay;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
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

/** Casts that nodes forward: node 0 to nodes 2 and 3, node 1 to node 4. Each node has one rank. */
class CastTreeTest {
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
  private Caster caster;

  record Ask(ActorRef<String> replyTo) implements MeshSerializable {}

  record Bulky(byte[] data, ActorRef<String> replyTo) implements MeshSerializable {}

  @BeforeAll
  static void startNodes() {
    here = start();
    lasting = Stream.generate(CastTreeTest::start).limit(NODES).toList();
  }

  @AfterAll
  static void stopNodes() {
    STARTED.forEach(TestNode::close);
  }

  @BeforeEach
  void startWorld() {
    returned = here.probe(Undeliverable.class);
    caster = Casts.get(here.kit.system()).caster(returned.getRef()::tell);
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
              Behaviors.receiveMessage(
                  message -> {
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
  @DisplayName("AM-3: each member receives each forwarded cast once and in order")
  void eachMemberReceivesEachCastInOrder() {
    startRanks(Map.of());
    long direct = postedToLeaves();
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
    assertThat(postedToLeaves()).isEqualTo(direct);
    returned.expectNoMessage(Duration.ZERO);
    Waiting.until("rest", () -> CastsAtRest.isAtRest(nodes.get(0).kit.system()));
  }

  @Test
  @DisplayName("AM-3, RT-5: members behind a lost forwarding node receive each cast once")
  void membersBehindALostNodeReceiveEachCastOnce() {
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
  @DisplayName(
      "AM-3, RT-5: a cast is returned only for the lost node if that node forwards to no others")
  void aCastIsReturnedForALostLeafOnly() {
    startRanks(Map.of(2, node(TestNode.CRASHES)));
    long lost = nodes.get(2).uid();
    nodes.get(2).close();
    nodes.get(0).links.ended(lost);
    caster.cast(all(), 1);

    assertThat(returned.receiveMessage().destination()).isEqualTo(inbox(2));
    for (int rank : List.of(0, 1, 3, 4)) {
      heard.get(rank).expectMessage(1);
    }
  }

  @Test
  @DisplayName("RT-13: a relay that exits loses and reorders no cast, even if a member is busy")
  void aRelayHandsItsCastsBack() {
    TestNode relay = node();
    startRanks(Map.of(0, relay, 3, node()));
    CountDownLatch busy = new CountDownLatch(1);
    held.put(2, busy);
    caster.cast(of(Slice.ofRank(SHAPE, 2)), new Ask(here.probe(String.class).getRef()));
    heard.get(2).expectMessageClass(Ask.class);
    for (int i = 0; i < 50; i++) {
      caster.cast(all(), i);
    }
    heard.get(0).receiveSeveralMessages(50);
    heard.get(3).receiveSeveralMessages(50);
    Waiting.get(nodes.get(3).links.close(new NodeRemoved("leaf")));

    NodeRemoved exit = new NodeRemoved("relay");
    relay.links.close(exit);
    Slice others = Slice.all(SHAPE).select("gpu", Selection.range(0, 3));
    for (int i = 50; i < 100; i++) {
      caster.cast(of(others), i);
    }

    assertThat(returned.receiveSeveralMessages(50))
        .allMatch(back -> back.destination().equals(inbox(0)) && back.reason().isCertain());
    busy.countDown();
    IntStream.range(0, 100).forEach(heard.get(2)::expectMessage);
    Waiting.get(caster.deliver(of(Slice.ofRank(SHAPE, 2)), 100).outcome());
    returned.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("RT-5: a relay returns a cast for a lost node when the sender learns of the loss")
  void aRelayLearnsOfALoss() {
    startRanks(Map.of(2, node(TestNode.CRASHES)));
    TestNode lost = nodes.get(2);
    ProcLost killed = new ProcLost(world.proc(2), "was killed by signal 9");
    NodeLost notice = new NodeLost(lost.address(), lost.uid(), killed, true);
    lost.close();
    caster.cast(all(), 1);
    heard.get(0).expectMessage(1);

    Casts.get(here.kit.system()).nodeLost(notice, List.of(nodes.get(0).address()));

    assertThat(returned.receiveMessage().reason()).isIn(killed, Unknown.after(killed));
  }

  @Test
  @DisplayName("AM-3, AM-10: large and small forwarded casts keep their order, and are awaited")
  void largeCastsKeepTheirOrder() {
    startRanks(Map.of());
    String large = "x".repeat(2_000_000);

    caster.cast(all(), 1);
    caster.cast(all(), large);
    Waiting.get(caster.deliver(all(), 2).outcome());

    heard.forEach(
        probe -> assertThat(probe.receiveSeveralMessages(3)).containsExactly(1, large, 2));
  }

  @Test
  @DisplayName(
      "AM-10: a delivery fails for a lost forwarding node only, after the others have begun")
  void aDeliveryFailsForALostNodeOnly() {
    startRanks(Map.of(0, node(TestNode.CRASHES)));
    long lost = nodes.get(0).uid();
    nodes.get(0).close();
    here.links.ended(lost);
    CountDownLatch busy = new CountDownLatch(1);
    held.put(3, busy);
    caster.cast(of(Slice.ofRank(SHAPE, 3)), new Ask(here.probe(String.class).getRef()));

    CompletableFuture<Done> outcome = caster.deliver(all(), 1).outcome();

    List.of(1, 2, 4).forEach(rank -> heard.get(rank).expectMessage(1));
    assertThat(outcome).isNotDone();
    busy.countDown();
    assertThat(returnedFor(outcome)).containsExactly(inbox(0));
  }

  @Test
  @DisplayName("AM-10: a node that can't reach the sender reports a failure along the tree")
  void aFailureIsReportedAlongTheTree() {
    startRanks(Map.of(2, node()));
    Group two = of(Slice.ofRank(SHAPE, 2));
    Group nobody = new Group(world, "nobody", two.slice(), two.nodes(), two.tree());
    PortId missing = nobody.member(2).inbox();
    assertThat(returnedFor(caster.deliver(nobody, 1).outcome())).containsExactly(missing);

    nodes.get(2).links.ended(here.uid()); // its link to the sender now returns everything

    assertThat(returnedFor(caster.deliver(nobody, 2).outcome())).containsExactly(missing);
  }

  @Test
  @DisplayName("AM-3: a cast that overflows the link to a forwarding node overtakes no earlier one")
  void anOverflowingCastIsReturnedForTheWholeBranch() {
    startRanks(Map.of());
    TestNode sender = node("mesh.link.advanced.queue = 1", TestNode.CRASHES);
    Caster limited = Casts.get(sender.kit.system()).caster(back -> {});
    Slice two = Slice.ofRank(SHAPE, 2);
    List<Branch> leaf = List.of(branch(two, 2));
    Branch silent = new Branch("akka://mesh@127.0.0.1:1", ValueOverlay.empty(), leaf);
    Group behindSilent = new Group(world, "worker", Optional.of(two), leaf, List.of(silent));

    limited.cast(behindSilent, 1);

    assertThat(returnedFor(limited.deliver(behindSilent, 2).outcome())).containsExactly(inbox(2));
    heard.get(2).expectNoMessage(Duration.ZERO);
  }

  private static List<PortId> returnedFor(CompletableFuture<Done> outcome) {
    Throwable failure = Waiting.get(outcome.handle((done, thrown) -> thrown));
    assertThat(failure).isInstanceOf(UndeliverableException.class);
    return ((UndeliverableException) failure)
        .returned().stream().map(Undeliverable::destination).toList();
  }

  /** Returns the number of messages that were sent to the leaves directly, also by other tests. */
  private long postedToLeaves() {
    return nodes.subList(2, NODES).stream()
        .flatMap(leaf -> here.statsOf(leaf).stream())
        .mapToLong(LinkStats::posted)
        .sum();
  }

  private PortId inbox(int rank) {
    return world.proc(rank).actor("worker", 0).inbox();
  }

  @Test
  @DisplayName("AM-4: answers are combined in rank order on the way up the tree")
  void answersAreCombinedOnTheWayUp() {
    startRanks(Map.of());

    Waiting.until(
        "the answers of the nodes 2 and 3 as one",
        () -> {
          Map<Integer, String> pieces = awaitPieces(ask(), 0, 1, 2, 3, 4);
          assertThat(String.join("", pieces.values())).isEqualTo("<0><1><2><3><4>");
          return "<2><3>".equals(pieces.get(2));
        });
    nodes.forEach(node -> Waiting.until("rest", () -> CastsAtRest.isAtRest(node.kit.system())));
  }

  @Test
  @DisplayName("AM-4: a slow member does not delay the answers of the others")
  void aSlowMemberDelaysNoOthers() {
    startRanks(Map.of());
    CountDownLatch slow = new CountDownLatch(1);
    held.put(2, slow);

    TestProbe<CastReply> replies = ask();

    awaitPieces(replies, 0, 1, 3, 4);
    slow.countDown();
    assertThat(awaitPieces(replies, 2)).containsOnly(Map.entry(2, "<2>"));
  }

  @Test
  @DisplayName("AM-4: members behind a lost node answer the caller directly")
  void membersBehindALostNodeAnswerDirectly() {
    // A node waits for one lease before it answers directly.
    startRanks(
        Map.of(
            0,
            node(TestNode.CRASHES),
            2,
            node(TestNode.SHORT_LEASE),
            3,
            node(TestNode.SHORT_LEASE)));
    CountDownLatch afterTheLoss = new CountDownLatch(1);
    held.put(2, afterTheLoss);
    held.put(3, afterTheLoss);

    TestProbe<CastReply> replies = ask();
    heard.forEach(probe -> probe.expectMessageClass(Ask.class));
    nodes.get(0).close();
    afterTheLoss.countDown();

    assertThat(awaitPieces(replies, 1, 2, 3, 4)).contains(Map.entry(2, "<2>"), Map.entry(3, "<3>"));
  }

  @Test
  @DisplayName("AM-22: a relay reports the progress of a request for the members behind it")
  void aRelayReportsProgress() {
    startRanks(Map.of(1, node(TestNode.SLOW_LINKS)));
    TestProbe<CastReply> replies = here.probe(CastReply.class);
    ActorRef<String> unused = here.probe(String.class).getRef();
    CastReply ofRelay = new CastReply.Progress(RankSet.range(4, 5)); // the caller's includes rank 1
    AtomicInteger size = new AtomicInteger();

    Waiting.until(
        "more notices than deserializing the request can cause",
        () -> {
          Bulky request = new Bulky(new byte[size.addAndGet(TestNode.SLOW_BYTES)], unused);
          caster.ask(all(), request, impatient(replies));
          heard.get(4).expectMessageClass(Bulky.class);
          return Collections.frequency(drain(replies), ofRelay) > 2;
        });
  }

  private static List<CastReply> drain(TestProbe<CastReply> replies) {
    CastReply end = new CastReply.Progress(RankSet.none());
    replies.getRef().tell(end);
    return Stream.generate(replies::receiveMessage).takeWhile(reply -> reply != end).toList();
  }

  private CastAsk impatient(TestProbe<CastReply> replies) {
    return new CastAsk(
        ReplyRefs.get(here.kit.system()).newName(),
        Target.lane(world, "worker"),
        1,
        Duration.ofNanos(1),
        Duration.ofNanos(1),
        Optional.empty(),
        replies.getRef(),
        Optional.empty(),
        Optional.empty());
  }

  private TestProbe<CastReply> ask() {
    TestProbe<CastReply> replies = here.probe(CastReply.class);
    TestProbe<String> unused = here.probe(String.class);
    Payload concat = new PayloadCodec(here.kit.system()).encode(Reducers.concat());
    caster.ask(
        all(),
        new Ask(unused.getRef()),
        new CastAsk(
            ReplyRefs.get(here.kit.system()).newName(),
            Target.lane(world, "worker"),
            0,
            Waiting.LIMIT,
            Waiting.LIMIT,
            Optional.of(concat),
            replies.getRef(),
            Optional.empty(),
            Optional.empty()));
    return replies;
  }

  /**
   * Returns the combined answers by their first rank, once the answers of all given ranks have
   * arrived.
   */
  private static Map<Integer, String> awaitPieces(TestProbe<CastReply> replies, int... ranks) {
    PayloadCodec codec = new PayloadCodec(here.kit.system());
    Map<Integer, String> pieces = new TreeMap<>();
    BitSet missing = new BitSet();
    IntStream.of(ranks).forEach(missing::set);
    while (!missing.isEmpty()) {
      if (replies.receiveMessage() instanceof CastReply.Replies answers) {
        for (CastReply.Piece piece : answers.pieces()) {
          missing.clear(piece.start(), piece.end());
          pieces.put(piece.start(), codec.decode(piece.value(), String.class));
        }
      }
    }
    return pieces;
  }

  private Group all() {
    return of(Slice.all(SHAPE));
  }

  private Group of(Slice slice) {
    List<Branch> there = slice.baseRanks().sorted().mapToObj(rank -> branch(slice, rank)).toList();
    List<Branch> tree =
        needed(
            branch(slice, 0, branch(slice, 2), branch(slice, 3)),
            branch(slice, 1, branch(slice, 4)));
    return new Group(world, "worker", Optional.of(slice), there, tree);
  }

  private Branch branch(Slice slice, int rank, Branch... below) {
    return new Branch(nodes.get(rank).address(), members(slice, rank), needed(below));
  }

  private static List<Branch> needed(Branch... branches) {
    return Stream.of(branches)
        .filter(branch -> !branch.members().isEmpty() || !branch.below().isEmpty())
        .toList();
  }

  private static ValueOverlay<Long> members(Slice slice, int rank) {
    return slice.contains(rank)
        ? new ValueOverlay<>(List.of(new Run<>(rank, rank + 1, 1L)))
        : ValueOverlay.empty();
  }
}
