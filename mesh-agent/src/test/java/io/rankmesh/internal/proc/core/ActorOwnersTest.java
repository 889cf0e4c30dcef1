package io.rankmesh.internal.proc.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.actor.UndeliverableReason.LeaseExpired;
import io.rankmesh.protocol.proc.MemberState.Stage;
import io.rankmesh.protocol.proc.Owner;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ActorOwnersTest {
  private static final Instant T0 = Instant.parse("2026-11-21T12:00:00Z");
  private static final Duration FIVE = Duration.ofSeconds(5);
  private static final Duration DAY = Duration.ofDays(1);
  private static final ActorId A = ActorId.parse("train[3].a[0]");
  private static final ActorId B = ActorId.parse("train[3].b[0]");
  private static final Slice RANKS = Slice.all(Shape.of(4));
  private static final Optional<Owner> ANYONE = Optional.empty();
  private static final Optional<Owner> FIRST = Optional.of(Owner.first("mesh"));
  private static final Owner SECOND = new Owner("mesh", 1, "x");

  private final ActorOwners owners = new ActorOwners(2);

  @Test
  @DisplayName("PA-11, PA-12: a lease expires once, and is the reason until the name is used again")
  void aLeaseExpires() {
    running(A);
    running(B);
    owners.lease(A, FIVE, T0);

    assertThat(owners.expire(T0.plus(FIVE))).isEmpty();
    assertThat(owners.expire(T0.plusSeconds(6))).containsExactly(new LeaseExpired(A, FIVE));
    assertThat(owners.expire(T0.plusSeconds(99))).isEmpty();

    owners.terminated(A, true, Optional.empty(), T0);
    assertThat(owners.state(A).stage()).isEqualTo(Stage.EXPIRED);
    assertThat(owners.expiry(A)).isPresent();
    running(A);
    assertThat(owners.expiry(A)).isEmpty();
  }

  @Test
  @DisplayName("PA-11: a renewal counts from its arrival, can shorten a lease and creates none")
  void aRenewalCountsFromItsArrival() {
    running(A);
    running(B);
    owners.lease(A, FIVE, T0);

    owners.renew(A, ANYONE, FIVE, T0.plusSeconds(4));
    owners.renew(B, ANYONE, FIVE, T0);
    assertThat(owners.expire(T0.plusSeconds(9))).isEmpty();
    owners.renew(A, ANYONE, Duration.ofSeconds(Long.MAX_VALUE), T0);
    assertThat(owners.expire(T0.plusSeconds(1_000_000_000_000L))).isEmpty();

    owners.renew(A, ANYONE, Duration.ZERO, T0.plusSeconds(5));
    assertThat(owners.expire(T0.plusSeconds(6))).extracting(LeaseExpired::actor).containsExactly(A);
  }

  @Test
  @DisplayName("AM-6: a previous owner and that of another mesh neither renew nor stop")
  void onlyTheNewestOwnerIsObeyed() {
    running(A);
    owners.fence(A, SECOND);
    assertThat(owners.claim(A, SECOND, RANKS, false, FIVE, T0)).isTrue();

    for (Owner other :
        List.of(FIRST.orElseThrow(), Owner.first("other"), new Owner("mesh", 1, "w"))) {
      owners.fence(A, other);
      assertThat(owners.claim(A, other, RANKS, false, DAY, T0)).isFalse();
      owners.renew(A, Optional.of(other), DAY, T0);
      owners.stopRequested(A, Optional.of(other), false);
    }

    assertThat(owners.successorOf(A, FIRST)).contains(SECOND);
    assertThat(owners.successorOf(A, Optional.of(Owner.first("other")))).isEmpty();
    assertThat(owners.expire(T0.plusSeconds(6))).containsExactly(new LeaseExpired(A, FIVE));
  }

  @Test
  @DisplayName("PA-18: the owners of the oldest terminated actors are forgotten, but not of others")
  void theTableIsBounded() {
    running(A);
    running(B);
    owners.terminated(B, true, Optional.of("boom"), T0);
    owners.fence(A.owner().actor("c", 0), SECOND);
    assertThat(owners.state(B).stage()).isEqualTo(Stage.FAILED);

    owners.fence(A.owner().actor("d", 0), SECOND);

    assertThat(owners.state(B).stage()).isEqualTo(Stage.ABSENT);
    assertThat(owners.state(A).stage()).isEqualTo(Stage.RUNNING);
  }

  private void running(ActorId actor) {
    owners.started(actor, false, T0);
    owners.enroll(actor, FIRST.orElseThrow(), "worker", RANKS);
  }
}
