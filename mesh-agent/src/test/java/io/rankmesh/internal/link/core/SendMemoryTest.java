package io.rankmesh.internal.link.core;

import static io.rankmesh.internal.link.core.SendMemory.ENVELOPE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.Payload;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class SendMemoryTest {
  private static final int LIMIT = 64 * 512;

  private final SendMemory memory = new SendMemory(TestLink.limits(100, LIMIT));

  /** The size includes the envelope. */
  private boolean admits(Object receiver, int size) {
    return admits(receiver, TestLink.outgoing(TestLink.payload(1, size - ENVELOPE_BYTES)));
  }

  private boolean admits(Object receiver, Outgoing message) {
    return memory.admit(message, receiver).isEmpty();
  }

  private void fill() {
    IntStream.range(0, 64).forEach(i -> assertThat(admits("slow", 512)).isTrue());
  }

  @Test
  @DisplayName("RT-9: at the limit, each receiver can still use a sixty-fourth of it")
  void keepsAShareForEachReceiver() {
    fill();

    assertThat(admits("slow", 256)).isFalse();
    assertThat(Stream.generate(() -> admits("other", 256)).limit(4))
        .containsExactly(true, true, true, false);
  }

  @Test
  @DisplayName(
      "RT-9: when the shares add up to half of the limit, a receiver gets one message at a time")
  void boundsTheSumOfTheShares() {
    fill();
    IntStream.range(0, 31).forEach(receiver -> admits(receiver, 512));

    assertThat(Stream.generate(() -> admits("other", 256)).limit(3))
        .containsExactly(true, true, false);
    assertThat(admits("idle", 256)).isTrue();
  }

  @Test
  void aReservationCountsForItsReceiverUntilItsFirstRelease() {
    SendMemory.Reservation asks = memory.reserve("silent", LIMIT);
    assertThat(admits("silent", 256)).isFalse();
    assertThat(admits("other", 256)).isTrue();

    asks.release();
    asks.release();

    assertThat(memory.bytes()).isEqualTo(256);
    assertThat(admits("silent", 256)).isTrue();
  }

  @Test
  void aMessageThatIsNotSerializedCountsWithItsEstimate() {
    Target to = TestLink.target(1);
    MessageBody body = MessageBody.of("text", /* size= */ 1000);
    Outgoing message =
        new Outgoing(MessageEnvelope.of(TestLink.FROM, to.port(), body), to, _ -> {});

    assertThat(memory.admitQueued(message)).isEmpty();
    assertThat(memory.bytes()).isBetween(1500L, 2000L);

    message.begun();
    assertThat(memory.bytes()).isZero();
  }

  @Test
  @DisplayName("RT-9: a cast that exceeds the limit is admitted for all of its busy receivers")
  void admitsAWholeCast() {
    Outgoing cast = TestLink.outgoing(TestLink.payload(1, LIMIT));
    admits("busy", 2000);
    admits("first", cast);

    assertThat(admits("busy", cast.copyFor(TestLink.target(2)))).isTrue();
  }

  @Test
  @DisplayName("RT-9: a shared attachment counts once, until its last message has an outcome")
  void countsAnAttachmentOnce() {
    Payload shared = new Payload(1, "text", new byte[0], List.of(new byte[LIMIT]));
    Outgoing first = TestLink.outgoing(shared);
    Outgoing second = TestLink.outgoing(shared);

    assertThat(List.of(first, second, second)).allMatch(message -> admits("one", message));
    assertThat(memory.bytes()).isEqualTo(LIMIT + 2 * ENVELOPE_BYTES);
    first.begun();
    assertThat(memory.bytes()).isEqualTo(LIMIT + ENVELOPE_BYTES);
    second.begun();
    assertThat(memory.bytes()).isZero();
  }

  @Test
  @DisplayName(
      "RT-9: the queue of a slow receiver stays full while thousands of other receivers come and go")
  void remembersABusyReceiver() {
    fill();
    Outgoing message = TestLink.outgoing(TestLink.payload(1, 1));
    for (int receiver = 0; receiver < 5000; receiver++) {
      Outgoing copy = message.copyFor(message.target());
      admits(receiver, copy);
      copy.begun();
    }

    assertThat(admits("slow", 256)).isFalse();
  }
}
