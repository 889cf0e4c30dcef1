package io.rankmesh.internal.cast;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.NoSuchName;
import io.rankmesh.actor.UndeliverableReason.Overflow;
import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.internal.link.Links;
import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.protocol.cast.CastId;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.testing.ManualScheduler;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.Run;
import io.rankmesh.topology.Selection;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.ValueOverlay;
import io.rankmesh.topology.WorldId;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Casts from a link that wait in the mailboxes of several members. */
class LocalFanoutTest {
  private static final int MOST_WAITING = 20;
  private static final ActorTestKit KIT =
      TestKits.create(
          ConfigFactory.parseString("mesh.link.advanced.queue = " + 2 * MOST_WAITING)
              // Links drain during a coordinated shutdown, which needs a running clock.
              .withFallback(
                  ConfigFactory.parseString(
                      "akka.coordinated-shutdown.run-by-actor-system-terminate = off"))
              .withFallback(ManualScheduler.config()));
  private static final AtomicInteger WORLDS = new AtomicInteger();
  private static final Shape SHAPE = Shape.parse("gpu=4");
  private static final Slice REVERSED = Slice.all(SHAPE).select("gpu", Selection.list(3, 1, 0));
  private static final String ACTOR = "worker";

  /** The address of a node that does not exist. */
  private static final String NOWHERE = "akka://mesh@127.0.0.1:1";

  private final WorldId world = new WorldId("world-" + WORLDS.incrementAndGet());
  private final Links links = Links.get(KIT.system());
  private final Casts casts = Casts.get(KIT.system());
  private final TestArrivals arrivals = new TestArrivals(links);
  private final Queue<ValueOverlay<UndeliverableReason>> returned = new ArrayDeque<>();
  private final Caster caster =
      casts.caster(
          back ->
              returned.add(
                  ValueOverlay.of(
                      back.destination().owner().owner().rank().value(), back.reason())));
  private TestRank zero;
  private TestRank one;
  private static int made;

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @BeforeEach
  void startRanks() {
    zero = rank(0);
    one = rank(1);
  }

  @Test
  @DisplayName("RT-5: a cast has begun when all members have begun it and all earlier casts")
  void aCastHasBegunWhenAllMembersHave() {
    arrivals.take(cast("first", Optional.empty(), 0, 1));
    arrivals.take(cast("second", Optional.empty(), 0, 1));

    zero.handleAll();
    one.handleNext();
    assertThat(arrivals.begun()).isEqualTo(1);
    one.handleNext();
    assertThat(arrivals.begun()).isEqualTo(2);
    assertThat(zero.handled).containsExactly("first", "second");
    assertNothingIsOpen();
  }

  @Test
  @DisplayName("RT-5: casts are reported as begun in the order of arrival")
  void reportsCastsInOrderOfArrival() {
    arrivals.take(cast("to zero", Optional.empty(), 0));
    arrivals.take(cast("to one", Optional.empty(), 1));

    one.handleAll();

    assertThat(arrivals.begun()).isZero();
    zero.handleAll();
    assertThat(arrivals.begun()).isEqualTo(2);
  }

  @Test
  @DisplayName("RT-5: a repeated cast is handed only to members that have not begun it")
  void aRepeatedCastGoesToTheOtherMembers() {
    Payload cast = cast("once", Optional.empty(), 0, 1);
    arrivals.take(cast);
    zero.handleAll();

    arrivals.reopen();
    one.handleAll();
    arrivals.take(cast);
    zero.handleAll();
    one.handleAll();

    assertThat(zero.handled).containsExactly("once");
    assertThat(one.handled).containsExactly("once");
    assertThat(arrivals.begun()).isEqualTo(1);
    assertNothingIsOpen();
  }

  @Test
  @DisplayName(
      "RT-5: a cast that is repeated while it waits in a mailbox is handled once, in order")
  void aRepeatedCastIsHandledOnceInOrder() {
    Payload first = cast("first", Optional.empty(), 0, 1);
    Payload second = cast("second", Optional.empty(), 0, 1);
    arrivals.take(first);
    arrivals.take(second);
    zero.handleNext();

    for (int epoch = 0; epoch < 3; epoch++) {
      arrivals.reopen();
      arrivals.take(first);
      arrivals.take(second);
    }
    assertThat(one.waiting()).isEqualTo(8);
    zero.handleAll();
    one.handleAll();

    assertThat(zero.handled).containsExactly("first", "second");
    assertThat(one.handled).containsExactly("first", "second");
    assertThat(arrivals.begun()).isEqualTo(2);
    assertNothingIsOpen();
  }

  @Test
  @DisplayName("RT-5: a repeated cast that all members have begun is reported immediately")
  void aRepeatedCastIsReportedImmediately() {
    Payload stuck = cast("stuck", Optional.empty(), 0);
    Payload done = cast("done", Optional.empty(), 1);
    arrivals.take(stuck);
    arrivals.take(done);
    one.handleAll();

    arrivals.reopen();
    arrivals.take(stuck);
    arrivals.take(done);
    zero.handleAll();

    assertThat(one.handled).containsExactly("done");
    assertThat(arrivals.begun()).isEqualTo(2);
    assertNothingIsOpen();
  }

  @Test
  @DisplayName(
      "RT-5: a node remembers who has begun a cast for as long as the cast can be repeated")
  void remembersACastWhileItCanBeRepeated() {
    OpenCasts open = new OpenCasts(casts.asks, 0);
    arrivals.take(cast("waits", Optional.empty(), 0, 1));
    CastId id = new CastId(77, made);
    LocalFanout waits = casts.open.find(id);
    casts.open.remove(waits); // so that only this test checks it
    open.add(waits);

    open.tick();
    assertThat(open.find(id)).isSameAs(waits);
    arrivals.reopen();
    open.tick();
    assertThat(open.find(id)).isSameAs(waits);

    open.tick();
    assertThat(open.find(id)).isNull();
    assertThat(open.hasExpired(id)).as("so that no member handles it twice").isTrue();
    assertThat(open.isEmpty()).isTrue();
    zero.handleAll();
    one.handleAll();
  }

  @Test
  @DisplayName("AM-3: a cast is returned for a missing member only")
  void aCastIsReturnedForAMissingMemberOnly() {
    arrivals.take(cast("hello", Optional.empty(), 0, 1, 2));
    zero.handleAll();
    one.handleAll();

    ValueOverlay<UndeliverableReason> back = returned.remove();
    assertThat(back).isEqualTo(ValueOverlay.of(2, new NoSuchName(world.proc(2))));
    assertThat(arrivals.begun()).isEqualTo(1);
    assertThat(returned).isEmpty();
  }

  @Test
  @DisplayName("RT-5: a cast is returned once for a member that ends with it in its mailbox")
  void aCastIsReturnedOnceForAnEndedMember() {
    Payload cast = cast("hello", Optional.empty(), 0, 1);
    arrivals.take(cast);
    one.end();
    Waiting.until(
        "a check for stopped members",
        () -> {
          casts.open.tick();
          return !returned.isEmpty();
        });

    ValueOverlay<UndeliverableReason> back = returned.remove();
    arrivals.reopen();
    arrivals.take(cast);
    zero.handleAll();

    assertThat(back.get(1)).hasValue(new NoSuchName(one.id().actor(ACTOR, 0)));
    assertThat(zero.handled).containsExactly("hello");
    assertNothingIsOpen();
    assertThat(arrivals.begun()).isEqualTo(1);
    assertThat(returned).isEmpty();
  }

  @Test
  @DisplayName("RT-5: a cast has begun only when its caster's node knows who cannot receive it")
  void aCastHasBegunWhenItsCasterKnowsTheMissingMembers() {
    arrivals.take(cast(NOWHERE, "hello", Optional.empty(), 0, 2));
    arrivals.take(cast("later", Optional.empty(), 0));
    zero.handleAll();

    assertThat(zero.handled).containsExactly("hello", "later");
    assertThat(arrivals.begun()).isZero();

    for (int number : List.of(made - 1, made)) {
      casts.open.remove(casts.open.find(new CastId(77, number))); // as when the epoch has ended
    }
    assertNothingIsOpen();
  }

  @Test
  @DisplayName("RT-5: casts to a member that does not keep up are returned for this member only")
  void aSlowMemberCostsOnlyItself() {
    int all = 5 * MOST_WAITING;
    for (int i = 1; i <= all; i++) {
      arrivals.take(cast("cast " + i, Optional.empty(), 0, 1));
      zero.handleAll();
    }

    assertThat(zero.handled).hasSize(all);
    assertThat(one.waiting()).isEqualTo(MOST_WAITING);
    assertThat(arrivals.begun()).as("casts that no longer fill the link").isEqualTo(all);
    for (int i = 0; i < all; i++) {
      ValueOverlay<UndeliverableReason> back = returned.remove();
      assertThat(back.get(1)).containsInstanceOf(Overflow.class);
      assertThat(back.get(0)).isEmpty();
    }
    one.handleAll();
    assertThat(one.handled).isEmpty();
    arrivals.take(cast("again", Optional.empty(), 1));
    one.handleAll();
    assertThat(one.handled).containsExactly("again");
    assertThat(returned).isEmpty();
    assertNothingIsOpen();
  }

  @Test
  @DisplayName(
      "RT-9: casts to members that are all slow wait, until one of them holds up the other")
  void slowMembersOnlySlowTheSenderDown() {
    String text = "x".repeat((int) links.settings().credit() / 8);
    int all = 8;
    Payload first = cast(text, Optional.empty(), 0, 1);
    arrivals.take(first);
    LocalFanout oldest = casts.open.find(casts.codec.decode(first, CastEnvelope.class).id());
    for (int i = 1; i < all; i++) {
      arrivals.take(cast(i + text, Optional.empty(), 0, 1));
    }
    oldest.sweep(0);
    assertThat(returned).isEmpty();
    assertThat(arrivals.begun()).isZero();

    zero.handleAll();
    oldest.sweep(0);
    one.handleAll();

    assertThat(zero.handled).hasSize(all);
    assertThat(one.handled).hasSize(3);
    assertThat(returned).hasSize(all - 3);
  }

  @Test
  @DisplayName("RT-9: a large cast is returned for a member that holds up another for too long")
  void aMemberHoldsTheCreditOnlyForTheDeliveryTimeout() {
    long timeout = links.settings().delivery();
    Payload large = cast("stands for one that fills the credit", Optional.empty(), 0, 1);
    arrivals.take(large);
    LocalFanout oldest = casts.open.find(casts.codec.decode(large, CastEnvelope.class).id());
    zero.handleAll();
    oldest.sweep(0);
    oldest.sweep(timeout);
    arrivals.block();
    oldest.sweep(2 * timeout);
    assertThat(returned).isEmpty();

    oldest.sweep(3 * timeout);

    assertThat(returned.remove().get(1)).containsInstanceOf(Overflow.class);
    assertThat(arrivals.begun()).isEqualTo(1);
  }

  @Test
  @DisplayName("RT-5: casts from the same node to a member that does not keep up are limited, too")
  void aSlowMemberOnTheSameNodeCostsOnlyItself() {
    for (int i = 0; i <= MOST_WAITING; i++) {
      caster.cast(groupHere(0, 1), "cast " + i);
      zero.handleAll();
    }

    assertThat(returned.remove().get(1)).containsInstanceOf(Overflow.class);
    one.handleAll();
    assertThat(zero.handled).hasSize(MOST_WAITING + 1);
    assertThat(one.handled).hasSize(MOST_WAITING);
    caster.cast(groupHere(1), "again");
    one.handleAll();
    assertThat(one.handled).endsWith("again");
    assertThat(returned).isEmpty();
  }

  @Test
  @DisplayName("AM-3: a member receives its rank in the order of the slice")
  void aMemberReceivesItsRankInTheSlice() {
    arrivals.take(cast("hello", Optional.of(REVERSED), 0, 1));
    zero.handleAll();
    one.handleAll();

    assertThat(zero.begun.get(0).cast().orElseThrow().rank()).isEqualTo(2);
    assertThat(one.begun.get(0).cast().orElseThrow().rank()).isEqualTo(1);
  }

  private void assertNothingIsOpen() {
    assertThat(casts.open.isEmpty()).isTrue();
  }

  private TestRank rank(int rank) {
    TestRank made = new TestRank(world.proc(rank), ACTOR);
    links.add(made);
    return made;
  }

  private Group groupHere(int... ranks) {
    return new Group(
        world,
        ACTOR,
        Optional.empty(),
        List.of(new NodeMembers(casts.self(), incarnations(ranks))));
  }

  private static ValueOverlay<Long> incarnations(int... ranks) {
    return new ValueOverlay<>(
        Arrays.stream(ranks).mapToObj(rank -> new Run<>(rank, rank + 1, 1L)).toList());
  }

  private Payload cast(String message, Optional<Slice> slice, int... ranks) {
    return cast(casts.self(), message, slice, ranks);
  }

  private Payload cast(String origin, String message, Optional<Slice> slice, int... ranks) {
    CastId id = new CastId(77, ++made);
    casts.sent.put(id, returned::add);
    return casts.codec.encode(
        new CastEnvelope(
            id,
            origin,
            world,
            ACTOR,
            incarnations(ranks),
            slice,
            List.of(casts.codec.encode(message)),
            false,
            Optional.empty()));
  }
}
