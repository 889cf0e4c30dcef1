package io.rankmesh.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcTermination;
import io.rankmesh.admin.ProcTermination.Step;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.WorldId;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class StopViewTest {
  private static final WorldId OTHER = new WorldId("other");

  @Test
  @DisplayName(
      "SA-16: a stop is reported with a row per world, and as JSON with the exit of every proc")
  void showsHowWorldsEnded() {
    Rendered report = Rendered.stop(outcome(List.of(Scenes.TRAIN, OTHER), "train[1]"));

    assertThat(report.text())
        .isEqualTo(
            """
            WORLD  PROCS  ACTORS STOPPED  ABORTED  TERMINATED  KILLED
            other      0               0        0           0       0
            train      1               1        1           0       1\
            """);
    assertThat(StopView.of(outcome(List.of(), "train[1]"), false).errors())
        .containsExactly("train[1]: no reply; it may still be running");
    assertThat(report.jsonLine())
        .isEqualTo(
            "{\"system\":false,\"worlds\":[\"other\",\"train\"],\"stopped\":[\"train[0]\"],"
                + "\"actorsStopped\":[\"train[0].a[0]\"],\"actorsAborted\":[\"train[0].b[0]\"],"
                + "\"exited\":[{\"proc\":\"train[0]\",\"step\":\"KILLED\","
                + "\"outcome\":\"was killed by signal 9\"}],\"unresponsive\":[\"train[1]\"]}");
  }

  @Test
  @DisplayName(
      "SA-17: the report of a shutdown confirms that all have stopped, unless one did not reply")
  void showsThatEverythingEnded() {
    Rendered report = Rendered.shutdown(outcome(List.of(Scenes.TRAIN)));

    assertThat(report.text()).endsWith("1\nthe hosts and the control plane have stopped");
    assertThat(report.jsonLine()).startsWith("{\"system\":true,\"worlds\":[\"train\"],");
    assertThat(Rendered.shutdown(outcome(List.of())).text())
        .isEqualTo("there were no worlds\nthe hosts and the control plane have stopped");
    assertThat(Rendered.shutdown(outcome(List.of(), "a host")).text())
        .isEqualTo("there were no worlds");
  }

  @Test
  @DisplayName("SA-16: a program counts as a proc even if it exits before its agent replies")
  void countsProcsWithoutAReply() {
    List<ProcTermination> exited = outcome(List.of()).exited();
    ShutdownReport outcome =
        new ShutdownReport(
            List.of(Scenes.TRAIN), List.of(), List.of(), List.of(), exited, List.of());

    assertThat(Rendered.stop(outcome).text()).contains("train      1 ");
  }

  private static ShutdownReport outcome(List<WorldId> worlds, String... unanswered) {
    return new ShutdownReport(
        worlds,
        List.of(Scenes.TRAIN.proc(0)),
        List.of(ActorId.parse("train[0].a[0]")),
        List.of(ActorId.parse("train[0].b[0]")),
        List.of(
            new ProcTermination(
                Scenes.TRAIN.proc(0), new ProcExit.Outcome.Signaled(9), Step.KILLED)),
        List.of(unanswered));
  }
}
