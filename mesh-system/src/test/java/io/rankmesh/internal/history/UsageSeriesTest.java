package io.rankmesh.internal.history;

import static io.rankmesh.internal.diagnostics.WorldUsage.Measure.CPU;
import static io.rankmesh.internal.diagnostics.WorldUsage.Measure.MEMORY;
import static io.rankmesh.internal.history.Job.START;
import static io.rankmesh.internal.history.Job.WORLD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.diagnostics.WorldTimeline.Series;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.diagnostics.WorldUsage.Usage;
import io.rankmesh.topology.RankSet;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class UsageSeriesTest {
  private static final Optional<RankSet> ALL = Optional.empty();

  @Test
  @DisplayName("the zero memory of an exiting process is no sample")
  void ignoresTheMemoryOfExitingProcesses() {
    Job job = new Job(1, 1);
    job.run(10, rank -> Map.of(MEMORY, 1e6)).run(5, rank -> Map.of(CPU, 0.1, MEMORY, 0.0));
    job.record(new WorldEvent.Stopped(WORLD));

    assertThat(job.points(MEMORY, ALL)).extracting(Series.Point::median).containsOnly(1e6);
    assertThat(job.history.usage().ranks().get(0).values()).containsEntry(MEMORY, 1e6);
  }

  @Test
  @DisplayName("a long life has few points, with its peaks and its recent samples")
  void keepsPeaksAndRecentSamples() {
    Job job = new Job(3, 1);
    job.run(8000, rank -> Map.of(CPU, job.seconds == 1005 ? rank * 4.0 : 1.0));

    List<Series.Point> points = job.points(CPU, ALL);
    assertThat(points).hasSizeBetween(200, UsageSeries.MAX_POINTS);
    assertThat(points.get(0).at()).isBefore(START.plusSeconds(100));
    assertThat(points.get(points.size() - 101).at()).isEqualTo(job.now().minusSeconds(500));
    assertThat(points)
        .filteredOn(point -> point.max() > 1)
        .singleElement()
        .extracting(
            Series.Point::max, Series.Point::maxRank, Series.Point::min, Series.Point::minRank)
        .containsExactly(8.0, 2, 0.0, 0);
    assertThat(points.get(0).total()).isCloseTo(3, within(1e-9));
  }

  @Test
  @DisplayName("a shared JVM counts once, and a sample of several ranks once for each")
  void countsASharedJvmOnce() {
    Job job = new Job(8, 1);
    job.sample(
        2,
        () ->
            List.of(
                new Usage(RankSet.range(0, 4), true, Map.of(MEMORY, 100.0)),
                new Usage(RankSet.range(4, 8), true, Map.of(MEMORY, 300.0)),
                new Usage(RankSet.range(0, 8), false, Map.of(CPU, 0.5))));

    Optional<RankSet> slice = Optional.of(RankSet.range(2, 7));
    assertThat(job.points(MEMORY, ALL))
        .containsExactly(new Series.Point(job.now(), 100, 200, 300, 400, 0, 4));
    assertThat(job.points(MEMORY, slice))
        .containsExactly(new Series.Point(job.now(), 100, 200, 300, 400, 2, 4));
    assertThat(job.points(CPU, ALL).get(0).total()).isEqualTo(4);
    assertThat(job.points(CPU, slice).get(0).total()).isEqualTo(2.5);
  }

  @Test
  @DisplayName("the series of single ranks stay within their budget when a world grows")
  void boundsTheSeriesOfRanks() {
    UsageSeries series = new UsageSeries();
    Map<Measure, Double> values = Map.of(CPU, 1.0, MEMORY, 5.0);
    Usage first = new Usage(RankSet.range(0, 1), false, values);
    long at = 0;
    while (at < 500) {
      series.add(++at, List.of(first));
    }
    assertThat(series.bytes()).isLessThan(150_000);

    while (at < 600) {
      series.add(++at, List.of(first, new Usage(RankSet.range(99_999, 100_000), false, values)));
      assertThat(series.bytes()).isLessThan(8_200_000);
    }
    assertThat(series.of(Optional.of(RankSet.range(99_999, 100_000)), Instant::ofEpochMilli))
        .hasSize(2)
        .allSatisfy(one ->
            assertThat(one.points())
                .hasSizeGreaterThan(2)
                .allMatch(point -> point.maxRank() == 99_999));
  }

  @Test
  @DisplayName("a world that reuses the name of a completed one during a gap is sampled")
  void samplesAWorldThatIsLiveAgain() {
    Job job = new Job(1, 1);
    job.record(new WorldEvent.Completed(WORLD));
    job.record(new WorldEvent.Live(WORLD));

    assertThat(job.run(10, rank -> Map.of(CPU, 1.0)).points(CPU, ALL)).hasSize(2);
  }

  @Test
  @DisplayName("a clock that is set back changes neither the order nor the age of the past")
  void survivesAClockChange() {
    Job job = new Job(1, 1);
    job.run(50, rank -> Map.of(CPU, 1.0));
    job.seconds -= 3600;
    job.run(50, rank -> Map.of(CPU, 2.0));
    job.record(new WorldEvent.Stopped(WORLD));

    List<Series.Point> points = job.points(CPU, ALL);
    assertThat(points).extracting(Series.Point::at).hasSize(20).isSorted().doesNotHaveDuplicates();
    assertThat(points.get(19).at()).isEqualTo(job.now());
    assertThat(job.entries().get(0).from())
        .isBetween(job.now().minusSeconds(100), points.get(0).at());
    assertThat(job.lines()).endsWith("WORLD [] stopped");
  }
}
