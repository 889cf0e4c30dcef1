package io.rankmesh.internal.link.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.actor.FailureCause.CannotDeserialize;
import io.rankmesh.actor.FailureCause.NoSuchName;
import io.rankmesh.internal.link.core.Chunk.Head;
import io.rankmesh.internal.link.core.Chunk.PayloadType;
import io.rankmesh.internal.link.core.LinkAck.EchoState;
import io.rankmesh.internal.link.core.TestLink.Returned;
import io.rankmesh.protocol.routing.MessageEnvelope.Headers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ReceiverTest {
  private static final Chunk NAME = new Chunk.Name(0, TestLink.target(1));

  private final TestLink link = new TestLink();

  private Frame frame(long echo, long number, Chunk... messages) {
    List<Chunk> chunks = new ArrayList<>(List.of(messages));
    if (number == 1) {
      chunks.add(0, NAME);
    }
    return new Frame(1, TestLink.RECEIVER, 1, echo, 0, 0, number, 1, false, chunks);
  }

  private Chunk chunk(int number) {
    Optional<PayloadType> type = Optional.of(new PayloadType(1, "text"));
    Head head =
        new Head(List.of(0), 0, type, Optional.of(TestLink.FROM), Optional.of(Headers.NONE), false);
    return new Chunk.Whole(head, new byte[] {(byte) number}, List.of());
  }

  private LinkAck ack() {
    return Optional.ofNullable(link.receiver.poll(link.now)).orElseThrow();
  }

  @Test
  @DisplayName("RT-5: a duplicate frame is dropped and acknowledged immediately")
  void dropsADuplicateFrame() {
    link.box(1);
    Frame frame = frame(link.now, 1, chunk(1), chunk(2));
    link.receiver.onFrame(frame, link.now);
    link.pass(20);
    assertThat(ack().accepted()).isEqualTo(1);

    link.receiver.onFrame(frame, link.now);

    assertThat(ack().accepted()).isEqualTo(1);
    assertThat(link.box(1).messages).containsExactly(1, 2);
    assertThat(link.receiver.duplicates()).isEqualTo(2);
    assertThat(link.receiver.received()).isEqualTo(2);
  }

  @Test
  @DisplayName("RT-5: no message is accepted after a gap, and the gap is reported")
  void acceptsNothingAfterAGap() {
    link.box(1);
    link.receiver.onFrame(frame(link.now, 1, chunk(1)), link.now);
    link.receiver.onFrame(frame(link.now, 3, chunk(3)), link.now);

    LinkAck ack = ack();
    assertThat(ack.lostIn()).isEqualTo(1);
    assertThat(ack.accepted()).isEqualTo(1);
    assertThat(link.box(1).messages).containsExactly(1);
  }

  @Test
  @DisplayName("RT-5: a message that arrives without a valid echo is held until one arrives")
  void holdsMessagesWithoutAnEcho() {
    link.box(1);
    link.receiver.onFrame(frame(Frame.NO_ECHO, 1, chunk(1)), link.now);
    assertThat(ack())
        .extracting(LinkAck::accepted, LinkAck::echoState)
        .containsExactly(1L, EchoState.EXPIRED);
    link.receiver.onFrame(frame(link.now - 1000 * TestLink.MILLI, 2, chunk(2)), link.now);
    link.receiver.onFrame(new Frame(1, 0, 1, link.now, 0, 0, 3, 1, false, List.of()), link.now);
    ack();
    assertThat(link.box(1).messages).isEmpty();

    link.receiver.onFrame(frame(link.now, 3, chunk(3)), link.now);
    link.receiver.poll(link.now);
    assertThat(link.box(1).messages).containsExactly(1, 2, 3);
  }

  @Test
  @DisplayName("RT-5: a message that was held without an echo is dropped when its sender exits")
  void dropsHeldMessagesOfAnEndedSender() {
    link.box(1);
    link.receiver.onFrame(frame(Frame.NO_ECHO, 1, chunk(1)), link.now);
    link.receiver.free(link.now);
    link.receiver.poll(link.now);

    assertThat(link.box(1).messages).isEmpty();
    assertThat(link.receiver.holdsMessages()).isFalse();
  }

  @Test
  @DisplayName("RT-5: a higher epoch seals the previous one, and a lower one is ignored")
  void aHigherEpochSealsThePreviousOne() {
    link.box(1);
    link.receiver.onFrame(frame(link.now, 1, chunk(1)), link.now);
    DeliveryCounter before = link.box(1).inboxes.get(0);
    Frame next = new Frame(1, 2, 2, link.now, 0, 0, 1, 1, false, List.of(NAME, chunk(1)));
    link.receiver.onFrame(next, link.now);
    link.receiver.onFrame(frame(link.now, 2, chunk(2)), link.now);

    assertThat(before.begin(link.now)).isFalse();
    assertThat(link.box(1).inboxes.get(1).begin(link.now)).isTrue();
    assertThat(link.box(1).messages).containsExactly(1, 1);
  }

  @Test
  @DisplayName("RT-5: an expired echo seals the epoch, which is reported until confirmed")
  void anExpiredEchoSealsTheEpoch() {
    link.box(1);
    link.receiver.onFrame(frame(link.now, 1, chunk(1), chunk(2)), link.now);
    assertThat(link.box(1).inboxes.get(0).begin(link.now)).isTrue();
    link.pass(1001);
    assertThat(link.box(1).inboxes.get(1).begin(link.now)).isFalse();

    for (int i = 0; i < 3; i++) {
      LinkAck ack = ack();
      assertThat(ack.echoState()).isEqualTo(EchoState.SEALED);
      assertThat(ack.progress()).containsExactly(new LinkAck.Progress(0, 1, 0, Optional.empty()));
      link.receiver.onFrame(frame(link.now, 2, chunk(3)), link.now);
      link.pass(200);
    }
    assertThat(link.box(1).inboxes.get(1).begin(link.now)).isFalse();
    assertThat(link.box(1).messages).hasSize(2);
  }

  @Test
  @DisplayName("RT-5: rejects are reported until confirmed")
  void repeatsRejectsUntilConfirmed() {
    link.box(1).rejects = Optional.of(new CannotDeserialize("no"));
    link.receiver.onFrame(frame(link.now, 1, chunk(1)), link.now);
    LinkAck first = ack();
    assertThat(first.rejects())
        .containsExactly(new LinkAck.Reject(0, 1, new CannotDeserialize("no")));
    link.pass(200);
    LinkAck second = ack();
    assertThat(second.rejects()).isEqualTo(first.rejects());

    link.receiver.onFrame(
        new Frame(1, 2, 1, second.time(), 0, first.number(), 2, 1, false, List.of()), link.now);

    assertThat(link.receiver.isBusy()).isFalse();
  }

  @Test
  @DisplayName("RT-5: no message is delivered while 1000 rejects are unconfirmed")
  void boundsItsRejects() {
    link.box(1).rejects = Optional.of(new CannotDeserialize("no"));
    List<Chunk> messages = new ArrayList<>();
    for (int i = 1; i <= 1200; i++) {
      messages.add(chunk(i));
    }
    link.receiver.onFrame(frame(link.now, 1, messages.toArray(Chunk[]::new)), link.now);
    LinkAck ack = ack();
    assertThat(ack.rejects()).hasSize(1000);
    assertThat(ack.echoState()).isEqualTo(EchoState.DUE);

    link.receiver.onFrame(
        new Frame(1, 2, 1, link.now, 0, ack.number(), 2, 1, false, List.of()), link.now);
    assertThat(ack().rejects()).hasSize(200);
  }

  @Test
  @DisplayName("RT-5: messages to an ended port are returned, including those that arrive later")
  void returnsMessagesToAnEndedPort() {
    TestLink.Box box = link.box(1);
    link.post(1, 1);
    link.exchange();
    link.post(2, 1);
    List<Frame> late = link.frames();
    box.closed = true;
    link.pass(20);
    link.sender.onAck(ack(), link.now);
    assertThat(link.returned).extracting(Returned::message).containsExactly(1);
    List<Frame> heard = new ArrayList<>(late);
    link.post(3, 2);
    heard.addAll(link.frames());
    heard.forEach(frame -> link.receiver.onFrame(frame, link.now));
    link.exchange();

    assertThat(link.returned).extracting(Returned::message).contains(1, 2);
    assertThat(link.returned).extracting(Returned::why).hasOnlyElementsOfType(NoSuchName.class);
    assertThat(link.sender.stats(0, 0).waiting()).isZero();
  }

  @Test
  @DisplayName("RT-5: a message reaches the new port of a name, and those of the old are returned")
  void reachesTheNewPortOfAName() {
    TestLink.Box old = link.box(1);
    link.post(1, 1);
    link.post(2, 1);
    link.exchange();
    old.inboxes.get(0).begin(link.now);
    old.closed = true;
    link.boxes.clear();
    TestLink.Box next = link.box(1);

    link.post(3, 1);
    link.frames().forEach(frame -> link.receiver.onFrame(frame, link.now));
    assertThat(next.inboxes.get(0).begin(link.now)).isTrue();
    assertThat(old.inboxes.get(1).begin(link.now)).isFalse();
    link.pass(20);
    ack(); // is lost
    link.exchangeUntilQuiet();

    assertThat(next.messages).containsExactly(3);
    assertThat(link.returned).containsExactly(new Returned(2, TestLink.Box.CLOSED));
    assertThat(link.sender.stats(0, 0).begun()).isEqualTo(2);
  }

  @Test
  @DisplayName(
      "a receiver rests when its sender has gone silent, and still reports if that returns")
  void restsWhileItsSenderIsSilent() {
    link.box(1);
    link.post(1, 1);
    link.exchange();
    link.box(1).inboxes.get(0).begin(link.now);

    link.now += link.limits.delivery();
    ack(); // is lost
    assertThat(link.receiver.needsPolling(link.now)).isFalse();

    link.frames().forEach(link::arrive);
    assertThat(link.sender.stats(0, 0).begun()).isEqualTo(1);
  }

  @Test
  @DisplayName("RT-5: accepted messages are handled although their sender has ended")
  void handlesMessagesOfAnEndedSender() {
    link.box(1);
    link.receiver.onFrame(frame(link.now, 1, chunk(1)), link.now);
    link.receiver.free(link.now);
    assertThat(link.box(1).inboxes.get(0).begin(link.now + 1000 * link.limits.echoTtl())).isTrue();
  }

  @Test
  @DisplayName("RT-5: the exit of a sender does not revive an echo that has expired")
  void anExpiredEchoStaysExpired() {
    link.box(1);
    link.receiver.onFrame(frame(link.now, 1, chunk(1)), link.now);
    link.pass(10_000);

    assertThat(link.receiver.free(link.now)).isEqualTo(1);
    assertThat(link.box(1).inboxes.get(0).begin(link.now)).isFalse();
  }
}
