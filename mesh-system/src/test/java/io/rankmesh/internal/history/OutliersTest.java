package io.rankmesh.internal.history;

import static io.rankmesh.internal.diagnostics.WorldUsage.Measure.CPU;
import static io.rankmesh.internal.diagnostics.WorldUsage.Measure.HEAP;
import static io.rankmesh.internal.diagnostics.WorldUsage.Measure.MEMORY;
import static io.rankmesh.internal.diagnostics.WorldUsage.Measure.WAIT;
import static io.rankmesh.internal.history.Job.MB;
import static io.rankmesh.internal.history.Job.START;
import static io.rankmesh.internal.history.Job.WORLD;
import static io.rankmesh.internal.history.Job.exit;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.diagnostics.WorldTimeline.TimelineEntry;
import io.rankmesh.internal.diagnostics.WorldTimeline.TimelineEntry.Kind;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.diagnostics.WorldUsage.Usage;
import io.rankmesh.internal.diagnostics.WorldUsage.UsageOutlier;
import io.rankmesh.topology.RankSet;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.LongToDoubleFunction;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OutliersTest {
  @ParameterizedTest
  @ValueSource(ints = {2, 4, 16})
  @DisplayName("a slow rank is named within two minutes, also if all ranks wait for a core")
  void namesAStraggler(int size) {
    for (double[] waits : new double[][] {{0.05, 0.8}, {0.3, 0.7}, {0.05, 0.4}}) {
      Job job = new Job(size, size);
      job.run(100, rank -> Map.of(WAIT, job.about(0.3, 0.15)));
      assertThat(job.alarms).isEmpty();

      job.run(120, rank -> Map.of(WAIT, job.about(waits[rank == 1 ? 0 : 1], 0.1)));
      assertThat(job.alarms).containsExactly("1 STRAGGLER");
    }
  }

  @Test
  @DisplayName("a straggler's period stays in the timeline, and explains the finished world")
  void remembersAStraggler() {
    Job job = new Job(4, 1).run(120, rank -> Map.of(WAIT, rank == 2 ? 0.03 : 0.82));
    job.run(60, rank -> Map.of(WAIT, 0.1));
    assertThat(job.outliers()).isEmpty();
    job.record(new WorldEvent.Completed(WORLD));

    String text =
        "held up the others in collectives for 115 s: they waited 82 % of the time, while it waited"
            + " 3 %";
    RankSet slow = RankSet.range(2, 3);
    assertThat(job.outliers())
        .containsExactly(new UsageOutlier(slow, UsageOutlier.Kind.STRAGGLER, WAIT, text));
    assertThat(job.entries())
        .filteredOn(entry -> entry.kind() == Kind.STRAGGLER)
        .containsExactly(
            new TimelineEntry(
                START.plusSeconds(5), START.plusSeconds(120), Kind.STRAGGLER, slow, text));
  }

  @Test
  void namesAStragglerWhoseStepsAreLongerThanASample() {
    Job job = new Job(4, 1);
    job.run(600, rank -> Map.of(WAIT, rank != 3 && job.seconds % 30 >= 10 ? 1.0 : 0.0));

    assertThat(job.alarms).containsExactly("3 STRAGGLER");
    assertThat(job.entries()).filteredOn(entry -> entry.kind() == Kind.STRAGGLER).hasSize(1);
  }

  @Test
  @DisplayName("pauses, noise and ranks that take turns in being slow are no stragglers")
  void ignoresShortWaits() {
    Job pauses = new Job(4, 1);
    pauses.run(600, rank -> Map.of(WAIT, rank != 0 && pauses.seconds % 60 < 8 ? 1.0 : 0.05));
    Job turns = new Job(2, 1);
    turns.run(600, rank -> Map.of(WAIT, turns.seconds / 5 % 2 == rank ? 0.05 : 0.8));
    Job noise = new Job(8, 1);
    noise.run(1800, rank -> Map.of(WAIT, noise.about(0.5, 0.25), CPU, noise.about(0.3, 0.2)));

    assertThat(List.of(pauses, turns, noise)).allSatisfy(job -> assertThat(job.alarms).isEmpty());
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 4, 16})
  @DisplayName("a leak is named within two minutes, also if it begins late")
  void namesALeak(int size) {
    Job job = new Job(size, size);
    job.run(310, rank -> Map.of(MEMORY, job.about(210 * MB, MB / 4)));
    job.run(120, rank -> Map.of(MEMORY, (rank == 1 ? 210 + 2.0 * (job.seconds - 310) : 210) * MB));

    assertThat(job.alarms).containsExactly("1 MEMORY_GROWTH");
    assertThat(job.outliers().get(0).text())
        .matches("grew by 10. MiB/min for 100 s, to 429 MiB of memory");
  }

  @Test
  @DisplayName("a leak is found over hours, below an early peak, and under a sawtooth")
  void namesHiddenLeaks() {
    assertThat(oneOfFour(MEMORY, 4 * 3600, t -> 500 + t / 60.0)).containsExactly("1 MEMORY_GROWTH");
    assertThat(oneOfFour(MEMORY, 120, t -> t < 10 ? 2000 : 100 + t))
        .containsExactly("1 MEMORY_GROWTH");
    assertThat(oneOfFour(HEAP, 120, t -> 100 + t / 3.0)).containsExactly("1 MEMORY_GROWTH");
    assertThat(oneOfFour(HEAP, 3600, t -> 100 + t / 10.0 + t % 70))
        .containsExactly("1 MEMORY_GROWTH");
    assertThat(oneOfFour(HEAP, 300, t -> 100 + t + t % 20 * 3)).containsExactly("1 MEMORY_GROWTH");
  }

  @Test
  @DisplayName("a leak in a heap that is already committed is named within two minutes")
  void namesAHeapLeak() {
    Job job = new Job(4, 1);
    job.run(
        120,
        rank ->
            Map.of(
                MEMORY, 900 * MB, HEAP, job.about((20 + (rank == 1 ? job.seconds : 0)) * MB, MB)));

    assertThat(job.outliers()).extracting(UsageOutlier::measure).containsExactly(HEAP);
    assertThat(job.alarms).containsExactly("1 MEMORY_GROWTH");
  }

  @Test
  @DisplayName("warm-up, a load of data, a sawtooth and noise are no leaks")
  void ignoresHealthyGrowth() {
    Job noise = new Job(8, 1);
    noise.run(1800, rank -> Map.of(HEAP, noise.about(300 * MB, 200 * MB)));
    Job jvms = new Job(4, 1);
    jvms.run(
        600,
        rank ->
            Map.of(
                HEAP,
                20 * MB,
                MEMORY,
                (100 + (rank == 0 ? 10 : 1) * Math.min(jvms.seconds, 90)) * MB));

    assertThat(noise.alarms).isEmpty();
    assertThat(jvms.alarms).isEmpty();
    assertThat(oneOfFour(MEMORY, 600, t -> 500 - 400 * Math.exp(-t / 15.0))).isEmpty();
    assertThat(oneOfFour(MEMORY, 600, t -> 100 + 15 * Math.log(t))).isEmpty();
    assertThat(oneOfFour(MEMORY, 600, t -> 100 + 200 * Math.min(14, Math.max(0, t - 100))))
        .isEmpty();
    assertThat(oneOfFour(HEAP, 900, t -> 100 + (t + 50) % 60 * 5)).isEmpty();
  }

  /** Returns the alarms of a world in which rank 1 has these megabytes over time. */
  private static List<String> oneOfFour(
      Measure size, long seconds, LongToDoubleFunction megabytes) {
    Job job = new Job(4, seconds);
    job.interval = seconds > 3600 ? 20 : job.interval;
    job.run(
        seconds,
        rank ->
            Map.of(
                size,
                job.about(MB * (rank == 1 ? megabytes.applyAsDouble(job.seconds) : 100), MB)));
    return List.copyOf(job.alarms);
  }

  @Test
  void namesAllRanksThatLeakUntilTheyStopGrowing() {
    Job job = new Job(4, 1);
    job.run(120, rank -> Map.of(HEAP, (100 + (rank + 1) * job.seconds) * MB));
    assertThat(job.alarms).containsExactly("0-3 MEMORY_GROWTH");
    assertThat(job.outliers().get(0).text()).endsWith("measured for rank 3");

    assertThat(job.run(40, rank -> Map.of(HEAP, (220 + rank * 120) * MB)).outliers()).isEmpty();
  }

  @Test
  void aLongSawtoothIsNoLeakAfterItsFirstCollection() {
    Job job = new Job(1, 1);
    IntFunction<Map<Measure, Double>> heap = rank -> Map.of(HEAP, (100 + job.seconds % 300) * MB);
    job.run(300, heap).alarms.clear();

    assertThat(job.run(7200, heap).alarms).isEmpty();
  }

  @Test
  @DisplayName("a leak in a shared JVM names all its ranks")
  void namesASharedJvm() {
    Job job = new Job(8, 1);
    job.sample(
        120,
        () ->
            List.of(
                new Usage(RankSet.range(0, 4), true, Map.of(HEAP, 50 * MB)),
                new Usage(RankSet.range(4, 8), true, Map.of(HEAP, (50 + 3 * job.seconds) * MB))));

    assertThat(job.alarms).containsExactly("4-7 MEMORY_GROWTH");
    assertThat(job.outliers().get(0).text()).contains("shared JVM");
  }

  @Test
  @DisplayName("a shared JVM that leaks again after its restart is found again")
  void forgetsARestartedSharedJvm() {
    Job job = new Job(2, 1);
    RankSet ranks = RankSet.range(0, 2);
    job.sample(600, () -> List.of(new Usage(ranks, true, Map.of(HEAP, 3 * job.seconds * MB))));
    ranks.stream().forEach(rank -> job.lose(rank, exit(137)));
    ranks.stream().forEach(rank -> job.join(rank, "a"));

    job.sample(
        120, () -> List.of(new Usage(ranks, true, Map.of(HEAP, 3 * (job.seconds - 600) * MB))));

    assertThat(job.outliers()).extracting(UsageOutlier::ranks).containsExactly(ranks);
  }

  @Test
  @DisplayName("a rank that was killed keeps its memory and its outlier until it restarts")
  void explainsADeadRank() {
    Job job = new Job(2, 1);
    job.run(120, rank -> Map.of(CPU, 1.0, MEMORY, (100 + rank * 5 * job.seconds) * MB));
    job.run(2, rank -> rank == 1 ? Map.of(CPU, 0.5) : Map.of(CPU, 1.0, MEMORY, 100 * MB));
    job.lose(1, exit(137));
    job.run(600, rank -> rank == 1 ? Map.of() : Map.of(MEMORY, 100 * MB));

    assertThat(job.history.usage().ranks().get(1).values()).isEqualTo(Map.of(MEMORY, 700 * MB));
    assertThat(job.outliers()).extracting(UsageOutlier::ranks).containsExactly(RankSet.range(1, 2));

    job.join(1, "a");
    job.alarms.clear();
    assertThat(job.run(60, rank -> Map.of(MEMORY, 100 * MB)).alarms).isEmpty();
  }

  @Test
  @DisplayName("a finished world has the last sample of each rank, and its outliers")
  void explainsAFinishedWorld() {
    Job job = new Job(2, 1);
    job.run(120, rank -> Map.of(CPU, 1.0, MEMORY, (100 + rank * 5 * job.seconds) * MB));
    job.record(new WorldEvent.ProcCompleted(WORLD.proc(1)));
    job.run(10, rank -> rank == 1 ? Map.of() : Map.of(MEMORY, 100 * MB));
    assertThat(job.history.usage().ranks()).hasSize(1);
    assertThat(job.outliers()).isEmpty();

    job.record(new WorldEvent.Stopped(WORLD));
    job.run(10, rank -> Map.of(MEMORY, MB));
    assertThat(job.history.usage().ranks())
        .extracting(Usage::values)
        .containsExactly(Map.of(MEMORY, 100 * MB), Map.of(CPU, 1.0, MEMORY, 700 * MB));
    assertThat(job.outliers()).extracting(UsageOutlier::ranks).containsExactly(RankSet.range(1, 2));
  }

  @Test
  void aStragglerOutlastsAFewMissingSamplesButNotMany() {
    Job job = new Job(4, 1);
    IntFunction<Map<Measure, Double>> waits = rank -> Map.of(WAIT, rank == 2 ? 0.0 : 0.8);
    job.run(100, waits).run(20, rank -> Map.of());
    assertThat(job.outliers()).hasSize(1);

    assertThat(job.run(60, rank -> Map.of(CPU, 0.0)).outliers()).isEmpty();
  }
}
