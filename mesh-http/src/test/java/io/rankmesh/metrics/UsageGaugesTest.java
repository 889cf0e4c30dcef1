package io.rankmesh.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.diagnostics.WorldUsage;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.diagnostics.WorldUsage.Usage;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The gauges of resource usage. */
class UsageGaugesTest {
  private static final List<Usage> RANKS =
      List.of(
          new Usage(RankSet.range(0, 2), false, Map.of(Measure.CPU, 0.25, Measure.WAIT, 0.75)),
          new Usage(RankSet.range(2, 3), false, Map.of(Measure.CPU, 1.0, Measure.WAIT, 0.0)));

  @Test
  @DisplayName("each world has totals and maxima, and worlds beyond the limit share a tag")
  void aggregatesWorlds() {
    List<WorldId> names =
        IntStream.range(0, SnapshotGauges.MAX_WORLDS + 2)
            .mapToObj(i -> new WorldId("w" + i))
            .toList();
    SystemSnapshot snapshot =
        new SystemSnapshot(
            names.stream().map(UsageGaugesTest::world).toList(), List.of(), "run", 1);
    List<WorldUsage> usage =
        names.stream().map(name -> new WorldUsage(name, Instant.EPOCH, RANKS, List.of())).toList();

    assertThat(UsageGauges.of(snapshot, usage))
        .containsEntry(Metric.WORLD_CPU.with("world", "w0"), 1.5)
        .containsEntry(Metric.WORLD_CPU_MAX.with("world", "w0"), 1.0)
        .containsEntry(Metric.WORLD_WAIT.with("world", "w0"), 0.75)
        .containsEntry(Metric.WORLD_CPU.with("world", "(others)"), 3.0)
        .containsEntry(Metric.WORLD_CPU_MAX.with("world", "(others)"), 1.0)
        .hasSize(3 * (SnapshotGauges.MAX_WORLDS + 1));
  }

  @Test
  @DisplayName("the last sample of a rank that has ended does not count")
  void omitsEndedRanks() {
    WorldId name = new WorldId("w");
    ProcInfo ended =
        new ProcInfo(
            name.proc(1),
            new Incarnation(1, 1),
            "a",
            1,
            new ProcAddress("akka://mesh@127.0.0.1:1/user/proc"),
            Labels.none(),
            new ProcHealth.Expired(Optional.empty()),
            Optional.empty(),
            List.of());
    WorldSnapshot world = world(name).with(List.of(), List.of(ended), List.of());

    assertThat(
            UsageGauges.of(
                new SystemSnapshot(List.of(world), List.of(), "run", 1),
                List.of(new WorldUsage(name, Instant.EPOCH, RANKS, List.of()))))
        .containsEntry(Metric.WORLD_CPU.with("world", "w"), 1.25);
  }

  private static WorldSnapshot world(WorldId name) {
    return new WorldSnapshot(
        name,
        Shape.parse("slot=3"),
        new WorldStatus.Live(),
        Labels.none(),
        List.of(),
        List.of(),
        List.of());
  }
}
