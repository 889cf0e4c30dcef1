package io.rankmesh.internal.downing;

import static io.rankmesh.internal.downing.Rosters.seconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaseExpiryTest {
  private final LeaseExpiry lease = new LeaseExpiry(Rosters.LEASES, 0);
  private Roster roster = Rosters.of("s1 h1 h2 h3");

  @Test
  @DisplayName("SY-3: most voters grant a lease, which counts from the request")
  void granted() {
    roster = Rosters.of("s1 s2 s3 h1");
    assertThat(confirmed(1, "h1 s1")).isZero();
    assertThat(confirmed(2, "h1 s2")).as("s1 has not confirmed this request").isZero();

    lease.confirmed("s1", seconds(2), Rosters.LEASES, roster, seconds(9));

    assertThat(lease.expiryNs()).isEqualTo(seconds(12));
  }

  @Test
  @DisplayName("SY-3: most hosts extend a lease, but do not revive it")
  void extended() {
    confirmed(0, "h1 s1");

    assertThat(confirmed(4, "h1")).isEqualTo(10);
    assertThat(confirmed(5, "h1 h2")).isEqualTo(15);
    assertThat(confirmed(15, "h1 h2 h3")).isEqualTo(15);
    assertThat(confirmed(16, "h1 s1")).isEqualTo(26);
  }

  @Test
  @DisplayName(
      "SY-3: a lease outlasts neither the duration nor the grace period of the control plane")
  void bounded() {
    lease.confirmed(
        "s1", 0, new LeaseSettings(Duration.ofSeconds(3), Duration.ofSeconds(20), 1), roster, 0);

    IntStream.range(1, 100).forEach(second -> confirmed(second, "h1 h2"));

    assertThat(lease.expiryNs()).isEqualTo(seconds(19 + 3));
  }

  @Test
  @DisplayName(
      "SY-3: the last of three voters grants no lease, because the others may create a cluster")
  void notByTheRemainder() {
    LeaseSettings ofThree = Rosters.leases(2);
    lease.confirmed("s1", 0, ofThree, Rosters.of("s1 s2 h1"), 0);
    lease.confirmed("s2", 0, ofThree, Rosters.of("s1 s2 h1"), 0);

    lease.confirmed("s1", seconds(5), ofThree, roster, seconds(5));

    assertThat(confirmed(5, "h1")).isEqualTo(10);
  }

  @ParameterizedTest
  @DisplayName(
      "SY-3: most hosts keep their leases for the grace period, whatever the number of voters")
  @ValueSource(strings = {"s1", "s1 s2 s3", "s1 s2 s3 s4 s5"})
  void withoutAControlPlane(String voters) {
    roster = Rosters.of(voters + " h1 h2 h3");
    confirmed(0, voters);

    IntStream.range(1, 999).forEach(second -> confirmed(second, "h1 h2"));

    assertThat(lease.expiryNs()).isEqualTo(seconds(599 + 10));
  }

  @Test
  @DisplayName("SY-3: the grace period counts from the last confirmation of all voters")
  void aSilentVoterKnowsWhenTheGracePeriodEnds() {
    roster = Rosters.of("s1 s2 s3 h1 h2 h3");
    confirmed(0, "s1 s2 s3");
    IntStream.range(1, 100).forEach(second -> confirmed(second, "s1 s2"));

    IntStream.range(100, 999).forEach(second -> confirmed(second, "h1 h2"));

    assertThat(lease.expiryNs()).isEqualTo(seconds(599 + 10));
  }

  @Test
  @DisplayName(
      "SY-3: a host asks the other hosts after two missed renewals, until its lease expires")
  void asksTheHostsAfterTwoMissedRenewals() {
    confirmed(0, "s1");

    assertThat(IntStream.range(0, 12).filter(second -> lease.needsHosts(seconds(second))))
        .containsExactly(3, 4, 5, 6, 7, 8, 9);
  }

  @Test
  @DisplayName("SY-3: half of the hosts extend no lease, and half of the voters grant none")
  void halfIsNotEnough() {
    roster = Rosters.of("s1 s2 h1 h2");
    confirmed(0, "s1 s2");

    assertThat(confirmed(5, "s1 h1")).isEqualTo(10);
  }

  @Test
  @DisplayName("SY-3: a voter that is joining or leaving does not count towards the majority")
  void onlyVotersThatAreUpGrant() {
    roster = Rosters.of("s1 +s2 -s3 h1");
    for (String node : List.of("s1", "s2", "s3", "h1")) {
      lease.confirmed(node, 0, Rosters.leases(2), roster, 0);
    }

    assertThat(lease.isHeld(0)).isFalse();
  }

  /** Returns the expiry in seconds. */
  private long confirmed(int second, String members) {
    for (String member : members.split(" ")) {
      lease.confirmed(member, seconds(second), Rosters.LEASES, roster, seconds(second));
    }
    return lease.expiryNs() / seconds(1);
  }
}
