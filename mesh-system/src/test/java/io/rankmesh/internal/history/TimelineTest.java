package io.rankmesh.internal.history;

import static io.rankmesh.internal.history.Job.START;
import static io.rankmesh.internal.history.Job.WORLD;
import static io.rankmesh.internal.history.Job.exit;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.FailedActor;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.diagnostics.WorldTimeline.TimelineEntry;
import io.rankmesh.internal.diagnostics.WorldTimeline.TimelineEntry.Kind;
import io.rankmesh.internal.rootcause.RootCauses;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimelineTest {
  @Test
  @DisplayName("a start is one entry, and a cascade a few, with the cause first")
  void groupsStartsAndFailures() {
    Job job = new Job(1000, 1);
    job.seconds = 60;
    job.lose(0, exit(1, "ConnectionError: connection closed by peer"));
    job.lose(3, exit(137));
    IntStream.range(4, 1000)
        .forEach(rank -> job.lose(rank, exit(1, "ConnectionError: connection closed by peer")));
    job.record(
        new WorldEvent.CausesChanged(
            WORLD,
            RootCauses.of(
                List.of(
                    RankFailure.ofProc(
                        WORLD.proc(0),
                        exit(1, "ConnectionError: connection closed by peer"),
                        job.now(),
                        "",
                        0),
                    RankFailure.ofProc(WORLD.proc(3), exit(137), job.now(), "", 0)))));
    List<String> before = job.lines();
    job.record(new WorldEvent.Evicted(WORLD, WorldProblems.none()));

    assertThat(job.lines()).hasSize(5).startsWith(before.toArray(String[]::new));
    assertThat(job.lines().get(1)).isEqualTo("START [0-999] started");
    assertThat(job.lines().get(2)).isEqualTo("FAILURE [3] was killed by signal 9");
    assertThat(job.lines().get(3)).startsWith("FAILURE [0, 4-999] then exited with code 1");
    assertThat(job.history.timeline(Optional.of(RankSet.range(5, 6))).entries())
        .extracting(entry -> entry.kind() + " " + entry.ranks())
        .containsExactly("WORLD ", "START 5", "FAILURE 5", "WORLD ");
  }

  @Test
  @DisplayName("an eviction is recorded with its cause")
  void namesTheCauseOfAnEviction() {
    Job job = new Job(1, 1);
    job.record(
        new WorldEvent.Evicted(
            WORLD, WorldProblems.of(new WorldCause.CreatorLost("a", "has terminated"))));

    assertThat(job.lines()).endsWith("WORLD [] evicted: its creator at a has terminated");
  }

  @Test
  @DisplayName("restarts, moves and checkpoints are told apart from failures")
  void namesPlannedChanges() {
    Job job = new Job(4, 1);
    job.lose(0, new ProcHealth.Restarting());
    job.join(0, "a");
    job.lose(1, new ProcHealth.Restarting());
    job.join(1, "b");
    job.record(new WorldEvent.Live(WORLD));
    job.record(new WorldEvent.Checkpointed(WORLD.proc(0), "step-7"));
    job.seconds = 60;
    job.lose(1, new ProcHealth.Expired(Optional.of("b")));
    job.seconds = 65;
    job.join(1, "a");
    job.seconds = 66;
    job.record(new WorldEvent.Live(WORLD));

    assertThat(job.lines().subList(2, job.lines().size()))
        .containsExactly(
            "RESTART [0] restarted on request",
            "MOVE [1] moved to another host",
            "CHECKPOINT [] committed checkpoint step-7",
            "FAILURE [1] lost with host b",
            "RESTART [1] restarted on another host",
            "WORLD [] recovered");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 60})
  @DisplayName("a crash loop with checkpoints is merged, except for the first failure")
  void mergesRepetitions(int period) {
    Job job = new Job(2, 1);
    for (int i = 0; i < 300; i++) {
      job.seconds += period;
      job.record(new WorldEvent.Checkpointed(WORLD.proc(0), "step-" + i));
      job.lose(1, exit(1));
      job.join(1, "a");
      job.record(new WorldEvent.Live(WORLD));
    }
    job.record(new WorldEvent.Stopped(WORLD));

    assertThat(job.lines())
        .hasSizeLessThanOrEqualTo(period == 1 ? 8 : Entries.MAX_ENTRIES)
        .startsWith("WORLD [] created with shape " + Shape.of(2))
        .anyMatch(line -> line.startsWith("CHECKPOINT [] committed checkpoint step-299"))
        .anyMatch(line -> line.startsWith("FAILURE [1] exited with code 1 (latest of "))
        .endsWith("WORLD [] stopped");
    assertThat(job.entries())
        .filteredOn(entry -> entry.kind() == Kind.FAILURE)
        .first()
        .extracting(TimelineEntry::to)
        .isEqualTo(START.plusSeconds(period));
    assertThat(job.history.timeline(Optional.empty()).omitted()).isZero();
  }

  @Test
  @DisplayName("if nothing repeats, entries between the first and the latest are omitted")
  void omitsTheMiddle() {
    Job job = new Job(2, 1);
    for (int i = 0; i < 250; i++) {
      job.seconds += 60;
      FailedActor failed =
          new FailedActor(WORLD.proc(1).actor("a", 0), "Error: " + "x".repeat(i), job.now());
      job.record(new WorldEvent.ActorFailed(failed));
    }
    job.record(new WorldEvent.Stopped(WORLD));

    assertThat(job.lines())
        .hasSize(Entries.MAX_ENTRIES)
        .startsWith("WORLD [] created with shape " + Shape.of(2))
        .contains("FAILURE [1] actor a failed: Error: ")
        .endsWith("WORLD [] stopped");
    assertThat(job.history.timeline(Optional.empty()).omitted()).isEqualTo(53);
  }

  @Test
  @DisplayName("a state reveals the failures and restarts that were missed, once")
  void catchesUpFromAState() {
    RankFailure failure = RankFailure.ofProc(WORLD.proc(0), exit(3), START.plusSeconds(10), "a", 1);
    ProcInfo restarted =
        new ProcInfo(
            WORLD.proc(0),
            new Incarnation(9, 1),
            "a",
            1,
            Job.ADDRESS,
            Labels.none(),
            new ProcHealth.Alive(),
            Optional.empty(),
            List.of());
    WorldSnapshot state =
        new WorldSnapshot(
            WORLD,
            Shape.of(1),
            new WorldStatus.Live(),
            Labels.none(),
            List.of(),
            List.of(restarted),
            List.of(),
            RootCauses.of(List.of(failure)));
    Job job = new Job(1, 1);
    WorldHistory late = new WorldHistory(WORLD);
    for (int seconds : List.of(60, 120)) {
      job.history.observe(START.plusSeconds(seconds), state);
      late.observe(START.plusSeconds(seconds), state);
    }

    assertThat(job.lines())
        .hasSize(5)
        .endsWith("FAILURE [0] exited with code 3", "RESTART [0] restarted", "WORLD [] recovered");
    assertThat(job.entries().get(2).from()).isEqualTo(failure.at());
    assertThat(late.timeline(Optional.empty()).entries())
        .extracting(TimelineEntry::kind)
        .containsExactly(Kind.FAILURE, Kind.WORLD, Kind.WORLD);
  }
}
