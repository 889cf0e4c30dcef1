package io.rankmesh.internal.host.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.ProcTermination.Step;
import io.rankmesh.internal.diagnostics.ChildState;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChildTest {
  @ParameterizedTest
  @DisplayName("HA-4: the events of a running child lead to the expected state in any order")
  @CsvSource(
      textBlock =
          """
          '',                     STARTING
          launched,               RUNNING
          launched joined,        READY
          joined launched,        READY
          launched joined joined, READY
          stopped launched,       STOPPING
          launched joined killed, STOPPING
          launched stopped joined, STOPPING
          launched late,          STOPPING
          launched late joined,   STOPPING
          late,                   STARTING
          launched joined late,   READY
          """)
  void eventsLeadToTheExpectedState(String events, ChildState state) {
    Child child =
        new Child(
            Launches.of(new ProcIncarnation(new WorldId("train").proc(0), 5), false),
            0,
            Instant.EPOCH);
    for (String event : events.split(" ")) {
      switch (event) {
        case "launched" -> child.launched(4711);
        case "joined" -> child.joined();
        case "stopped" -> child.stoppingBy(Step.STOPPED);
        case "killed" -> child.stoppingBy(Step.KILLED);
        case "late" -> child.giveUp(new ProcExit(new Outcome.NotStarted("late"), List.of()));
        default -> assertThat(event).isEmpty();
      }
    }
    assertThat(child.state()).isEqualTo(state);
  }
}
