package io.rankmesh.internal.link.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ReceivedEchoTest {
  private final ReceivedEcho echo = new ReceivedEcho(100);

  @Test
  @DisplayName("RT-5: an echo is valid for its TTL, counted from the echoed ack")
  void holdsForItsLength() {
    assertThat(echo.isValid(0)).isFalse();
    echo.renew(1000);
    assertThat(echo.isValid(1099)).isTrue();
    assertThat(echo.left(1040)).isEqualTo(60);
    assertThat(echo.isValid(1100)).isFalse();
    assertThat(echo.left(1100)).isNegative();
  }

  @Test
  @DisplayName(
      "RT-5: an older echo does not shorten the validity, and a later one replaces an expired one")
  void isNotShortened() {
    echo.renew(1000);
    echo.renew(900);
    assertThat(echo.isValid(1099)).isTrue();
    echo.renew(2000);
    assertThat(echo.isValid(2050)).isTrue();
  }

  @Test
  @DisplayName("RT-5: no echo is valid after a revocation")
  void isNeverRenewedOnceEnded() {
    echo.renew(1000);
    echo.revoke();
    echo.renew(2000);
    assertThat(echo.isValid(2001)).isFalse();
    assertThat(echo.isOver()).isTrue();
  }

  @Test
  @DisplayName("RT-5: the TTL works with a negative clock and one that overflows")
  void toleratesAClockThatWraps() {
    echo.renew(Long.MAX_VALUE - 50);
    assertThat(echo.isValid(Long.MIN_VALUE + 10)).isTrue();
    assertThat(echo.isValid(Long.MIN_VALUE + 60)).isFalse();
  }
}
