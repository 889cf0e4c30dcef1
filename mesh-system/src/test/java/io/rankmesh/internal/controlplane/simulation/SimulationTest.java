package io.rankmesh.internal.controlplane.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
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
  private static final int SCHEDULES = Integer.getInteger("mesh.simulation.schedules", 50);
  private static final Long SEED = Long.getLong("mesh.simulation.seed");
  private static final int LINES = 60;

  @Test
  @DisplayName("SA-19, SA-26: changes compose with each other and with any fault")
  void changesCompose() {
    if (SEED != null) {
      run(SEED).trace(Integer.MAX_VALUE).forEach(System.out::println);
      return;
    }
    runSeeds(0, SCHEDULES);
  }

  @Test
  @Tag("faults")
  @DisplayName("SA-19, SA-26: the same holds in further histories, which include every event")
  void changesComposeInFurtherHistories() {
    Set<String> seen = runSeeds(SCHEDULES, 750);

    assertThat(seen)
        .contains("SpawnProcs", "FindPort", "TerminateProcs", "StopProc", "StopWorldOnHost")
        .contains("StopHost", "Reply", "StartDeadline", "CancelDeadline", "TerminateSystem")
        .contains("Created", "Live", "Unhealthy", "ProcJoined", "ProcLost", "ProcCompleted")
        .contains("Stopped", "Evicted", "overlap", "repeated", "forgotten")
        .contains("taken over", "takeover timed out", "Updating", "shared JVM")
        .contains("stale client", "long outage", "large record", "query during an overdue write");
    for (String change : List.of("Restart", "Move", "Drain")) {
      assertThat(seen)
          .contains(
              change + " Reached",
              change + " Failed",
              change + " refused",
              "takeover during " + change);
    }
  }

  @Test
  @Tag("nightly")
  @DisplayName("SA-19, SA-26: the same holds in many histories, which include the rare events")
  void changesComposeInManyHistories() {
    assertThat(runSeeds(SCHEDULES + 750, 10_000))
        .contains("superseded", "restart limit exceeded", "Completed", "Failed");
  }

  /** Returns the kinds of events that have occurred. */
  private static Set<String> runSeeds(long first, int count) {
    Set<String> seen = new TreeSet<>();
    for (long seed = first; seed < first + count; seed++) {
      seen.addAll(run(seed).seen());
    }
    return seen;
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
