package io.rankmesh.internal.proc.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.actor.FailureCause.LeaseExpired;
import io.rankmesh.topology.ActorId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ActorLeasesTest {
  private static final Instant T0 = Instant.parse("2026-11-21T12:00:00Z");
  private static final Duration FIVE = Duration.ofSeconds(5);
  private static final ActorId A = ActorId.parse("train[3].a[0]");
  private static final ActorId B = ActorId.parse("train[3].b[0]");

  private final ActorLeases leases = new ActorLeases(1);

  @Test
  @DisplayName("PA-11, PA-12: a lease expires once, and is the reason until the name is used again")
  void aLeaseExpires() {
    leases.started(A);
    leases.started(B);
    leases.lease(A, FIVE, T0);

    assertThat(leases.expire(T0.plus(FIVE))).isEmpty();
    assertThat(leases.expire(T0.plusSeconds(6))).containsExactly(new LeaseExpired(A, FIVE));
    assertThat(leases.expire(T0.plusSeconds(99))).isEmpty();

    leases.release(A);
    assertThat(leases.expiry(A)).isPresent();
    leases.started(A);
    assertThat(leases.expiry(A)).isEmpty();
  }

  @Test
  @DisplayName("PA-11: a renewal counts from its arrival, and can shorten a lease")
  void aRenewalCountsFromItsArrival() {
    leases.started(A);
    leases.started(B);
    leases.lease(A, FIVE, T0);

    leases.lease(A, FIVE, T0.plusSeconds(4));
    assertThat(leases.expire(T0.plusSeconds(9))).isEmpty();
    leases.lease(A, Duration.ofSeconds(Long.MAX_VALUE), T0);
    assertThat(leases.expire(T0.plusSeconds(1_000_000_000_000L))).isEmpty();

    leases.lease(A, Duration.ZERO, T0.plusSeconds(5));
    assertThat(leases.expire(T0.plusSeconds(6))).extracting(LeaseExpired::actor).containsExactly(A);
  }

  @Test
  @DisplayName("PA-12: an actor that is stopping or has terminated has no lease")
  void aReleasedLeaseDoesNotExpire() {
    leases.started(A);
    leases.lease(A, FIVE, T0);
    leases.release(A);
    leases.lease(A, FIVE, T0);

    assertThat(leases.expire(T0.plusSeconds(6))).isEmpty();
  }

  @Test
  @DisplayName("PA-18: the oldest expiries are forgotten")
  void theTableIsBounded() {
    for (ActorId actor : List.of(A, B)) {
      leases.started(actor);
      leases.lease(actor, FIVE, T0);
      leases.expire(T0.plusSeconds(6));
    }

    assertThat(leases.expiry(A)).isEmpty();
    assertThat(leases.expiry(B)).isPresent();
  }
}
