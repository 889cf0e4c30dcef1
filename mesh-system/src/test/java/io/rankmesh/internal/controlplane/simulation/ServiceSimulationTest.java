package io.rankmesh.internal.controlplane.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks the moves of services under random faults. {@code -Dmesh.simulation.seed=7} runs only that
 * history, and shows its complete log if it fails.
 */
class ServiceSimulationTest {
  private static final int SCHEDULES = 10;
  private static final Long SEED = Long.getLong("mesh.simulation.seed");

  @Test
  @DisplayName(
      "SA-32: a member serves until its rank is prepared, and services settle after faults")
  void servicesMoveAndSettle() {
    if (SEED != null) {
      runSeeds(SEED, 1);
      return;
    }
    assertThat(runSeeds(0, SCHEDULES))
        .contains("prepared switch", "replica switch", "preparation failed");
  }

  @Test
  @Tag("nightly")
  @DisplayName("SA-32: the same holds in many histories, which include the rare events")
  void servicesMoveAndSettleInManyHistories() {
    assertThat(runSeeds(SCHEDULES, 300))
        .contains("load hangs", "preparation discarded", "member failed")
        .contains("target vanishes", "source vanishes", "control plane vanishes")
        .contains("LEAVING with consent", "LEAVING after a timeout", "GONE after a timeout")
        .contains("Restart accepted", "Move accepted", "Drain accepted", "takeover timed out");
  }

  /** Returns the kinds of events that have occurred. */
  private static Set<String> runSeeds(long first, int count) {
    Set<String> seen = new TreeSet<>();
    for (long seed = first; seed < first + count; seed++) {
      ServiceSimulation simulation = new ServiceSimulation(seed);
      try {
        simulation.run();
      } catch (AssertionError | RuntimeException e) {
        List<String> log = simulation.mesh.clock.trace(SEED == null ? 60 : Integer.MAX_VALUE);
        throw new AssertionError("seed " + seed + ": " + e + "\n" + String.join("\n", log), e);
      }
      seen.addAll(simulation.mesh.seen);
    }
    return seen;
  }
}
