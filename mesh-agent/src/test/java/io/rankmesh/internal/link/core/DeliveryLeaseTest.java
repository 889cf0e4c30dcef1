package io.rankmesh.internal.link.core;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class DeliveryLeaseTest {
  private final DeliveryLease lease = new DeliveryLease(100);

  @Test
  @DisplayName("RT-5: a lease holds for its length, counted from the echoed ack")
  void holdsForItsLength() {
    assertThat(lease.holds(0)).isFalse();
    lease.renew(1000);
    assertThat(lease.holds(1099)).isTrue();
    assertThat(lease.left(1040)).isEqualTo(60);
    assertThat(lease.holds(1100)).isFalse();
    assertThat(lease.left(1100)).isNegative();
  }

  @Test
  @DisplayName(
      "RT-5: an older echo does not shorten a lease, and a later one renews an expired lease")
  void isNotShortened() {
    lease.renew(1000);
    lease.renew(900);
    assertThat(lease.holds(1099)).isTrue();
    lease.renew(2000);
    assertThat(lease.holds(2050)).isTrue();
  }

  @Test
  @DisplayName("RT-5: an ended lease is never renewed")
  void isNeverRenewedOnceEnded() {
    lease.renew(1000);
    lease.revoke();
    lease.renew(2000);
    assertThat(lease.holds(2001)).isFalse();
    assertThat(lease.isOver()).isTrue();
  }

  @Test
  @DisplayName("RT-5: a lease works with a negative clock and one that overflows")
  void toleratesAClockThatWraps() {
    lease.renew(Long.MAX_VALUE - 50);
    assertThat(lease.holds(Long.MIN_VALUE + 10)).isTrue();
    assertThat(lease.holds(Long.MIN_VALUE + 60)).isFalse();
  }
}
