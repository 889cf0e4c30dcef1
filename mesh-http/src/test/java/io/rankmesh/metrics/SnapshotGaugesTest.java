package io.rankmesh.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The gauges of a snapshot. */
class SnapshotGaugesTest {
  @ParameterizedTest
  @CsvSource({"ACTOR_FAILED, false", "PENDING, true"})
  @DisplayName("a rank with a failed or loading actor is not counted as alive")
  void countsThemSeparately(String state, boolean isLoading) {
    WorldId train = new WorldId("train");
    ProcInfo proc =
        new ProcInfo(
            train.proc(0),
            new Incarnation(1, 1),
            "n",
            1,
            new ProcAddress("a"),
            Labels.none(),
            new ProcHealth.Alive(),
            Optional.of("actor train[0].a[0] failed").filter(any -> !isLoading),
            List.of(),
            0,
            Optional.empty(),
            isLoading);
    WorldSnapshot world =
        new WorldSnapshot(
            train,
            Shape.of(1),
            new WorldStatus.Unhealthy(Instant.EPOCH),
            Labels.none(),
            List.of(),
            List.of(proc),
            List.of());

    assertThat(
            SnapshotGauges.of(
                new SystemSnapshot(List.of(world), List.of(), "run", 1), Instant.EPOCH))
        .containsEntry(Metric.WORLD_RANKS.with("world", "train", "state", "ALIVE"), 0.0)
        .containsEntry(Metric.WORLD_RANKS.with("world", "train", "state", state), 1.0);
  }
}
