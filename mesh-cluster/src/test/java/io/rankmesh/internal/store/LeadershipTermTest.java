package io.rankmesh.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.protocol.Epoch;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class LeadershipTermTest {
  private static final long NOW = 1_770_000_000_000L;

  private final LeadershipTerm first = LeadershipTerm.after(Optional.empty(), NOW, "a", "run");

  @Test
  @DisplayName("SA-19: the epoch grows with each takeover, even if the wall clock goes back")
  void theEpochGrowsWithEachTakeover() {
    assertThat(first.epoch()).isEqualTo(new Epoch(NOW));
    assertThat(after(NOW - 60_000).epoch()).isEqualTo(new Epoch(NOW + 1));
    assertThat(after(NOW).epoch()).isEqualTo(new Epoch(NOW + 1));
    assertThat(after(NOW + 60_000).epoch()).isEqualTo(new Epoch(NOW + 60_000));
  }

  @Test
  @DisplayName("SA-19: the id of the run is kept after a takeover")
  void theExecutionIsKept() {
    assertThat(first.executionId()).isEqualTo("run");
    assertThat(after(NOW + 1).executionId()).isEqualTo("run");
  }

  @Test
  @DisplayName("SA-19: an epoch that two nodes start at the same time belongs to neither")
  void anEpochOfTwoNodesBelongsToNeither() {
    LeadershipTerm other = LeadershipTerm.after(Optional.empty(), NOW, "b", "walk");

    LeadershipTerm both = first.merge(other);

    assertThat(both).isEqualTo(other.merge(first)).isEqualTo(both.merge(first));
    assertThat(both.isOwnedBy("a") || both.isOwnedBy("b")).isFalse();
    assertThat(both.executionId()).isEqualTo("run");
  }

  @Test
  void theNewerTermWinsAndTheEndIsKept() {
    LeadershipTerm next = after(NOW + 1);

    assertThat(first.merge(next)).isEqualTo(next).isEqualTo(next.merge(first));
    assertThat(first.merge(first.stopped()).ended()).isTrue();
    assertThat(LeadershipTerm.after(Optional.of(first.stopped()), NOW, "b", "walk").ended())
        .isTrue();
  }

  private LeadershipTerm after(long nowMs) {
    return LeadershipTerm.after(Optional.of(first), nowMs, "b", "walk");
  }
}
