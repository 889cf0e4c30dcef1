package io.rankmesh.compute;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.TestMesh;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The measures of real JVM procs arrive at the control plane. */
@Tag("faults")
class UsageOfJobsTest {
  /** A tenth of the sample interval, so one step alone cannot yield a WAIT of 0.2. */
  private static final Duration STEP = Duration.ofMillis(200);

  @Test
  @DisplayName("JVM procs that run many short jobs have waits and traffic")
  void measuresShortJobs() {
    try (TestMesh mesh = TestMesh.start(1, "mesh.history.sample-interval = 2s")) {
      World world = mesh.world(WorldSpec.named("steps").withShape("slot=2").withJvmProcs());
      Waiting.untilAsserted(() -> {
        get(Compute.on(world).execute(UsageOfJobsTest::step));
        Map<Measure, Double> values =
            get(mesh.mesh().admin().usage(world.id(), Optional.empty())).ranks().stream()
                .filter(usage -> usage.ranks().contains(0))
                .findFirst()
                .map(usage -> usage.values())
                .orElse(Map.of());
        assertThat(values).containsKeys(Measure.HEAP, Measure.GC, Measure.WAIT);
        assertThat(values.get(Measure.WAIT)).isGreaterThan(0.2);
        assertThat(values.get(Measure.TRAFFIC)).isGreaterThan(100_000);
      });
    }
  }

  private static void step(RankContext rank) {
    if (rank.index() == 1) {
      LockSupport.parkNanos(STEP.toNanos());
    }
    rank.allGather(new byte[200_000]);
  }
}
