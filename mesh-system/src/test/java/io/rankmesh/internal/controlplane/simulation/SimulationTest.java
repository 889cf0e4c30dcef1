package io.rankmesh.internal.controlplane.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks the guarantees of the control plane under random faults in any order. See {@link Seeds}.
 */
class SimulationTest {

  @Test
  @DisplayName("SA-19, SA-26: changes compose with each other and with any fault")
  void changesCompose() {
    Seeds.run(Seeds.selectedOr(LongStream.range(0, 50)), Simulation::new);
  }

  @Test
  @Tag("faults")
  @DisplayName("SA-19, SA-26: the same holds in further histories, which include every event")
  void changesComposeInFurtherHistories() {
    Set<String> seen = Seeds.run(LongStream.range(50, 800), Simulation::new);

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
    assertThat(Seeds.run(Seeds.fresh(10_000), Simulation::new))
        .contains("superseded", "restart limit exceeded", "Completed", "Failed");
  }
}
