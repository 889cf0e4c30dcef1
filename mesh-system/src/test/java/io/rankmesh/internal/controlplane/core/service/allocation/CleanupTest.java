package io.rankmesh.internal.controlplane.core.service.allocation;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.controlplane.core.service.model.Snapshot.Availability;
import io.rankmesh.internal.protocol.service.ServiceReport.FailedStarts;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Which files a node deletes when one of its loads has failed. See {@link Fleet} for the notation.
 */
class CleanupTest {
  private final Fleet fleet = new Fleet().nodes("abf", 0);
  private final Fleet.Node full = fleet.node("f");

  private void hasFailed(int rank) {
    full.failed =
        new FailedStarts(
            Set.of(rank), "disk full", /* hasCausedOutage= */ false, /* isBackingOff= */ true);
  }

  private Set<Integer> obsolete() {
    return fleet.plan().obsolete().getOrDefault(full.id, Set.of());
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "2"})
  @DisplayName(
      "SA-45: a node that is not ready gives up the files of other shards for a failed load")
  void otherShardsGoFirst(String version) {
    fleet.index("shard=3", 0, "aab");
    full.version = version;
    full.isReady = false;
    full.files = Set.of(0, 1, 2);
    hasFailed(/* rank= */ 0);

    assertThat(obsolete()).containsExactly(1, 2);
  }

  @Test
  @DisplayName(
      "SA-45: the failed shard's own files go last, and not for a release that may be broken")
  void theFailedShardGoesLast() {
    fleet.index("shard=3", 0, "aab");
    full.isReady = false;
    full.files = Set.of(0);
    hasFailed(/* rank= */ 0);
    assertThat(obsolete()).containsExactly(0);

    full.version = "2";
    assertThat(obsolete()).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-45: the copy of a replica without a place is deleted only when a load needs space")
  void aGivenUpReplicaKeepsItsFilesUntilSpaceIsNeeded() {
    fleet.index("replica=2,shard=3", 1, "abf???");
    List.of("a", "b", "f").forEach(node -> fleet.node(node).capacity = 1);
    full.files = Set.of(0, 2);
    assertThat(obsolete()).isEmpty();

    full.failing = Set.of(2);
    hasFailed(/* rank= */ 2);
    assertThat(obsolete()).containsExactly(0);
  }

  @Test
  @DisplayName("SA-45: the files of a shard that serves nowhere stay, whatever needs the space")
  void theLastCopyStays() {
    fleet.index("shard=3", 0, "aab");
    fleet.node("b").failing = Set.of(2);
    full.isReady = false;
    full.files = Set.of(1, 2);
    hasFailed(/* rank= */ 0);
    assertThat(obsolete()).containsExactly(1);

    fleet.node("a").availability = Availability.UNREACHABLE;
    assertThat(obsolete()).isEmpty();
  }

  @Test
  @DisplayName(
      "SA-45: while another replica fails too, a copy is deleted only for a shard that is down")
  void anOutageOfTheSourceCostsNoCopy() {
    fleet.index("replica=2,shard=2", 0, "aabb");
    fleet.node("b").failing = Set.of(3);
    full.isReady = false;
    full.files = Set.of(1);
    full.version = "2";
    hasFailed(/* rank= */ 0);
    assertThat(obsolete()).isEmpty();

    fleet.node("a").failing = Set.of(0);
    fleet.node("b").failing = Set.of(2, 3);
    assertThat(obsolete()).containsExactly(1);
  }

  @Test
  @DisplayName("SA-45: a rejected node frees space at once, also past a deletion that is stuck")
  void aStuckDeletionHoldsUpNoOther() {
    fleet.index("shard=3", 0, "aab").isJoining = true;
    full.isReady = false;
    full.files = Set.of(0, 1);
    full.blocked = Set.of(1);
    hasFailed(/* rank= */ 0);

    assertThat(obsolete()).containsExactly(0);
  }
}
