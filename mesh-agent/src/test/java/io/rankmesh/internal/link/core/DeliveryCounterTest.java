package io.rankmesh.internal.link.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.link.core.DeliveryCounter.DeliveryCounters;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class DeliveryCounterTest {
  private final ReceivedEcho echo = new ReceivedEcho(100);
  private final TestLink.Box box = new TestLink.Box();
  private final DeliveryCounter inbox =
      new DeliveryCounter(7, TestLink.target(7), box, echo, new Rejects(), () -> {});

  private void take(int count) {
    for (int i = 0; i < count; i++) {
      inbox.taken();
    }
  }

  @Test
  @DisplayName(
      "RT-5: handling begins only while an echo is valid, and one refusal revokes the echo")
  void beginsOnlyWithAValidEcho() {
    take(3);
    assertThat(inbox.begin(0)).isFalse();
    assertThat(echo.isOver()).isTrue();

    ReceivedEcho valid = new ReceivedEcho(100);
    valid.renew(0);
    DeliveryCounter other =
        new DeliveryCounter(7, TestLink.target(7), box, valid, new Rejects(), () -> {});
    assertThat(other.begin(99)).isTrue();
    assertThat(other.begin(100)).isFalse();
    assertThat(other.begin(99)).isFalse();
    assertThat(other.report(1)).isEqualTo(new LinkAck.Progress(7, 1, 0, Optional.empty()));
  }

  @Test
  @DisplayName("RT-5: no message begins after the seal, and those begun before are still reported")
  void beginsNothingOnceSealed() {
    echo.renew(0);
    take(2);
    inbox.begin(1);
    inbox.seal();

    assertThat(inbox.begin(2)).isFalse();
    assertThat(inbox.report(1)).isEqualTo(new LinkAck.Progress(7, 1, 0, Optional.empty()));
  }

  @Test
  @DisplayName("RT-5: progress is reported until the sender has confirmed the ack")
  void reportsProgressUntilConfirmed() {
    echo.renew(0);
    take(1);
    inbox.begin(1);
    assertThat(inbox.hasNewProgress()).isTrue();
    inbox.report(10);
    assertThat(inbox.hasNewProgress()).isFalse();
    assertThat(inbox.mustReport(9)).isTrue();
    inbox.report(11);
    assertThat(inbox.deactivate(9)).isFalse();
    assertThat(inbox.mustReport(10)).isFalse();
    assertThat(inbox.deactivate(10)).isTrue();
  }

  @Test
  @DisplayName("RT-5: the messages of a closed port are reported as dropped, and never begin")
  void reportsTheEndOfAPort() {
    echo.renew(0);
    take(3);
    inbox.begin(1);
    box.closed = true;
    LinkAck.Progress end = new LinkAck.Progress(7, 1, 2, Optional.of(TestLink.Box.CLOSED));

    assertThat(inbox.report(10)).isEqualTo(end);
    assertThat(inbox.begin(2)).isFalse();
    assertThat(inbox.deactivate(9)).isFalse();
    assertThat(inbox.report(11)).isEqualTo(end);
    assertThat(inbox.deactivate(10)).isTrue();
  }

  @Test
  @DisplayName("RT-5: the reported count is exact when handling begins during the seal")
  void reportsTheExactCountOnASeal() throws InterruptedException {
    for (int round = 0; round < 300; round++) {
      ReceivedEcho valid = new ReceivedEcho(100);
      valid.renew(0);
      DeliveryCounters inboxes = new DeliveryCounters(valid, new Rejects(), () -> {});
      inboxes.put(0, TestLink.target(0), box);
      DeliveryCounter raced = inboxes.of(0);
      inboxes.taken(raced);
      AtomicLong begun = new AtomicLong();
      CountDownLatch started = new CountDownLatch(1);
      Thread actor =
          new Thread(() -> {
            started.countDown();
            while (raced.begin(1)) {
              begun.incrementAndGet();
            }
          });
      actor.start();
      started.await();
      inboxes.seal();
      long begunByReport = inboxes.report(1).stream().mapToLong(LinkAck.Progress::begun).sum();
      actor.join();
      assertThat(begun.get()).isEqualTo(begunByReport);
    }
  }
}
