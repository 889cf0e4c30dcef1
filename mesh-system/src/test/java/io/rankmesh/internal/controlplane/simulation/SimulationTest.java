package io.rankmesh.internal.controlplane.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks the guarantees of the control plane under random faults in any order.
 *
 * <p>{@code -Dmesh.simulation.schedules=20000} runs that many histories. {@code
 * -Dmesh.simulation.seed=7} runs only that one and prints its complete log.
 */
class SimulationTest {
  private static final int SCHEDULES = Integer.getInteger("mesh.simulation.schedules", 250);
  private static final Long SEED = Long.getLong("mesh.simulation.seed");
  private static final int LINES = 60;

  @Test
  @DisplayName("SA-19: worlds survive crashes, pauses and partitions of any nodes")
  void worldsSurvive() {
    if (SEED != null) {
      run(SEED).trace(Integer.MAX_VALUE).forEach(System.out::println);
      return;
    }
    runSeeds(0, SCHEDULES);
  }

  @Test
  @Tag("faults")
  @DisplayName("SA-19: worlds survive in further histories")
  void worldsSurviveInFurtherHistories() {
    runSeeds(SCHEDULES, 750);
  }

  private static void runSeeds(long first, int count) {
    Set<String> seen = new TreeSet<>();
    long lost = 0;
    for (long seed = first; seed < first + count; seed++) {
      Set<String> inThisRun = run(seed).seen();
      seen.addAll(inThisRun);
      lost += inThisRun.contains("all copies lost") ? 1 : 0;
    }

    assertThat(seen)
        .contains("SpawnProcs", "StopProc", "StopWorldOnHost", "StopHost", "DownNode", "Reply")
        .contains(
            "StartDeadline", "CancelDeadline", "TerminateSystem", "Created", "Live", "Unhealthy")
        .contains("ProcJoined", "ProcLost", "Stopped", "Evicted", "evicted while calm")
        .contains("TerminateProcs", "restart: Accepted", "move: Accepted", "move: Refused")
        .contains(
            "Resized", "grow: Accepted", "shrink: Accepted", "drain: Accepted", "drain: Refused")
        .contains("restored", "restore time over", "superseded", "records from hosts");
    assertThat(lost).as("runs that lost all copies").isLessThan(count / 20);
  }

  private static Simulation run(long seed) {
    Simulation simulation = new Simulation(seed);
    try {
      simulation.run();
      return simulation;
    } catch (AssertionError | RuntimeException e) {
      int lines = SEED == null ? LINES : Integer.MAX_VALUE;
      throw new AssertionError(
          "seed " + seed + ": " + e + "\n" + String.join("\n", simulation.trace(lines)), e);
    }
  }
}
