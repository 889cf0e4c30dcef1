package io.rankmesh.internal.link.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class SentEchoTest {
  private final SentEcho echo = new SentEcho(120);

  private static LinkAck ack(long number, long time) {
    return TestLink.ack(2, 1, number, time, 0, LinkAck.EchoState.VALID);
  }

  @Test
  @DisplayName("RT-5: an ack is ignored after a later one")
  void ignoresAnOvertakenAck() {
    assertThat(echo.onAck(ack(5, 500), 1)).isTrue();
    assertThat(echo.onAck(ack(5, 500), 2)).isFalse();
    assertThat(echo.onAck(ack(4, 400), 2)).isFalse();
    assertThat(echo.next()).isEqualTo(500);
    assertThat(echo.number()).isEqualTo(5);
  }

  @Test
  @DisplayName("RT-5: all echoes have expired when the fence has passed since the last echoed ack")
  void isSafeOnceTheFenceHasPassed() {
    assertThat(echo.isSafe(0)).isTrue();
    echo.onAck(ack(1, 500), 1000);
    assertThat(echo.isSafe(1000)).isTrue();
    echo.next();
    assertThat(echo.isSafe(1119)).isFalse();
    assertThat(echo.isSafe(1120)).isTrue();
  }

  @Test
  @DisplayName("RT-5: no ack is echoed while echoes are held")
  void renewsNothingWhileHeld() {
    echo.onAck(ack(1, 500), 1000);
    echo.next();
    echo.hold(true);
    echo.onAck(ack(2, 600), 1100);

    assertThat(echo.next()).isEqualTo(Frame.NO_ECHO);
    assertThat(echo.isSafe(1120)).isTrue();

    echo.hold(false);
    assertThat(echo.next()).isEqualTo(600);
    assertThat(echo.isSafe(1219)).isFalse();
  }

  @Test
  @DisplayName("RT-5: the echoes end with the other process")
  void isSafeAfterTheProcessHasEnded() {
    echo.onAck(ack(1, 500), 1000);
    echo.next();
    echo.hold(true);

    echo.reset();

    assertThat(echo.isSafe(1000)).isTrue();
    assertThat(echo.next()).isEqualTo(Frame.NO_ECHO);
    assertThat(echo.onAck(ack(1, -7), 1001)).isTrue();
    assertThat(echo.next()).isEqualTo(-7);
  }

  @Test
  void theFastestAckGivesTheOffsetOfTheClocks() {
    echo.onAck(ack(1, -5000), 40);
    assertThat(echo.clockOffset()).isEqualTo(-5040);

    echo.onAck(ack(2, -4900), 101);
    echo.onAck(ack(3, -4800), 700);

    assertThat(echo.clockOffset()).isEqualTo(-5001);
  }

  @Test
  void theOffsetFollowsAClockThatDrifts() {
    echo.onAck(ack(1, 0), 0);

    echo.onAck(ack(2, 999_500), 1_000_000);

    assertThat(echo.clockOffset()).isEqualTo(-500);
  }

  @Test
  @DisplayName(
      "AM-9: a receiver knows the sender's time, although the clocks differ and a frame is late")
  void theReceiverKnowsTheTimeOfTheSender() {
    TestLink link = new TestLink();
    TestLink.Box box = link.box(1);
    long skew = 86_400_000 * TestLink.MILLI;
    long late = link.now + 700 * TestLink.MILLI;
    link.sender.post(TestLink.outgoing(TestLink.payload(1, 1)), link.now);
    link.receiver.onFrame(link.sender.frame(link.now), link.now + skew);
    link.sender.onAck(link.receiver.poll(link.now + skew), link.now);

    link.receiver.onFrame(link.sender.frame(link.now), late + skew);
    link.receiver.poll(late + skew);

    assertThat(box.inboxes.get(0).senderTime(late + skew)).isEqualTo(late);
  }
}
