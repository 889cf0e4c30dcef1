package io.rankmesh.internal.compute.collective;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.compute.collective.Matching.Wait;
import io.rankmesh.internal.compute.collective.Packet.Content;
import io.rankmesh.internal.compute.collective.Packet.Stream;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.WorldId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class MatchingTest {
  private static final Slice RANKS = Slice.all(Shape.of(3));

  private static final long BUDGET = 16 << 20;

  private final Queue<Runnable> signalsInFlight = new ArrayDeque<>();
  private final List<Matching> ranks = IntStream.range(0, 3).mapToObj(this::rank).toList();

  private Matching rank(int rank) {
    return new Matching(
        new WorldId("w").proc(rank),
        true,
        3,
        () -> BUDGET,
        (to, signal) -> signalsInFlight.add(() -> ranks.get(to).onSignal(rank, signal)));
  }

  private Wait receive(int rank, int source) {
    Matching own = ranks.get(rank);
    Call call = new Call(Group.of(RANKS, rank), "receive", 0);
    return own.begin(
        call, new int[] {source}, true, () -> own.mailbox().has(new Stream(source, "", 0)), 0);
  }

  private void arrive(int rank, int source) {
    ranks
        .get(rank)
        .onArrived(
            new Content(
                new Stream(source, "", 0), 0, "", ByteBuffer.allocate(0), Optional.empty()));
  }

  private void probe(int rank, Wait wait) {
    ranks.get(rank).probe(wait, true);
    deliverSignals();
  }

  private void deliverSignals() {
    while (!signalsInFlight.isEmpty()) {
      signalsInFlight.remove().run();
    }
  }

  @Test
  @DisplayName("CO-6: a cycle of waits is no deadlock while a message is in flight or unread")
  void waitsForAMessageInFlight() {
    ranks.get(2).onSent(1, new Stream(2, "", 0));
    Wait first = receive(0, 1);
    receive(1, 2);
    receive(2, 0);

    probe(0, first);
    arrive(1, 2);
    probe(0, first);

    assertThat(ranks).allMatch(rank -> rank.fault().isEmpty());
  }

  @Test
  @DisplayName("CO-6: a deadlock is reported by a rank in it, and reaches those that wait for it")
  void spreadsADeadlock() {
    Wait outside = receive(0, 1);
    Wait inside = receive(1, 2);
    receive(2, 1);

    probe(0, outside);
    assertThat(ranks).allMatch(rank -> rank.fault().isEmpty());
    probe(1, inside);

    assertThat(ranks).allMatch(rank -> rank.fault().orElseThrow().rank() == 1);
  }

  @Test
  @DisplayName("CO-6: a peer that has stopped after its last message is no fault")
  void ignoresTheLossOfAPeerThatIsNotAwaited() {
    Matching own = ranks.get(0);
    Wait wait = receive(0, 1);
    arrive(0, 1);
    returnProbe(own, 1, false);

    assertThat(own.isOver(wait)).isTrue();
    assertThat(own.fault()).isEmpty();

    own.take(new Stream(1, "", 0));
    assertThat(own.isOver(wait)).isFalse();
    assertThat(own.fault()).map(Fault::text).hasValue("w[1] is lost: it has ended");
  }

  private static void returnProbe(Matching own, int rank, boolean isFailure) {
    var why = new Peers.Loss(Fault.lost(new WorldId("w").proc(rank), "it has ended"), !isFailure);
    own.onOutcome(rank, new PeerMessage.Probe(0, 0, Optional.empty()), Optional.of(why));
  }

  @Test
  @DisplayName(
      "CO-6: a wait for any rank outlasts one that has stopped, but not one that has failed")
  void waitsForTheRemainingPeers() {
    for (int rank = 0; rank < 2; rank++) {
      Matching own = ranks.get(rank);
      Call call = new Call(Group.of(RANKS, rank), "receiveAny", 0);
      returnProbe(own, 2, rank == 1);

      own.isOver(own.begin(call, new int[] {1 - rank, 2}, true, () -> false, 0));

      assertThat(own.fault().isPresent()).isEqualTo(rank == 1);
    }
  }

  @Test
  @DisplayName("CO-6: a rank that has missed the return of a peer learns of it when it probes")
  void repeatsALostSignal() {
    arrive(1, 0);
    ranks.get(1).leave();
    signalsInFlight.clear();
    Wait wait = receive(0, 1);

    probe(0, wait);
    ranks.get(0).isOver(wait);

    assertThat(ranks.get(0).fault().orElseThrow().text()).startsWith("w[1] has returned");
  }

  @Test
  void failsIfCreditIsLost() {
    var why = new Peers.Loss(Fault.lost(new WorldId("w").proc(1), "it was killed"), false);

    ranks.get(0).onOutcome(1, new PeerMessage.Credit(1), Optional.of(why));

    assertThat(ranks.get(0).fault().orElseThrow().isLoss()).isTrue();
  }

  @Test
  @DisplayName("a message never takes the place of an earlier one that was returned")
  void dropsPacketsAfterAGap() {
    Stream stream = new Stream(1, "", 0);

    ranks.get(0).onArrived(new Content(stream, 1, "", ByteBuffer.allocate(0), Optional.empty()));

    assertThat(ranks.get(0).mailbox().has(stream)).isFalse();
  }

  private BooleanSupplier reserve(int sender, int tag) {
    BooleanSupplier hasRoom = ranks.get(sender).reserve(0, new Stream(sender, "", tag), BUDGET);
    deliverSignals();
    return hasRoom;
  }

  @Test
  @DisplayName("CO-7: a rank with a full budget makes room for the message that it waits for")
  void admitsAnAwaitedMessage() {
    assertThat(reserve(1, 0).getAsBoolean()).isTrue();
    BooleanSupplier ofAnotherTag = reserve(1, 7);
    BooleanSupplier awaited = reserve(2, 0);
    assertThat(awaited.getAsBoolean()).isFalse();

    receive(0, 2);
    BooleanSupplier next = reserve(2, 0);

    assertThat(awaited.getAsBoolean()).isTrue();
    assertThat(next.getAsBoolean()).isFalse();
    assertThat(ofAnotherTag.getAsBoolean()).isFalse();
  }

  @Test
  @DisplayName("CO-7: sendReceive makes room for its own message, and for no second one")
  void admitsAnExpectedMessage() {
    reserve(1, 7);
    BooleanSupplier first = reserve(2, 0);
    assertThat(first.getAsBoolean()).isFalse();

    ranks.get(0).expect(Optional.of(new Stream(2, "", 0)));
    arrive(0, 2);
    BooleanSupplier second = reserve(2, 0);

    assertThat(first.getAsBoolean()).isTrue();
    assertThat(second.getAsBoolean()).isFalse();
  }

  private Wait receiveAny(int tag) {
    Call call = new Call(Group.of(RANKS, 0), "receiveAny", tag);
    return ranks.get(0).begin(call, new int[] {1, 2}, true, () -> false, 0);
  }

  @Test
  @DisplayName("CO-7: successive receives admit only one message at a time beyond the budget")
  void admitsNoSecondMessageWhileOneIsOnItsWay() {
    reserve(1, 7);
    BooleanSupplier first = reserve(1, 0);
    BooleanSupplier second = reserve(2, 0);

    ranks.get(0).end(receiveAny(0));
    receiveAny(0);
    deliverSignals();

    assertThat(first.getAsBoolean()).isTrue();
    assertThat(second.getAsBoolean()).isFalse();
  }

  @Test
  @DisplayName("CO-6: a receive fails if all its senders wait for room for other messages")
  void findsADeadlockOfReceiveAny() {
    Wait wait = receiveAny(7);
    reserve(1, 0);
    reserve(1, 0);
    ranks.get(0).isOver(wait);
    assertThat(ranks.get(0).fault()).isEmpty();

    reserve(2, 0);
    ranks.get(0).isOver(wait);

    assertThat(ranks.get(0).fault().orElseThrow().text()).contains("deadlock", "-Xmx");
  }

  @Test
  @DisplayName("CO-6: a cycle of waits is no deadlock while a request for credit is in flight")
  void waitsForARequestInFlight() {
    Call send = new Call(Group.of(RANKS, 0), "send", 0);
    BooleanSupplier hasRoom = ranks.get(0).reserve(1, new Stream(0, "", 0), BUDGET);
    signalsInFlight.clear();
    Wait first = ranks.get(0).begin(send, new int[] {1}, false, hasRoom, 0);
    receive(1, 2);
    receive(2, 0);

    probe(0, first);

    assertThat(ranks).allMatch(rank -> rank.fault().isEmpty());
  }
}
