package io.rankmesh.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.internal.diagnostics.Activity;
import io.rankmesh.internal.diagnostics.RankActivity;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The overview for the terminal, the page and programs. */
class OverviewTest {
  private static final Instant NOW = Instant.parse("2026-11-21T17:00:42Z");

  private static final WorldStacks STACKS =
      new WorldStacks(
          Scenes.TRAIN,
          List.of(
              activity(0, Activity.State.BUSY, 61, "java.io.Reader.read(Reader.java:1)"),
              activity(1, Activity.State.BUSY, 2, "shop.Trainer.step(Trainer.java:7)"),
              new RankActivity(
                  RankSet.range(2, 3),
                  new Activity.Other("waiting for a host", true),
                  Duration.ZERO,
                  Duration.ZERO,
                  0,
                  0)),
          List.of());

  private static RankActivity activity(
      int rank, Activity.State state, int seconds, String innermostFrame) {
    Activity.Actor actor =
        new Activity.Actor(
            "trainer",
            state,
            "Step",
            List.of(innermostFrame, "shop.Trainer.load(Trainer.java:42)"),
            Optional.empty(),
            Optional.empty(),
            false,
            Optional.empty(),
            Optional.empty());
    Duration time = Duration.ofSeconds(seconds);
    return new RankActivity(RankSet.range(rank, rank + 1), actor, time, time, 0, 0);
  }

  @Test
  @DisplayName("the overview says why it has no Python frames")
  void saysThatFramesAreMissing() {
    Activity python =
        new Activity.Program("python3", "sleeps", false, "").withoutStack("no py-spy");
    WorldStacks stacks =
        new WorldStacks(
            Scenes.TRAIN, List.of(new RankActivity(RankSet.range(0, 1), python)), List.of());

    Rendered overview =
        Rendered.overview(
            new MeshReading(
                Scenes.snapshot(Scenes.UNHEALTHY), Map.of(Scenes.TRAIN, stacks), Map.of(), NOW));

    assertThat(List.of(overview.text(), overview.jsonLine()))
        .allMatch(text -> text.contains("No Python frames for train[0]: no py-spy"));
  }

  @Test
  @DisplayName("SA-26: draining hosts are listed")
  void listsDrainingHosts() {
    SystemSnapshot system =
        new SystemSnapshot(
            List.of(), List.of(), List.of(Scenes.NODE), "run", 1, Optional.empty(), List.of());

    assertThat(Rendered.overview(new MeshReading(system, Map.of(), Map.of(), NOW)).text())
        .endsWith("1 host, 1 draining\n\nDRAINING  10.0.0.1:25521");
    assertThat(JsonWriter.line(HostsView.of(system))).contains("\"draining\":true");
  }

  @Test
  @DisplayName("a world with lost ranks shows them by host, and then who holds up others")
  void showsWhatNeedsAttention() {
    Rendered overview =
        Rendered.overview(
            new MeshReading(
                Scenes.snapshot(Scenes.UNHEALTHY), Map.of(Scenes.TRAIN, STACKS), Map.of(), NOW));

    assertThat(overview.text())
        .isEqualTo(
            """
            train  UNHEALTHY for 42s  1 of 3 ranks alive, 1 lost, 1 starting
            STARTING  train[2]: waiting for a host
            HOST  10.0.0.1:25521: 1 lost (1), 1 starting (2), 1 alive (0)
            SLOW  train[0].trainer: busy for 61 s with Step at shop.Trainer.load(Trainer.java:42)

            1 host\
            """);
    assertThat(overview.jsonLine())
        .contains(
            "\"ranks\":{\"LOST\":1,\"PENDING\":1,\"ALIVE\":1}",
            "\"ranks\":\"0-2\",\"states\":\"■×▲\"",
            "\"outliers\":[{\"ranks\":\"0\",\"text\":\"trainer: busy for 61 s with Step at ");
  }

  @Test
  void showsThatThereIsNothing() {
    assertThat(
            Rendered.overview(new MeshReading(Scenes.snapshot(), Map.of(), Map.of(), NOW)).text())
        .isEqualTo("there are no worlds; 0 hosts");
  }
}
