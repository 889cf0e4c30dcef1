package io.rankmesh.internal.link.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.internal.link.core.TestLink.Box;
import io.rankmesh.internal.link.core.TestLink.Returned;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Messages that are read after the link has accepted them: by their actor, or by a pool. */
class LateReadsTest {
  private static final FailureCause UNREADABLE = new FailureCause.CannotDeserialize("no");

  private final TestLink link = new TestLink();
  private final Box box = link.box(1);

  @BeforeEach
  void open() {
    link.open();
    box.numbers.clear();
  }

  private void send(int... numbers) {
    IntStream.of(numbers).forEach(number -> link.post(number, 1));
    link.exchange();
  }

  private void reject(int index) {
    box.inboxes.get(index).reject(box.numbers.get(index), UNREADABLE);
  }

  private void begin(int index) {
    assertThat(box.inboxes.get(index).begin(link.now)).isTrue();
  }

  private void settle() {
    for (int round = 0; round < 5; round++) {
      link.pass(50);
      link.exchange();
    }
  }

  @Test
  void onlyTheRejectedMessageIsReturned() {
    send(1, 2, 3);

    begin(0);
    reject(1);
    begin(2);
    settle();

    assertThat(link.returned).containsExactly(new Returned(2, UNREADABLE));
    assertThat(link.sendMemory.bytes()).isZero();
    assertThat(link.receiver.holdsMessages()).isFalse();
  }

  @Test
  void theMessagesAfterARejectedOneAreReturnedWhenThePortCloses() {
    send(1, 2, 3);

    reject(0);
    begin(1);
    box.closed = true;
    settle();

    assertThat(link.returned)
        .containsExactly(new Returned(1, UNREADABLE), new Returned(3, Box.CLOSED));
  }

  @Test
  void aRejectAfterTheCloseOfThePortReturnsNothingTwice() {
    send(1, 2);
    box.closed = true;
    link.pass(50);
    link.exchange();

    reject(0);
    settle();

    assertThat(link.returned)
        .containsExactly(new Returned(1, Box.CLOSED), new Returned(2, Box.CLOSED));
  }

  @Test
  void theMessagesToAPortThatMayBlockAreReadAtOnceByThePoolAndKeepTheirOrder() {
    List<Runnable> reads = new ArrayList<>();
    link.readers = reads::add;
    box.mayBlock = true;
    send(1, 2, 3);
    assertThat(reads).hasSize(3);

    reads.get(2).run();
    reads.get(1).run();
    link.exchange();
    assertThat(box.messages).isEmpty();

    reads.get(0).run();
    link.exchange();
    assertThat(box.messages).containsExactly(1, 2, 3);
  }
}
