package io.rankmesh.internal.link.core;

import static io.rankmesh.internal.link.core.TestLink.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * When a sender probes and gives up. An echo is valid for 1 s, and the delivery timeout is 10 s.
 */
class SenderTimingTest {
  private final TestLink link = new TestLink();
  private final Sender sender = link.sender;

  @BeforeEach
  void open() {
    link.open();
  }

  /** Returns after how many milliseconds the sender probes a silent node. */
  private List<Integer> probesWithin(int millis) {
    List<Integer> times = new ArrayList<>();
    for (int passed = 50; passed <= millis; passed += 50) {
      link.pass(50);
      if (link.frames().stream().anyMatch(Frame::ackRequested)) {
        times.add(passed);
      }
    }
    return times;
  }

  @Test
  @DisplayName("RT-9: the pause between probes counts from the frame, and doubles up to a limit")
  void backsOff() {
    link.post(1, 1);
    link.pass(100);
    link.frames();

    assertThat(probesWithin(3400)).containsExactly(200, 600, 1400, 2400, 3400);
  }

  @Test
  @DisplayName(
      "RT-9: progress resets the pause between probes, and any other ack postpones the next probe")
  void acksDelayProbes() {
    link.post(1, 1);
    link.transmit();
    probesWithin(200);
    link.hear();
    assertThat(probesWithin(300)).containsExactly(200);

    link.hear();
    assertThat(probesWithin(400)).containsExactly(400);
  }

  @Test
  @DisplayName("RT-5: a stalled sender stops sending echoes in time for the delivery timeout")
  void withholdsTheEchoBeforeTheTimeout() {
    link.pass(500);
    link.post(1, 1);
    long timeout = link.now + link.limits.delivery();
    link.now = timeout - link.limits.fence();

    sender.tick(link.now - 1);
    assertThat(sender.frame(link.now - 1).echo()).isNotEqualTo(Frame.NO_ECHO);
    link.post(2, 1);
    sender.tick(link.now);
    assertThat(sender.frame(link.now).echo()).isEqualTo(Frame.NO_ECHO);

    sender.tick(timeout - 1);
    assertThat(link.returned).isEmpty();
    sender.tick(timeout);
    assertThat(link.returned).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({"999, 0, 1", "1000, 0, 2", "400, 600, 2"})
  @DisplayName("RT-5: a link that was idle or paused for a whole echo TTL begins a new epoch")
  void aPauseCountsAsIdleTime(int idleMillis, int pausedMillis, long epoch) {
    link.pass(idleMillis);
    sender.onPaused(pausedMillis * MILLI);
    link.post(1, 1);
    link.transmit();

    assertThat(List.of(sender.epoch(), link.receiver.epoch())).containsOnly(epoch);
    assertThat(link.receiver.received()).isEqualTo(2);
  }

  @Test
  @DisplayName("a link that is down only probes, until ten minutes after its last message")
  void probesForTenMinutes() {
    link.post(1, 1);
    long end = link.now + Duration.ofMinutes(10).toNanos();
    assertThat(sender.isOnlyProbing()).isFalse();

    link.silence(10_000);

    assertThat(sender.isOnlyProbing()).isTrue();
    assertThat(sender.isToLostProc()).isFalse();
    assertThat(sender.isBusy(end - 1)).isTrue();
    assertThat(sender.isBusy(end)).isFalse();
  }

  @Test
  @DisplayName("RT-5: a link to a removed node whose echo has expired closes at once")
  void closesAtOnceWithoutAnEcho() {
    link.pass(2000);
    sender.onLost(
        TestLink.RECEIVER, new FailureCause.ProcLost(ProcId.parse("w[1]"), "is silent"), link.now);
    sender.onRemoved(TestLink.RECEIVER, link.now);

    assertThat(sender.isToLostProc()).isTrue();
  }

  @Test
  @DisplayName("a node that exits waits for its messages as long as they make progress")
  void drainsWhileMessagesMove() {
    long patience = link.limits.patience();
    link.post(1, 1);
    link.post(2, 1);
    link.exchange();
    link.box(1).inboxes.get(0).begin(link.now);
    link.pass(20);
    link.hear();
    long moved = link.now;
    link.exchange();

    assertThat(sender.isDrained(patience, moved + 1000 * MILLI - 1)).isFalse();
    assertThat(sender.isDrained(patience, moved + 1000 * MILLI)).isTrue();
  }
}
