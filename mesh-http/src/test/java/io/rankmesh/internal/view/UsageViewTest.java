package io.rankmesh.internal.view;

import static io.rankmesh.internal.diagnostics.WorldUsage.Measure.CPU;
import static io.rankmesh.internal.diagnostics.WorldUsage.Measure.HEAP;
import static io.rankmesh.internal.diagnostics.WorldUsage.Measure.MEMORY;
import static io.rankmesh.internal.diagnostics.WorldUsage.Measure.WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.diagnostics.WorldTimeline;
import io.rankmesh.internal.diagnostics.WorldTimeline.Series;
import io.rankmesh.internal.diagnostics.WorldTimeline.TimelineEntry;
import io.rankmesh.internal.diagnostics.WorldUsage;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.diagnostics.WorldUsage.Usage;
import io.rankmesh.internal.diagnostics.WorldUsage.UsageOutlier;
import io.rankmesh.internal.diagnostics.WorldUsage.UsageOutlier.Kind;
import io.rankmesh.topology.RankSet;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Resource usage, outliers and timelines, as text and JSON. */
class UsageViewTest {
  private static final Instant NOW = Instant.parse("2026-11-21T17:00:42Z");
  private static final double MIB = 1 << 20;

  /** Four local procs on two hosts. The others wait for rank 2. */
  private static final WorldUsage LOCAL =
      report(
          List.of(
              new Usage(RankSet.range(0, 2), false, Map.of(CPU, 0.1, WAIT, 0.9)),
              new Usage(RankSet.range(0, 3), true, Map.of(MEMORY, 300 * MIB, HEAP, 20 * MIB)),
              new Usage(rank(2), false, Map.of(CPU, 0.98765, WAIT, 0.0)),
              new Usage(rank(3), false, Map.of(CPU, 0.2)),
              new Usage(rank(3), true, Map.of(MEMORY, 100 * MIB))),
          outlier(2, Kind.STRAGGLER, WAIT, "held up the others"));

  private static WorldUsage report(List<Usage> samples, UsageOutlier... outliers) {
    return new WorldUsage(Scenes.TRAIN, NOW, samples, List.of(outliers));
  }

  private static RankSet rank(int rank) {
    return RankSet.range(rank, rank + 1);
  }

  private static UsageOutlier outlier(int rank, Kind kind, Measure measure, String text) {
    return new UsageOutlier(rank(rank), kind, measure, text);
  }

  private static String json(Record view) {
    return JsonWriter.line(view).replace('"', '\'');
  }

  @Test
  @DisplayName("aggregates count each rank, but a shared JVM only once")
  void aggregates() {
    assertThat(json(UsageView.of(LOCAL, CPU, 0, List.of())))
        .contains(
            "'cpu':{'total':1.388,'min':0.1,'median':0.15,'max':0.988,'maxRank':2}",
            "'memory':{'total':419430400,'min':104857600,'median':209715200,")
        .doesNotContain("gc");
  }

  @Test
  @DisplayName("each measure is an array by rank, with null for ranks without a value")
  void listsAllRanks() {
    assertThat(json(UsageByRank.of(LOCAL, 5, rank -> rank > 0)))
        .contains(
            "'cpu':[null,0.1,0.988,0.2,null]",
            "'wait':[null,0.9,0,null,null]",
            "'shared':'1-3'",
            "{'ranks':'2','text':'held up the others','kind':'STRAGGLER','measure':'wait'}");
    assertThat(json(UsageByRank.of(LOCAL, 2, rank -> true)))
        .as("a world that has shrunk since the sample")
        .contains("'cpu':[0.1,0.1]", "'outliers':[]");
  }

  @Test
  @DisplayName("the usage of 10,000 ranks takes less than 10 bytes for each value")
  void isCompact() {
    List<Usage> samples =
        IntStream.range(0, 10_000)
            .mapToObj(i -> new Usage(rank(i), false, Map.of(CPU, i / 7e3, MEMORY, 1e9 + i / 7.0)))
            .toList();

    assertThat(json(UsageByRank.of(report(samples), 10_000, rank -> true)))
        .hasSizeLessThan(200_000);
  }

  @Test
  @DisplayName("the table marks shared values, and starts with the rank that waits least")
  void marksSharedValues() {
    UsageView usage = UsageView.of(LOCAL, CPU, 1, List.of());

    assertThat(UsageText.table(Scenes.TRAIN, usage, WAIT, 4))
        .containsExactly(
            "RANK        CPU    MEMORY       HEAP  WAIT",
            "train[2]    99%  300 MiB*  20.0 MiB*    0%",
            "train[0-1]  10%  300 MiB*  20.0 MiB*   90%",
            "and 1 more rank, sorted by wait; * of a JVM that several ranks share");
    assertThat(UsageText.table(Scenes.TRAIN, usage, WAIT, 2)).isEmpty();
    assertThat(json(usage.topRanks().get(0)))
        .startsWith(
            "{'ranks':'2','usage':{'shared':['memory','heap'],'cpu':0.988,'memory':314572800,")
        .endsWith("'gc':null,'traffic':null,'wait':0}}");
  }

  @Test
  @DisplayName("the usage and the stacks of a rank make one outlier, the most telling first")
  void mergesOutliers() {
    List<UsageOutlier> usage =
        List.of(
            outlier(2, Kind.STRAGGLER, WAIT, "held up the others"),
            outlier(5, Kind.MEMORY_GROWTH, MEMORY, "grew by 1 GiB"));
    List<Outlier> stacks =
        List.of(
            new Outlier(rank(0), "does not reply", Optional.empty(), Optional.empty(), false),
            new Outlier(
                rank(2), "trainer: busy at load", Optional.empty(), Optional.empty(), true));

    assertThat(Outlier.merge(usage, stacks))
        .extracting(outlier -> UsageText.outlier(Scenes.TRAIN, outlier))
        .containsExactly(
            "SLOW  train[2] held up the others; trainer: busy at load",
            "MEMORY  train[5] grew by 1 GiB",
            "SLOW  train[0]: does not reply");
  }

  @Test
  @DisplayName("the overview has the totals, the outliers and the top ranks of a world")
  void extendsTheOverview() {
    Rendered overview =
        Rendered.overview(
            new MeshReading(
                Scenes.snapshot(Scenes.UNHEALTHY), Map.of(), Map.of(Scenes.TRAIN, LOCAL), NOW));

    assertThat(overview.text())
        .contains("  CPU 129%, memory 400 MiB*\n", "\nSLOW  train[2] held up the others\n")
        .containsPattern("WAIT\ntrain\\[2] +99%");
    assertThat(overview.jsonLine().replace('"', '\''))
        .contains("'kind':'STRAGGLER'", "'usage':{'cpu':{'total':1.288,", "'topRanks':[{");
  }

  @Test
  @DisplayName("a timeline has an array for each statistic; a world its last events")
  void showsATimeline() {
    List<TimelineEntry> entries =
        IntStream.range(0, 12)
            .mapToObj(i ->
                new TimelineEntry(
                    NOW, NOW.plusSeconds(i), TimelineEntry.Kind.FAILURE, rank(i), "exited"))
            .toList();
    Series.Point point = new Series.Point(Instant.ofEpochMilli(7), 0, 0.12345, 1, 2.5, 3, 4);
    WorldTimeline timeline =
        new WorldTimeline(Scenes.TRAIN, entries, 3, List.of(new Series(CPU, List.of(point))));

    assertThat(json(TimelineView.of(timeline)))
        .endsWith(
            "'omitted':3,'series':{'cpu':{'at':[7],'min':[0],'median':[0.123],'max':[1],"
                + "'total':[2.5],'minRank':[3],'maxRank':[4]}}}");
    assertThat(
            Rendered.history(
                    WorldWithHistory.of(WorldDetails.of(Scenes.UNHEALTHY), LOCAL, timeline))
                .text())
        .contains("FAILURE  11     exited (11s)\nand 5 earlier events", "all ranks: CPU 139%")
        .doesNotContain("FAILURE  1 ")
        .endsWith("SLOW  train[2] held up the others");
  }
}
