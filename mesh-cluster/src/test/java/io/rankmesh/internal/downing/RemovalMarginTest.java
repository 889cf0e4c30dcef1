package io.rankmesh.internal.downing;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class RemovalMarginTest {
  private final RemovalMargin margin =
      new RemovalMargin(Duration.ofNanos(20), Duration.ofNanos(25), 0);

  @Test
  void theMarginOfACrashedHostCountsFromItsRemoval() {
    margin.confirmed("a", 100);
    assertThat(margin.left("a", 124)).contains(Duration.ofNanos(20));

    margin.removed("a", 124);
    margin.removed("b", 130);

    assertThat(margin.left("a", 140)).contains(Duration.ofNanos(4));
    assertThat(margin.left("a", 150)).contains(Duration.ZERO);
  }

  @Test
  @DisplayName("SY-3: a host that is downed just after a renewal gets its whole lease")
  void aRecentLeaseOutlastsTheMargin() {
    margin.confirmed("a", 100);
    margin.removed("a", 101);

    assertThat(margin.left("a", 101)).contains(Duration.ofNanos(24));
  }

  @Test
  void aNodeThatHasJustStartedAssumesARecentLease() {
    assertThat(margin.left("a", 1)).contains(Duration.ofNanos(24));
  }

  @Test
  void aTakeoverWaitsOnlyForADownedPredecessor() {
    margin.removed("a", 100);
    assertThat(margin.untilTakeover(101)).isZero();

    margin.predecessorDowned(110);

    assertThat(margin.untilTakeover(111)).isEqualTo(Duration.ofNanos(19));
  }

  @Test
  void withoutAResolverNothingIsKnown() {
    assertThat(new RemovalMargin(Duration.ZERO, Duration.ofNanos(25), 0).left("a", 100)).isEmpty();
  }

  @Test
  void aNewMeshWaitsForTheWholeLeaseOfADownedHost() {
    assertThat(margin.untilHostsStopped(1)).isZero();

    margin.hostDowned(100);

    assertThat(margin.untilHostsStopped(101)).isEqualTo(Duration.ofNanos(24));
  }
}
