package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.CannotDeserialize;
import io.rankmesh.actor.FailureCause.NoSuchName;
import io.rankmesh.actor.FailureCause.StaleIncarnation;
import io.rankmesh.actor.Ports;
import io.rankmesh.actor.UndeliverableException;
import io.rankmesh.internal.diagnostics.LinkStats;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.proc.CastWorld.Heard;
import io.rankmesh.testing.Defect;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.Selection;
import io.rankmesh.topology.Slice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Casts to members on two healthy nodes. */
class CastsTest {
  private static TestNode here;
  private static TestNode there;

  private CastWorld world;

  /** A message that cannot be serialized. */
  record Secret(String text) {}

  @BeforeAll
  static void startNodes() {
    here = new TestNode("mesh.link.advanced.queue = 100000");
    there = new TestNode();
  }

  @AfterAll
  static void stopNodes() {
    here.close();
    there.close();
  }

  @BeforeEach
  void startProcs() {
    world = new CastWorld(here, there);
  }

  @AfterEach
  void nothingIsLeft() {
    world.awaitRest();
    world.returned.expectNoMessage(Duration.ZERO);
  }

  @Test
  @DisplayName("AM-3: each member receives a cast once, with its rank in the slice")
  void aCastReachesEachMemberOnce() {
    List<TestProbe<Heard>> heard = world.listen(Integer.class);
    Slice slice = Slice.all(CastWorld.SHAPE).select("gpu", Selection.list(3, 0, 1));

    world.caster.cast(world.of(slice), 1);
    world.caster.cast(world.all(), 2);

    for (int rank = 0; rank < 4; rank++) {
      if (slice.contains(rank)) {
        Heard first = heard.get(rank).receiveMessage();
        assertThat(first.message()).isEqualTo(1);
        assertThat(first.cast().orElseThrow().slice()).isEqualTo(slice);
        assertThat(first.cast().orElseThrow().rank()).isEqualTo(slice.rankOf(rank));
        assertThat(first.cast().orElseThrow().point()).isEqualTo(slice.point(slice.rankOf(rank)));
      }
      Heard second = heard.get(rank).receiveMessage();
      assertThat(second.message()).isEqualTo(2);
      assertThat(second.cast().orElseThrow().rank()).isEqualTo(rank);
      heard.get(rank).expectNoMessage(Duration.ZERO);
    }
  }

  @Test
  @DisplayName(
      "AM-3: a handler can read the slice and rank of a cast only while it handles the cast")
  void theCurrentCastIsAvailableWhileItIsHandled() {
    CompletableFuture<Ports> ports = new CompletableFuture<>();
    TestProbe<Boolean> wasCast = here.probe(Boolean.class);
    world.spawn(
        1,
        Integer.class,
        own -> {
          ports.complete(own);
          return Behaviors.receiveMessage(number -> {
            wasCast.getRef().tell(own.currentCast().isPresent());
            return Behaviors.same();
          });
        });

    world.caster.cast(world.of(Slice.ofRank(CastWorld.SHAPE, 1)), 1);
    wasCast.expectMessage(true);
    world.procs.get(0).client().send(world.id.proc(1).actor(CastWorld.ACTOR, 0), 2);
    wasCast.expectMessage(false);
    world.caster.cast(world.of(1), 3);
    wasCast.expectMessage(false);
    assertThat(Waiting.get(ports).currentCast()).isEmpty();
  }

  @Test
  @DisplayName("AM-3: casts and messages of one thread reach each member once and in order")
  void castsAndMessagesReachEachMemberInOrder() {
    List<TestProbe<Heard>> heard = world.listen(Integer.class);
    ProcClient client = world.procs.get(0).client();
    List<Slice> slices =
        List.of(
            Slice.all(CastWorld.SHAPE),
            Slice.all(CastWorld.SHAPE).select("gpu", Selection.range(0, 2)),
            Slice.all(CastWorld.SHAPE).select("gpu", Selection.list(3, 1)),
            Slice.all(CastWorld.SHAPE).select("gpu", Selection.range(1, 4)));
    List<Receivers> groups = slices.stream().map(world::of).toList();
    List<List<Integer>> expected = new ArrayList<>();
    for (int rank = 0; rank < 4; rank++) {
      expected.add(new ArrayList<>());
    }

    for (int i = 0; i < 10_000; i++) {
      int number = i;
      if (i % 5 == 4) {
        client.send(world.id.proc(i % 4).actor(CastWorld.ACTOR, 0), number);
        expected.get(i % 4).add(number);
      } else {
        world.caster.cast(groups.get(i % 3 == 0 ? 0 : i % 4), number);
        slices.get(i % 3 == 0 ? 0 : i % 4).baseRanks().forEach(r -> expected.get(r).add(number));
      }
    }

    for (int rank = 0; rank < 4; rank++) {
      List<Object> got = new ArrayList<>();
      while (got.size() < expected.get(rank).size()) {
        got.add(heard.get(rank).receiveMessage().message());
      }
      assertThat(got).isEqualTo(expected.get(rank));
    }
  }

  @Test
  @DisplayName(
      "AM-3: a cast is returned with a reason for each missing member, and reaches the others")
  void aCastIsReturnedForMissingMembers() {
    TestProbe<Heard> zero = world.listen(0, Integer.class);
    world.listen(3, String.class);
    Map<Integer, Long> lives = Map.of(0, 1L, 1, 1L, 2, 99L, 3, 1L, 4, 1L);

    world.caster.cast(world.of(lives), 7);

    Map<Integer, FailureCause> reasons = world.awaitReturned(4);
    assertThat(zero.receiveMessage().message()).isEqualTo(7);
    assertThat(reasons)
        .containsEntry(1, new NoSuchName(world.id.proc(1).actor(CastWorld.ACTOR, 0)))
        .containsEntry(2, new StaleIncarnation(world.procs.get(2).incarnation))
        .containsEntry(4, new NoSuchName(world.id.proc(4)));
    assertThat(reasons.get(3)).isInstanceOf(CannotDeserialize.class);
  }

  @ParameterizedTest
  @EnumSource(Defect.class)
  void aReturnHandlerThatThrowsDoesNotAffectItsLink(Defect defect) {
    TestCaster caster = new TestCaster(here, returned -> defect.raise());

    assertThatThrownBy(() -> Waiting.get(caster.deliver(world.of(1, 3), 7)))
        .isInstanceOfSatisfying(
            UndeliverableException.class,
            e ->
                assertThat(e.returned())
                    .hasSize(2)
                    .allMatch(it -> it.cause() instanceof NoSuchName));
  }

  @ParameterizedTest
  @DisplayName("RT-5: a cast reaches the actor that was spawned under the name of an earlier one")
  @ValueSource(ints = {0, 1})
  void aCastReachesARespawnedActor(int rank) {
    Receivers member = world.of(rank);
    for (int spawn = 0; spawn < 3; spawn++) {
      TestProbe<Integer> heard = here.probe(Integer.class);
      CountDownLatch released = new CountDownLatch(1);
      world.spawn(
          rank,
          Integer.class,
          ports ->
              Behaviors.receiveMessage(number -> {
                Waiting.await(released);
                heard.getRef().tell(number);
                return Behaviors.stopped();
              }));

      Waiting.get(world.caster.deliver(member, spawn));
      world.caster.cast(member, -1);
      released.countDown();

      heard.expectMessage(spawn);
      assertThat(world.returned.receiveMessage().message()).isEqualTo(-1);
      if (spawn == 1) { // finds no actor at all
        world.caster.cast(member, -2);
        assertThat(world.returned.receiveMessage().message()).isEqualTo(-2);
      }
    }
  }

  @Test
  @DisplayName("AM-3: a cast to 5,000 missing members is returned for each of them")
  void aCastIsReturnedForEachOf5000Members() {
    Map<Integer, Long> lives = new HashMap<>();
    for (int rank = 100; rank < 5100; rank++) {
      lives.put(rank, 1_700_000_000_000_000L + rank);
    }

    world.caster.cast(world.of(lives), 7);

    assertThat(world.awaitReturned(5000)).containsKeys(100, 5099);
  }

  @Test
  @DisplayName(
      "RT-5: a large cast is returned even if the cast and its reasons do not fit into one "
          + "message")
  void aLargeCastIsReturned() {
    int[] ranks = IntStream.range(100, 400).toArray();

    world.caster.cast(world.of(ranks), "x".repeat(240_000));

    assertThat(world.awaitReturned(300)).containsKeys(100, 399);
  }

  @Test
  @DisplayName("a cast larger than a frame reaches every member, before the next cast")
  void aCastLargerThanAFrameArrives() {
    List<TestProbe<Heard>> heard = world.listen(String.class);
    String large = "x".repeat(3_000_000);

    world.caster.cast(world.all(), large);
    world.caster.cast(world.all(), "small");

    for (TestProbe<Heard> member : heard) {
      assertThat(member.receiveSeveralMessages(2))
          .extracting(Heard::message)
          .containsExactly(large, "small");
    }
  }

  @Test
  @DisplayName("AM-3: each member receives its scattered message, even if the message is large")
  void eachMemberReceivesItsScatteredMessage() {
    List<TestProbe<Heard>> heard = world.listen(String.class);

    world.caster.scatter(world.all(), rank -> rank + "x".repeat(100_000 * (rank / 2)));

    for (int rank = 0; rank < 4; rank++) {
      assertThat(heard.get(rank).receiveMessage().message())
          .isEqualTo(rank + "x".repeat(100_000 * (rank / 2)));
    }
  }

  @Test
  @DisplayName("RT-5: each scattered message is returned with its member")
  void eachScatteredMessageIsReturnedWithItsMember() {
    world.listen(0, String.class);

    world.caster.scatter(world.all(), rank -> "to " + world.id.proc(rank));

    assertThat(world.returned.receiveSeveralMessages(3))
        .allSatisfy(back ->
            assertThat(back.message()).isEqualTo("to " + back.destination().owner().owner()));
  }

  @Test
  @DisplayName("RT-5: a returned cast does not cross the network a second time")
  void aReturnedCastStaysWithItsSender() {
    String large = "x".repeat(1_000_000);
    long before = there.statsOf(here).map(LinkStats::bytes).orElse(0L);

    world.caster.cast(world.of(Slice.ofRank(CastWorld.SHAPE, 1)), large);

    assertThat(world.returned.receiveMessage().message()).isEqualTo(large);
    assertThat(there.statsOf(here).map(LinkStats::bytes).orElse(0L) - before).isLessThan(1000);
  }

  @Test
  @DisplayName("AM-3: a scatter sends nothing if one of its messages cannot be serialized")
  void aScatterWithABadMessageSendsNothing() {
    List<TestProbe<Heard>> heard = world.listen(Object.class);

    assertThatIllegalArgumentException()
        .isThrownBy(
            () -> world.caster.scatter(world.all(), rank -> rank == 3 ? new Secret("") : rank))
        .withMessageContaining("Secret");

    world.caster.cast(world.all(), "last");
    for (TestProbe<Heard> one : heard) {
      assertThat(one.receiveMessage().message()).isEqualTo("last");
    }
  }
}
