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
}
