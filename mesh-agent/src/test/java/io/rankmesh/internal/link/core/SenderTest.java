package io.rankmesh.internal.link.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.actor.FailureCause.Overflow;
import io.rankmesh.internal.link.core.TestLink.Returned;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class SenderTest {
  private TestLink link = new TestLink();

  private List<Integer> returned() {
    return link.returned.stream().map(Returned::message).toList();
  }

  private void begin(int target, int count) {
    TestLink.Box box = link.box(target);
    for (int i = 0; i < count; i++) {
      assertThat(box.inboxes.remove(0).begin(link.now)).isTrue();
      box.messages.remove(0);
    }
  }

  @Test
  @DisplayName("RT-5: the sender keeps a message until its handling has begun")
  void keepsAMessageUntilItHasBegun() {
    link.box(1);
    link.post(1, 1);
    link.post(2, 1);
    link.exchange();
    begin(1, 1);
    link.exchange();

    assertThat(link.sender.stats(0, 0).begun()).isEqualTo(1);
    assertThat(link.sender.stats(0, 0).waiting()).isEqualTo(1);
    begin(1, 1);
    link.exchangeUntilQuiet();
    assertThat(link.sender.stats(0, 0).begun()).isEqualTo(2);
    assertThat(link.sender.isBusy(link.now)).isFalse();
    assertThat(link.receiver.isBusy()).isFalse();
    assertThat(link.returned).isEmpty();
  }

  @Test
  @DisplayName("RT-5: messages over the byte limit are returned until others have begun")
  void returnsMessagesOverTheByteLimit() {
    link = new TestLink(TestLink.limits(10, 1000));
    link.box(1);
    link.post(1, TestLink.target(1), 600);
    link.post(2, TestLink.target(1), 400);
    link.post(3, 1);
    assertThat(returned()).containsExactly(3);
    assertThat(link.returned.get(0).why())
        .isEqualTo(
            new Overflow(
                "1000 bytes are queued, the limit of mesh.link.advanced.queue-bytes or a quarter of the heap; wait for the outcomes of earlier messages"));

    link.exchange();
    link.post(4, 1);
    begin(1, 1);
    link.exchange();
    link.post(5, 1);

    assertThat(returned()).containsExactly(3, 4);
  }

  @Test
  @DisplayName("RT-5: a slow destination cannot use the whole queue, including accepted messages")
  void limitsEachDestination() {
    link = new TestLink(TestLink.limits(8, 1_000_000));
    link.box(1);
    link.box(2);
    for (int i = 1; i <= 8; i++) {
      link.post(i, 1);
    }
    link.exchange();
    link.post(9, 1);
    link.post(10, 2);
    link.exchange();

    assertThat(returned()).containsExactly(9);
    assertThat(link.returned.get(0).why())
        .isEqualTo(
            new Overflow(
                "8 messages to the receiver are queued, the limit of mesh.link.advanced.queue; wait for the outcomes of earlier messages"));
    begin(2, 1);
    begin(1, 1);
    link.exchange();
    link.post(11, 1);
    assertThat(returned()).containsExactly(9);
  }

  @Test
  @DisplayName("RT-5: the messages in flight fit the window, and those of a frame its size")
  void sendsNoMoreThanTheWindow() {
    link = new TestLink(TestLink.limits(1000, 1_000_000));
    for (int i = 1; i <= 100; i++) {
      link.post(i, TestLink.target(1), TestLink.FRAME / 2 - Outgoing.OVERHEAD);
    }

    List<Frame> first = link.frames();
    assertThat(first).extracting(f -> f.chunks().size()).containsExactly(2); // with its name
    link.arrive(first.get(0));
    assertThat(link.frames()).hasSize(32).allMatch(f -> f.chunks().size() == 2);
    assertThat(link.sender.stats(0, 0).inFlight()).isEqualTo(64);
    assertThat(link.sender.stats(0, 0).queued()).isEqualTo(35);
  }

  @Test
  @DisplayName("RT-5: messages that a sealed epoch has not begun are sent again in order")
  void resendsMessagesOfASealedEpoch() {
    link = new TestLink(TestLink.limits(8, 10_000));
    link.box(1);
    link.box(2);
    for (int i = 1; i <= 8; i++) {
      link.post(i, 1 + i % 2);
      link.exchange();
    }
    begin(1, 1);
    for (int i = 9; i <= 12; i++) {
      link.post(i, 1 + i % 2);
    }
    link.pass(1500);
    assertThat(link.box(2).inboxes.get(0).begin(link.now)).isFalse();
    link.box(1).messages.clear();
    link.box(2).messages.clear();

    link.exchange();

    assertThat(link.sender.stats(0, 0).epoch()).isEqualTo(2);
    assertThat(link.box(1).messages).containsExactly(4, 6, 8, 10, 12);
    assertThat(link.box(2).messages).containsExactly(1, 3, 5, 7, 9, 11);
    assertThat(link.sender.stats(0, 0).begun()).isEqualTo(1);
    assertThat(link.returned).isEmpty();
  }

  @Test
  @DisplayName(
      "RT-5: a link starts a new epoch after an idle time, because the receiver may have discarded it")
  void startsANewEpochAfterAnIdleTime() {
    link.box(1);
    link.post(1, 1);
    link.exchange();
    begin(1, 1);
    link.exchangeUntilQuiet();
    assertThat(link.receiver.isBusy()).isFalse();

    link.pass(2000);
    link.replaceReceiver(TestLink.RECEIVER);
    link.post(2, 1);
    link.exchange();
    begin(1, 1);
    link.exchange();

    assertThat(link.returned).isEmpty();
    assertThat(link.sender.stats(0, 0).begun()).isEqualTo(2);
  }

  @Test
  @DisplayName(
      "RT-5: a message to a missing name is returned, and the next one looks up the name again")
  void looksUpAMissingNameAgain() {
    link.post(1, 3);
    link.exchange();
    link.box(3);
    link.post(2, 3);
    link.exchange();

    assertThat(returned()).containsExactly(1);
    assertThat(link.box(3).messages).containsExactly(2);
  }

  @Test
  @DisplayName("RT-9: a full queue of messages to a missing name is returned in order")
  void returnsAFullQueue() {
    int queue = 131_072;
    link = new TestLink(TestLink.limits(queue, 100_000_000));
    Target missing = TestLink.target(1);
    for (int i = 0; i < queue; i++) {
      link.post(i, missing, 1);
    }
    for (int round = 0; round < 1000 && link.returned.size() < queue; round++) {
      link.frames().forEach(frame -> link.receiver.onFrame(frame, link.now));
      link.pass(20);
      link.hear();
    }
    assertThat(returned())
        .isEqualTo(IntStream.range(0, queue).mapToObj(i -> (int) (byte) i).toList());
  }

  @Test
  @DisplayName(
      "the statistics count each message by its outcome, even one that never reached the link")
  void countsOutcomes() {
    link.open();
    link.post(1, 2);
    link.exchange();
    link.sender.countRefused("Overflow", 3);

    var stats = link.sender.stats(0, 0);
    assertThat(stats.posted()).isEqualTo(5);
    assertThat(stats.frames()).isEqualTo(2);
    assertThat(stats.returned()).isEqualTo(Map.of("NoSuchName", 1L, "Overflow", 3L));
  }

  @Test
  @DisplayName("RT-5: a message that is bound to an incarnation reaches only that one")
  void reachesTheBoundIncarnation() {
    TestLink.Box seventh = link.box(new Target(TestLink.target(1).port(), 7));
    Outgoing message = TestLink.outgoing(TestLink.payload(1, 1));
    message.bind(7);

    link.sender.post(message, link.now);
    link.exchange();

    assertThat(seventh.messages).containsExactly(1);
  }
}
