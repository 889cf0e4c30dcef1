package io.rankmesh.internal.proc.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.actor.FailureCause.OwnerTimedOut;
import io.rankmesh.topology.ActorId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class KeepalivesTest {
  private static final Instant T0 = Instant.parse("2026-11-21T12:00:00Z");
  private static final Duration FIVE = Duration.ofSeconds(5);
  private static final ActorId A = ActorId.parse("train[3].a[0]");
  private static final ActorId B = ActorId.parse("train[3].b[0]");

  private final Keepalives keepalives = new Keepalives(1);

  @Test
  @DisplayName(
      "PA-11, PA-12: a keepalive expires once, and is the reason until the name is used again")
  void aKeepaliveExpires() {
    keepalives.started(A);
    keepalives.started(B);
    keepalives.received(A, FIVE, T0);

    assertThat(keepalives.expire(T0.plus(FIVE))).isEmpty();
    assertThat(keepalives.expire(T0.plusSeconds(6))).containsExactly(new OwnerTimedOut(A, FIVE));
    assertThat(keepalives.expire(T0.plusSeconds(99))).isEmpty();

    keepalives.forget(A);
    assertThat(keepalives.expiry(A)).isPresent();
    keepalives.started(A);
    assertThat(keepalives.expiry(A)).isEmpty();
  }

  @Test
  @DisplayName("PA-11: a keepalive counts from its arrival, and can shorten the timeout")
  void aRenewalCountsFromItsArrival() {
    keepalives.started(A);
    keepalives.started(B);
    keepalives.received(A, FIVE, T0);

    keepalives.received(A, FIVE, T0.plusSeconds(4));
    assertThat(keepalives.expire(T0.plusSeconds(9))).isEmpty();
    keepalives.received(A, Duration.ofSeconds(Long.MAX_VALUE), T0);
    assertThat(keepalives.expire(T0.plusSeconds(1_000_000_000_000L))).isEmpty();

    keepalives.received(A, Duration.ZERO, T0.plusSeconds(5));
    assertThat(keepalives.expire(T0.plusSeconds(6)))
        .extracting(OwnerTimedOut::actor)
        .containsExactly(A);
  }

  @Test
  @DisplayName("PA-12: an actor that is stopping or has terminated needs no keepalives")
  void aForgottenKeepaliveDoesNotExpire() {
    keepalives.started(A);
    keepalives.received(A, FIVE, T0);
    keepalives.forget(A);
    keepalives.received(A, FIVE, T0);

    assertThat(keepalives.expire(T0.plusSeconds(6))).isEmpty();
  }

  @Test
  @DisplayName("PA-18: the oldest expiries are forgotten")
  void theTableIsBounded() {
    for (ActorId actor : List.of(A, B)) {
      keepalives.started(actor);
      keepalives.received(actor, FIVE, T0);
      keepalives.expire(T0.plusSeconds(6));
    }

    assertThat(keepalives.expiry(A)).isEmpty();
    assertThat(keepalives.expiry(B)).isPresent();
  }
}
