package io.rankmesh.internal.recorder;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.FinishedWorld.Outcome;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.client.Events;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.diagnostics.WorldUsage.Usage;
import io.rankmesh.internal.protocol.HistoryQuery;
import io.rankmesh.internal.protocol.HistoryReply;
import io.rankmesh.internal.protocol.Notification.LastState;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class MeshHistoryTest {
  private static final Instant START = Instant.parse("2026-03-04T05:06:07Z");
  private static final WorldId TRAIN = new WorldId("train");
  private static final long MAX_BYTES = 1 << 20;

  private final List<WorldId> discarded = new ArrayList<>();
  private final MeshHistory history =
      new MeshHistory(new HistorySettings(Optional.empty(), 10, MAX_BYTES), discarded::add);
  private Instant now = START;

  private void record(WorldEvent.Change... events) {
    for (WorldEvent.Change event : events) {
      now = now.plusSeconds(1);
      history.record(now, event);
    }
  }

  private void run(String name, boolean fails) {
    WorldId world = new WorldId(name);
    record(
        new WorldEvent.Created(world, new WorldUid("1"), Shape.parse("slot=2")),
        fails
            ? new WorldEvent.Failed(world, Events.causes("why"))
            : new WorldEvent.Completed(world),
        new WorldEvent.Stopped(world));
  }

  private List<FinishedWorld> finished() {
    return ((HistoryReply.Finished) history.answer(new HistoryQuery.AllFinished())).worlds();
  }

  @Test
  @DisplayName("neither many successes nor many failures displace the other kind")
  void sharesTheCapacity() {
    run("failure", true);
    IntStream.range(0, 200).forEach(i -> run("success" + i, false));
    assertThat(finished()).hasSize(10).last().matches(FinishedWorld::hasFailed);
    assertThat(finished().get(0).world().name()).isEqualTo("success199");

    IntStream.range(0, 200).forEach(i -> run("failure" + i, true));
    assertThat(finished()).hasSize(10).filteredOn(FinishedWorld::hasFailed).hasSize(5);
  }

  @Test
  @DisplayName("existing worlds count toward the memory, but leave room for a failure")
  void limitsTheMemory() {
    run("failure", true);
    List<Usage> ranks =
        IntStream.range(0, 500)
            .mapToObj(
                rank -> new Usage(RankSet.range(rank, rank + 1), false, Map.of(Measure.CPU, 1.0)))
            .toList();
    Map<WorldId, List<Usage>> worlds = new HashMap<>();
    for (int i = 0; i < 200 && discarded.isEmpty(); i++) {
      WorldId world = new WorldId("w" + i);
      record(new WorldEvent.Created(world, new WorldUid("1"), Shape.parse("slot=500")));
      worlds.put(world, ranks);
      history.sample(now, worlds);
    }

    assertThat(discarded).isNotEmpty();
    var query = new HistoryQuery.Timeline(SliceName.all(discarded.get(0)), Optional.empty());
    assertThat(((HistoryReply.Timeline) history.answer(query)).timeline().entries())
        .singleElement()
        .matches(entry -> entry.text().contains("mesh.history.max-memory"));
    assertThat(finished()).hasSize(1);
  }

  @Test
  @DisplayName("a world that is too large keeps its outcome, and displaces no other")
  void keepsTheSummaryOfALargeWorld() {
    run("failure", true);
    ProcHealth health =
        new ProcHealth.Exited(
            new ProcExit(new ProcExit.Outcome.Exited(1), List.of("x".repeat((int) MAX_BYTES))));
    WorldSnapshot state = Events.world(health);
    history.recordLastState(now, new LastState(state));

    record(new WorldEvent.Evicted(state.world(), Events.causes("why")));

    assertThat(finished())
        .extracting(world -> world.causes().lines())
        .hasSize(2)
        .containsOnly(List.of("why"));
  }

  @Test
  @DisplayName("a world whose programs have exited keeps their end time and outcome")
  void keepsTheOutcomeOfPrograms() {
    record(
        new WorldEvent.Created(TRAIN, new WorldUid("1"), Shape.parse("slot=2")),
        new WorldEvent.Completed(TRAIN));
    now = now.plusSeconds(3600);
    record(new WorldEvent.Evicted(TRAIN, Events.causes("its creator has terminated")));

    assertThat(finished().get(0).outcome()).isEqualTo(Outcome.COMPLETED);
    assertThat(finished().get(0).finishedAt()).isEqualTo(START.plusSeconds(2));
  }

  @Test
  @DisplayName("a world that disappears during a gap finishes with its last known causes")
  void finishesAWorldAfterAGap() {
    record(
        new WorldEvent.Created(TRAIN, new WorldUid("1"), Shape.parse("slot=2")),
        new WorldEvent.Unhealthy(TRAIN, Events.causes(1, Events.KILLED)));

    history.observe(now, List.of());

    assertThat(finished().get(0).outcome()).isEqualTo(Outcome.FAILED);
    assertThat(finished().get(0).causes().lines())
        .containsExactly("proc train[1] was killed by signal 9");
    assertThat(history.answer(new HistoryQuery.AllUsage(List.of())))
        .isEqualTo(new HistoryReply.Usages(List.of()));
  }

  @Test
  @DisplayName("a world that has recovered before its stop has not failed")
  void forgetsARecoveredFailure() {
    record(
        new WorldEvent.Unhealthy(TRAIN, Events.causes(1, Events.KILLED)),
        new WorldEvent.Live(TRAIN),
        new WorldEvent.Stopped(TRAIN));

    assertThat(finished().get(0).outcome()).isEqualTo(Outcome.STOPPED);
  }
}
