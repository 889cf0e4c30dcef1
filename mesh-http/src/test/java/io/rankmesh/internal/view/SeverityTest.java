package io.rankmesh.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.error.MeshCommands;
import io.rankmesh.internal.rootcause.RootCauses;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The order of worlds, and which of them are healthy. */
class SeverityTest {
  private static final Instant NOW = Instant.parse("2026-11-21T17:00:42Z");
  private static final WorldStatus LIVE = new WorldStatus.Live();
  private static final WorldStatus UNHEALTHY = new WorldStatus.Unhealthy(NOW);
  private static final ProcHealth ALIVE = new ProcHealth.Alive();
  private static final ProcHealth CRASHED =
      new ProcHealth.Exited(new ProcExit(new ProcExit.Outcome.Exited(1), List.of()));

  @Test
  @DisplayName("the worst world comes first, in the text and in JSON")
  void theWorstWorldComesFirst() {
    MeshReading overview =
        overview(
            world("a", LIVE, ALIVE, Optional.empty()),
            world("b", UNHEALTHY, ALIVE, Optional.empty()),
            recovered("c", Duration.ofMinutes(1)),
            world("d", UNHEALTHY, ALIVE, Optional.of("actor d[0].a[0] failed")),
            world("e", UNHEALTHY, new ProcHealth.Unreachable(), Optional.empty()),
            world("f", UNHEALTHY, CRASHED, Optional.empty()),
            world("g", new WorldStatus.Failed(), CRASHED, Optional.empty()));

    assertThat(Overview.of(overview, Measure.CPU).worlds())
        .extracting(one -> one.world().name().name())
        .containsExactly("g", "f", "e", "d", "c", "b", "a");
    assertThat(Rendered.overview(overview).jsonLine())
        .containsSubsequence("gfedcba".chars().mapToObj("\"name\":\"%c\""::formatted).toList())
        .containsOnlyOnce("\"healthy\":true");
  }

  @Test
  @DisplayName("a world that is LIVE again is healthy only 10 min after its last failure")
  void aRecentFailureIsNotHealthy() {
    MeshReading overview =
        overview(recovered("a", Duration.ofMinutes(10)), recovered("b", Duration.ofMinutes(9)));

    assertThat(Overview.of(overview, Measure.CPU).worlds())
        .extracting(world -> world.healthy() + " " + OverviewText.lines(world, NOW).get(0))
        .containsExactly(
            "false b  LIVE but had recent failures  1 of 1 rank alive",
            "true a  LIVE  1 of 1 rank alive");
  }

  @Test
  @DisplayName("an overview says that it may lack outliers and finished worlds")
  void tellsThatTheRecorderIsSilent() {
    Rendered report =
        Rendered.overview(
            new MeshReading(
                Scenes.snapshot(),
                Map.of(),
                Optional.empty(),
                Optional.empty(),
                MeshCommands.DEFAULTS,
                NOW));

    String note = "usage and finished worlds are unknown: the recorder does not reply";
    assertThat(report.text()).endsWith(note);
    assertThat(report.jsonLine()).contains("\"notes\":[\"" + note);
  }

  private static MeshReading overview(WorldSnapshot... worlds) {
    return new MeshReading(Scenes.snapshot(worlds), Map.of(), Map.of(), NOW);
  }

  private static WorldSnapshot recovered(String name, Duration ago) {
    RankFailure failure =
        RankFailure.ofActor(
            ActorId.parse(name + "[0].trainer[0]"),
            new StackTrace("java.lang.IllegalStateException: on fire", Optional.empty()),
            NOW.minus(ago),
            Scenes.NODE,
            1);
    return world(name, LIVE, ALIVE, Optional.empty()).with(RootCauses.of(List.of(failure)));
  }

  private static WorldSnapshot world(
      String name, WorldStatus status, ProcHealth health, Optional<String> failure) {
    WorldId world = new WorldId(name);
    ProcInfo proc =
        new ProcInfo(
            world.proc(0),
            new Incarnation(1, 1),
            Scenes.NODE,
            1,
            new ProcAddress(Scenes.NODE + "/system/mesh-proc#1"),
            Labels.none(),
            health,
            failure,
            List.of());
    return new WorldSnapshot(
        world, Shape.parse("slot=1"), status, Labels.none(), List.of(), List.of(proc), List.of());
  }
}
