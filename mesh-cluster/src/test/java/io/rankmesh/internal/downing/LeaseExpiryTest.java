package io.rankmesh.internal.downing;

import static io.rankmesh.internal.downing.Clusters.seconds;
import static io.rankmesh.internal.downing.PartitionDecisionTest.words;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LeaseExpiryTest {
  private final LeaseExpiry lease = new LeaseExpiry("h1", Clusters.LEASES, -1);
  private boolean hasRanks = true;

  @BeforeEach
  void join() {
    see(0, "s1 h1 h2 h3");
  }

  @Test
  @DisplayName("SY-3: most control plane nodes grant a lease, which counts from the request")
  void granted() {
    see(0, "s1 s2 s3 h1");
    assertThat(confirmed(1, "h1 s1")).isZero();
    assertThat(confirmed(2, "h1 s2")).as("s1 has not confirmed this request").isZero();

    lease.confirmed("s1", seconds(2), Clusters.LEASES, seconds(9));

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
      "SY-3: a lease outlasts neither the duration nor the tolerated outage of the control plane")
  void bounded() {
    lease.confirmed(
        "s1", 0, new LeaseSettings(Duration.ofSeconds(3), Duration.ofSeconds(20), 1), 0);

    IntStream.range(1, 100).forEach(second -> confirmed(second, "h1 h2"));

    assertThat(lease.expiryNs()).isEqualTo(seconds(19 + 3));
  }

  @Test
  @DisplayName(
      "SY-3: the last of three control plane nodes grants no lease, because the others may create a cluster")
  void notByTheRemainder() {
    LeaseSettings ofThree = Clusters.leases(2);
    see(0, "s1 s2 h1 h2");
    lease.confirmed("s1", 0, ofThree, 0);
    lease.confirmed("s2", 0, ofThree, 0);
    see(1, "s1 h1 h2");

    lease.confirmed("s1", seconds(5), ofThree, seconds(5));

    assertThat(confirmed(5, "h1")).isEqualTo(10);
  }

  @ParameterizedTest
  @DisplayName(
      "SY-3: most hosts keep their leases for the tolerated outage, whatever the number of control plane nodes")
  @ValueSource(strings = {"s1", "s1 s2 s3", "s1 s2 s3 s4 s5"})
  void withoutAControlPlane(String nodes) {
    see(0, nodes + " h1 h2 h3");
    confirmed(0, nodes);

    IntStream.range(1, 999).forEach(second -> confirmed(second, "h1 h2"));

    assertThat(lease.expiryNs()).isEqualTo(seconds(599 + 10));
  }

  @Test
  @DisplayName(
      "SY-3: the tolerated outage counts from the last confirmation of all control plane nodes")
  void aSilentNodeKnowsWhenTheExtensionEnds() {
    see(0, "s1 s2 s3 h1 h2 h3");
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
  @DisplayName(
      "SY-3: half of the hosts extend no lease, and half of the control plane nodes grant none")
  void halfIsNotEnough() {
    see(0, "s1 s2 h1 h2");
    confirmed(0, "s1 s2");

    assertThat(confirmed(5, "s1 h1")).isEqualTo(10);
  }

  @Test
  @DisplayName(
      "SY-3: a control plane node that is joining or leaving does not count towards the majority")
  void onlyNodesThatAreUpGrant() {
    see(0, "s1 +s2 -s3 h1");
    for (String node : List.of("s1", "s2", "s3", "h1")) {
      lease.confirmed(node, 0, Clusters.leases(2), 0);
    }

    assertThat(lease.isHeld(0)).isFalse();
  }

  @Test
  @DisplayName(
      "SY-3: a host that has had no ranks extends its lease only after it has asked all control plane nodes again")
  void anIdleHostWaivesItsExtension() {
    confirmed(0, "s1");
    hasRanks = false;
    confirmed(1, "s1");
    hasRanks = true;
    lease.confirmed("s1", 0, Clusters.LEASES, seconds(2)); // a late reply

    assertThat(confirmed(5, "h1 h2")).isEqualTo(11);
    confirmed(6, "s1");
    assertThat(confirmed(9, "h1 h2")).isEqualTo(19);
  }

  @Test
  @DisplayName("SY-3: a host that has never been up is granted a lease, but can't extend it")
  void aWeaklyUpHost() {
    see(0, "s1 +h1 h2 h3");

    assertThat(lease.ask(true, 0)).isFalse();
    assertThat(confirmed(1, "s1")).isEqualTo(11);
    assertThat(confirmed(5, "h1 h2 h3")).isEqualTo(11);
  }

  @ParameterizedTest(name = "{0}")
  @DisplayName(
      "SY-3: after the removal of most hosts, the rest extend no lease until those have exited")
  @CsvSource({
    "most hosts may still be running, s1 h1 h2 h3, '', 622, false",
    "they have given up, s1 h1 h2 h3, '', 623, true",
    "one of them has exited, s1 h1 h2 h3, h3, 1, true",
    "half of the hosts can't down the others, s1 h1 h2, '', 1, true",
    "nor can a sole host down its successor, s1 +h1 h2, '', 1, true"
  })
  void afterARemoval(String what, String before, String exited, int second, boolean isExtended) {
    see(0, before);
    lease.see(Clusters.of("s1 h1"), words(exited), 0);
    confirmed(second, "s1");

    assertThat(confirmed(second + 5, "h1")).isEqualTo(second + (isExtended ? 15 : 10));
  }

  /** Sets the members. The hosts that are no longer among them have exited. */
  private void see(int second, String members) {
    lease.see(Clusters.of(members), Set.of("h2", "h3"), seconds(second));
  }

  /** Returns the expiry in seconds. */
  private long confirmed(int second, String members) {
    lease.ask(hasRanks, seconds(second));
    for (String member : members.split(" ")) {
      lease.confirmed(member, seconds(second), Clusters.LEASES, seconds(second));
    }
    return lease.expiryNs() / seconds(1);
  }
}
