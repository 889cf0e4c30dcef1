package io.rankmesh.internal.link.core;

import static io.rankmesh.internal.link.core.TestLink.FRAME;
import static io.rankmesh.internal.link.core.TestLink.LARGEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.actor.FailureCause.CannotDeserialize;
import io.rankmesh.actor.FailureCause.NodeRemoved;
import io.rankmesh.actor.FailureCause.Overflow;
import io.rankmesh.actor.FailureCause.TooLarge;
import io.rankmesh.internal.link.core.TestLink.Box;
import io.rankmesh.internal.link.core.TestLink.Returned;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages that exceed a frame. */
class LargeMessagesTest {
  private static final Target ONE = TestLink.inOwnLane(1);
  private static final Target OTHER = TestLink.inOwnLane(2);
  private static final int LARGE = 900_000;

  private final TestLink link = new TestLink();
  private final Box one = link.box(ONE);
  private final Box other = link.box(OTHER);

  private static byte[] random(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  @ParameterizedTest
  @DisplayName("a message of any size arrives unchanged, with its attachments")
  @ValueSource(ints = {1, FRAME - 9, FRAME - 8, FRAME - 7, FRAME, 2 * FRAME - 16, LARGE})
  void arrivesUnchanged(int size) {
    Payload plain = new Payload(1, "plain", random(size));
    List<byte[]> attachments = List.of(new byte[0], random(size), random(3), new byte[0]);
    Payload attached = new Payload(2, "attached", random(2), attachments);

    link.post(ONE, plain);
    link.post(ONE, attached);
    link.exchangeUntilQuiet();
    one.inboxes.forEach(inbox -> inbox.begin(link.now));
    link.exchange();

    assertThat(one.envelopes).map(TestLink::payloadOf).containsExactly(plain, attached);
    assertThat(link.sender.stats(0, 0).bytes()).isEqualTo(plain.size() + attached.size());
    assertThat(link.sender.stats(0, 0).begun()).isEqualTo(2);
  }

  @Test
  @DisplayName("a large message delays its own lane, and no other")
  void delaysOnlyItsOwnLane() {
    link.post(1, ONE, LARGE);
    link.post(2, ONE, 1);
    link.roundTrip();
    link.roundTrip();
    link.post(3, OTHER, 1);
    link.roundTrip();

    assertThat(other.messages).containsExactly(3);
    assertThat(one.messages).isEmpty();
    link.exchange();
    assertThat(one.messages).containsExactly(1, 2);
  }

  @Test
  @DisplayName("the link keeps working while a large message is deserialized")
  void keepsWorkingDuringASlowRead() {
    List<Runnable> reads = new ArrayList<>();
    link.readers = reads::add;
    link.post(1, ONE, LARGE);
    link.post(2, ONE, 1);
    link.exchange();
    link.post(3, OTHER, 1);
    while (link.now < 2 * link.limits.delivery()) {
      link.exchange();
    }
    assertThat(other.messages).containsExactly(3);
    assertThat(one.messages).isEmpty();

    reads.forEach(Runnable::run);
    link.exchange();

    assertThat(one.messages).containsExactly(1, 2);
    assertThat(link.returned).isEmpty();
    assertThat(link.sender.stats(0, 0).epoch()).isEqualTo(1);
  }

  @Test
  @DisplayName("a large message that cannot be read is returned, and later ones arrive")
  void returnsAMessageThatCannotBeRead() {
    Box box =
        new Box() {
          @Override
          public MessageBody read(Payload payload) {
            if (payload.size() > 1) {
              throw new StackOverflowError();
            }
            return super.read(payload);
          }
        };
    link.boxes.put(ONE, box);
    link.post(1, ONE, LARGE);
    link.post(2, ONE, 1);
    link.exchangeUntilQuiet();

    assertThat(link.returned)
        .containsExactly(new Returned(1, new CannotDeserialize("java.lang.StackOverflowError")));
    assertThat(box.messages).containsExactly(2);
  }

  @Test
  @DisplayName("a message that does not fit into the receiver's heap is returned")
  void returnsAMessageThatDoesNotFitTheHeap() {
    link.post(1, ONE, LARGEST + 1);
    link.post(2, ONE, 1);
    link.exchangeUntilQuiet();

    assertThat(link.returned)
        .containsExactly(new Returned(1, new TooLarge(LARGEST + 1, 2L * LARGEST)));
    assertThat(one.messages).containsExactly(2);
  }

  @Test
  @DisplayName("no fragment is sent until the receiver has memory for the whole message")
  void waitsForReassemblyMemory() {
    ReassemblyMemory.Reservation ofAnotherLink = link.memory.reserve(LARGE, () -> {});
    link.post(1, ONE, LARGE);
    link.post(2, OTHER, 1);
    while (link.now < 2 * link.limits.delivery()) {
      link.exchange();
    }
    assertThat(link.sender.stats(0, 0).bytes()).isEqualTo(1);

    ofAnotherLink.release();
    link.exchange();

    assertThat(one.messages).containsExactly(1);
    assertThat(link.returned).isEmpty();
  }

  @Test
  @DisplayName("the reassembly memory of a silent or exited sender is freed")
  void freesTheMemoryOfALostSender() {
    link.post(1, ONE, LARGE);
    link.roundTrip();
    link.roundTrip();
    ReassemblyMemory.Reservation next = link.memory.reserve(LARGE, () -> {});
    assertThat(next.isGranted()).isFalse();
    link.receiver.poll(link.now + link.limits.delivery());
    assertThat(next.isGranted()).isTrue();

    TestLink exited = new TestLink();
    exited.post(1, ONE, LARGE);
    exited.roundTrip();
    exited.roundTrip();
    exited.receiver.free(exited.now);
    assertThat(exited.memory.reserve(LARGE, () -> {}).isGranted()).isTrue();
  }

  @Test
  @DisplayName("a message that was sent only in part is certainly not delivered")
  void aPartialMessageIsCertainlyNotDelivered() {
    link.post(1, ONE, LARGE);
    link.roundTrip();
    link.roundTrip();
    assertThat(link.sender.stats(0, 0).bytes()).isPositive();

    link.sender.onPeerExited(TestLink.RECEIVER, link.now);

    assertThat(link.returned).containsExactly(new Returned(1, new NodeRemoved("there")));
  }

  @Test
  @DisplayName("a transfer may take longer than the delivery timeout while it makes progress")
  void aSlowTransferDoesNotTimeOut() {
    link.post(1, ONE, LARGE);
    long start = link.now;
    while (one.messages.isEmpty() && link.returned.isEmpty()) {
      for (Frame frame : link.frames()) {
        link.pass(50); // 20 kB/s
        link.arrive(frame);
        link.sender.tick(link.now);
      }
      link.pass(20);
      link.hear();
      assertThat(link.now - start).isLessThan(100 * link.limits.delivery());
    }

    assertThat(link.returned).isEmpty();
    assertThat(link.now - start).isGreaterThan(3 * link.limits.delivery());
    assertThat(link.sender.stats(0, 0).bytes()).isEqualTo(LARGE);
  }

  @Test
  @DisplayName("a message is returned if pauses interrupt every attempt to transfer it")
  void givesUpAfterManyInterruptions() {
    link.post(1, ONE, LARGE);
    for (int attempt = 0; attempt <= 8; attempt++) {
      assertThat(link.returned).isEmpty();
      link.exchangeUntilQuiet();
      link.pass(1500);
      assertThat(one.inboxes.get(attempt).begin(link.now)).isFalse();
      link.hear();
    }

    assertThat(link.returned).singleElement().asString().contains("interrupted 9 times");
  }

  @Test
  @DisplayName("the queue admits a message of any size, and small ones behind it")
  void admitsAnySize() {
    link.post(1, ONE, 3_000_000);
    link.post(2, ONE, 1);
    link.post(3, OTHER, 3_000_000);
    link.post(4, ONE, 2 * FRAME);

    assertThat(link.returned).extracting(Returned::message).containsExactly(4);
    assertThat(link.returned.get(0).why()).isInstanceOf(Overflow.class);
  }

  @Test
  @DisplayName(
      "RT-9: the links of a node share one limit, in which a shared attachment counts once")
  void theLinksOfANodeShareOneLimit() {
    SendMemory memory = new SendMemory(link.limits);
    TestLink first = new TestLink(link.limits, memory);
    TestLink second = new TestLink(link.limits, memory);
    Payload shared = new Payload(1, "cast", new byte[] {1}, List.of(new byte[600_000]));
    first.post(ONE, shared);
    second.post(ONE, shared);
    first.post(2, ONE, 600_000);

    second.post(3, ONE, 600_000);
    first.sender.terminate(new NodeRemoved("here"), first.now);
    second.post(4, ONE, 600_000);

    assertThat(first.returned).extracting(Returned::why).hasOnlyElementsOfType(NodeRemoved.class);
    assertThat(second.returned).extracting(Returned::message).containsExactly(3);
  }
}
