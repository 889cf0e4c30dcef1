package io.rankmesh.internal.link.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.actor.FailureCause.CannotDeserialize;
import io.rankmesh.actor.FailureCause.NodeRemoved;
import io.rankmesh.internal.link.core.TestLink.Box;
import io.rankmesh.internal.link.core.TestLink.Returned;
import io.rankmesh.topology.PortId;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The envelopes of casts to four ranks on one node. */
class SharedPayloadsTest {
  private static final int CREDIT = 4000;
  private static final int CASTS = 120;
  private static final List<Integer> ALL = IntStream.range(0, CASTS).boxed().toList();
  private static final List<Target> RANKS =
      IntStream.range(0, 4)
          .mapToObj(rank -> PortId.parse("w[" + rank + "].a[0][0]"))
          .map(port -> new Target(port, Target.ANY_INCARNATION))
          .toList();

  private final TestLink link = new TestLink(TestLink.limits(1000, 10_000_000, CREDIT));
  private final List<Box> boxes = RANKS.stream().map(link::box).toList();

  /** Each actor begins each cast in turn, and each of these steps is acknowledged separately. */
  private void beginAll(List<Box> actors) {
    for (int cast : ALL) {
      for (Box actor : actors) {
        link.exchange();
        assertThat(actor.inboxes.get(cast).begin(link.now)).isTrue();
      }
    }
    link.exchange();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 50, 500, CREDIT / 2, 2 * CREDIT})
  @DisplayName("RT-9: a payload crosses once, also if equally slow receivers use all the credit")
  void aPayloadCrossesOnce(int size) {
    ALL.forEach(cast -> link.cast(cast, RANKS, size));

    beginAll(boxes);

    assertThat(boxes).allMatch(box -> box.messages.equals(ALL));
    assertThat(link.sender.sentBytes()).isEqualTo(CASTS * size);
    assertThat(link.sendMemory.bytes()).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {50, 500, 2 * CREDIT})
  @DisplayName("RT-9: a slow receiver does not delay the others, and gets each cast later")
  void aSlowReceiverDelaysNoOther(int size) {
    ALL.forEach(cast -> link.cast(cast, RANKS, size));

    beginAll(boxes.subList(1, 4));
    assertThat(boxes.get(0).messages).hasSizeLessThanOrEqualTo(CREDIT / size + 2);
    beginAll(boxes.subList(0, 1));

    assertThat(boxes).allMatch(box -> box.messages.equals(ALL));
    assertThat(link.sender.sentBytes()).isLessThan(2 * CASTS * size);
    assertThat(link.returned).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {500, 2 * CREDIT})
  @DisplayName("RT-5: each envelope has its own outcome, and the last one frees the payload")
  void eachEnvelopeHasItsOwnOutcome(int size) {
    CannotDeserialize wrongType = new CannotDeserialize("expected another type");
    NodeRemoved exit = new NodeRemoved("there");
    boxes.get(0).rejects = Optional.of(wrongType);
    link.cast(1, RANKS, size);
    assertThat(link.sendMemory.bytes()).isEqualTo(size + 4 * SendMemory.ENVELOPE_BYTES);
    link.exchange();
    boxes.get(1).closed = true;
    boxes.get(2).inboxes.get(0).begin(link.now);
    link.exchange();
    assertThat(link.sendMemory.bytes()).isEqualTo(size + SendMemory.ENVELOPE_BYTES);

    link.receiver.exit(exit, link.now);
    link.hear();

    assertThat(link.returned)
        .containsExactly(
            new Returned(1, wrongType), new Returned(1, Box.CLOSED), new Returned(1, exit));
    assertThat(link.sendMemory.bytes()).isZero();
  }

  @Test
  @DisplayName("RT-5: a receiver that a cast names twice has two outcomes")
  void aRepeatedReceiverHasTwoOutcomes() {
    boxes.get(0).closed = true;
    link.cast(1, List.of(RANKS.get(0), RANKS.get(1), RANKS.get(0)), 1);

    link.exchange();

    assertThat(link.returned).hasSize(2);
  }

  @Test
  @DisplayName("RT-5: after a seal, a cast is sent again only to those that have not begun it")
  void resendsOnlyWhatHasNotBegun() {
    link.cast(1, RANKS, 500);
    link.exchange();
    boxes.get(0).inboxes.get(0).begin(link.now);
    link.pass(1500);
    assertThat(boxes.get(1).inboxes.get(0).begin(link.now)).isFalse();

    link.exchange();

    assertThat(boxes).map(box -> box.messages.size()).containsExactly(1, 2, 2, 2);
    assertThat(link.sender.sentBytes()).isEqualTo(2 * 500);
  }
}
