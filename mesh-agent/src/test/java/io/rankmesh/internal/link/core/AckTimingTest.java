package io.rankmesh.internal.link.core;

import static io.rankmesh.internal.link.core.LinkAck.EchoState.DUE;
import static io.rankmesh.internal.link.core.LinkAck.EchoState.EXPIRED;
import static io.rankmesh.internal.link.core.LinkAck.EchoState.SEALED;
import static io.rankmesh.internal.link.core.LinkAck.EchoState.VALID;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.actor.FailureCause.NodeRemoved;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a receiver sends an ack. The ack delay is 20 ms, and an echo is valid for 1000 ms. */
class AckTimingTest {
  private static final NodeRemoved EXIT = new NodeRemoved("there");

  private final TestLink link = new TestLink();
  private final Receiver receiver = link.receiver;

  @BeforeEach
  void open() {
    link.open();
  }

  private void receive(int messages) {
    IntStream.range(0, messages).forEach(i -> link.post(i, 1));
    link.transmit();
  }

  /** Returns the next ack, which must be due after exactly this time. The sender never gets it. */
  private LinkAck ackAfter(int millis) {
    link.pass(millis);
    if (millis > 0) {
      assertThat(receiver.poll(link.now - 1)).isNull();
    }
    LinkAck ack = receiver.poll(link.now);
    assertThat(ack).isNotNull();
    return ack;
  }

  @Test
  @DisplayName("an idle receiver sends no ack, even when it is flushed")
  void isSilentWhileIdle() {
    for (Receiver idle : List.of(receiver, new TestLink().receiver)) {
      idle.flush();

      assertThat(idle.needsPolling(link.now)).isFalse();
      assertThat(idle.poll(link.now + link.limits.echoTtl())).isNull();
    }
  }

  @Test
  @DisplayName("a few messages share an ack, whose delay counts from the first of them")
  void delaysTheAckOfFewMessages() {
    link.pass(5);
    receive(1);
    link.pass(15);
    receive(2);

    assertThat(receiver.needsPolling(link.now)).isTrue();
    assertThat(ackAfter(5).accepted()).isEqualTo(3);
  }

  @Test
  @DisplayName("many messages are acknowledged at once")
  void acknowledgesManyMessagesAtOnce() {
    receive(link.limits.ackEvery());

    assertThat(ackAfter(0).accepted()).isEqualTo(2);
  }

  @Test
  @DisplayName("a message that has begun is reported one ack delay after the previous ack")
  void delaysProgress() {
    receive(1);
    ackAfter(20);
    link.box(1).inboxes.get(0).begin(link.now);

    assertThat(ackAfter(20).progress()).hasSize(1);
  }

  @Test
  @DisplayName("a flush reports accepted and begun messages at once")
  void aFlushSkipsTheDelay() {
    receive(1);
    receiver.flush();
    assertThat(ackAfter(0).accepted()).isEqualTo(2);

    link.box(1).inboxes.get(0).begin(link.now);
    receiver.flush();
    assertThat(ackAfter(0).progress()).hasSize(1);
  }

  @Test
  @DisplayName(
      "RT-5: while a message waits, the receiver asks for an echo well before the last expires")
  void asksForAnEchoInTime() {
    receive(link.limits.ackEvery());
    ackAfter(0);

    assertThat(Stream.generate(() -> ackAfter(200).echoState()).limit(5))
        .containsExactly(VALID, VALID, DUE, DUE, EXPIRED);
  }

  @Test
  @DisplayName(
      "RT-5: a message without an echo is reported at once, and held until the delivery timeout")
  void holdsAMessageUntilTheDeliveryTimeout() {
    receive(1);
    link.post(1, 1);
    link.pass(1000);
    ackAfter(0);
    link.transmit();
    assertThat(ackAfter(0).echoState()).isEqualTo(EXPIRED);

    link.now += link.limits.delivery();
    receiver.poll(link.now - 1);
    assertThat(receiver.holdsMessages()).isTrue();
    assertThat(ackAfter(0).echoState()).isEqualTo(SEALED);
    assertThat(receiver.holdsMessages()).isFalse();
  }

  @Test
  @DisplayName("RT-5: a reject is reported at once, and repeated")
  void reportsARejectAtOnce() {
    link.box(1).closed = true;
    receive(1);

    assertThat(ackAfter(0).rejects()).hasSize(1);
    assertThat(ackAfter(200).rejects()).hasSize(1);
  }

  @Test
  @DisplayName("RT-9: a gap is reported at once, but not again for each frame behind it")
  void reportsAGapOnce() {
    link.post(1, 1);
    link.frames(); // is lost
    receive(1);
    assertThat(ackAfter(0).lostIn()).isEqualTo(1);

    receive(1);
    assertThat(receiver.poll(link.now)).isNull();
  }

  @Test
  @DisplayName("memory that another link frees wakes the receiver, which grants it at once")
  void reportsAGrantAtOnce() {
    var ofAnotherLink = link.memory.reserve(link.limits.queueBytes(), () -> {});
    link.post(1, TestLink.target(1), 2 * TestLink.FRAME);
    link.transmit();
    assertThat(ackAfter(0).grants()).isEmpty();

    ofAnotherLink.release();

    assertThat(link.wakes).isEqualTo(1);
    assertThat(ackAfter(0).grants()).hasSize(1);
  }

  @Test
  @DisplayName("PA-27: a node that exits begins no further message, and repeats its final ack")
  void repeatsTheFinalAck() {
    receive(1);
    link.pass(1);
    receiver.exit(EXIT, link.now);

    assertThat(link.box(1).inboxes.get(0).begin(link.now)).isFalse();
    assertThat(ackAfter(0).exit()).contains(EXIT);
    assertThat(ackAfter(200).exit()).contains(EXIT);
  }

  @ParameterizedTest
  @CsvSource({"1999, true", "2000, false"})
  @DisplayName("PA-27: a node that exits waits for a sender that it has heard within two echo TTLs")
  void awaitsTheFinOfARecentSender(int silenceMillis, boolean awaitsFin) {
    link.pass(silenceMillis);
    receiver.exit(EXIT, link.now);

    assertThat(receiver.awaitsFin()).isEqualTo(awaitsFin);
  }
}
