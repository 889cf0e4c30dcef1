package io.rankmesh.report;

import io.rankmesh.Mesh;
import io.rankmesh.admin.Measure;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldTimeline;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/** Adds the latest events, the resource usage and the outliers to the report of a world. */
public final class HistoryReport {
  private static final int EVENTS = 10;
  private static final int TOP_RANKS = 10;

  private HistoryReport() {}

  /**
   * Reads the history of a world, and returns the extended report. If the recorder does not reply,
   * the text says so.
   *
   * @param report of the world; its JSON object is modified
   * @param finishedId as for {@link io.rankmesh.MeshAdmin#timeline}
   */
  public static CompletableFuture<Report> extend(
      Report report, Mesh mesh, WorldSnapshot state, Optional<String> finishedId) {
    WorldId world = state.world();
    boolean isOver = finishedId.isPresent() || state.status().isOver();
    return mesh.admin()
        .usage(world, finishedId)
        .thenApply(usage -> isOver ? usage : UsageReport.current(usage, state))
        .thenCombine(
            mesh.admin().timeline(SliceName.all(world), finishedId),
            (usage, timeline) -> extend(report, new UsageReport(usage), timeline))
        .orTimeout(LatestReply.timeout(mesh).toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(failure -> withoutHistory(report, world, failure));
  }

  private static Report withoutHistory(Report report, WorldId world, Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    String why = cause instanceof TimeoutException ? LatestReply.NO_REPLY : cause.getMessage();
    WorldTimeline none = new WorldTimeline(world, List.of(), 0, List.of());
    return new Report(
        report.text() + "\n\nusage and timeline are unknown: " + why,
        extend(report, UsageReport.unknown(world), none).json(),
        report.problems());
  }

  static Report extend(Report report, UsageReport usage, WorldTimeline timeline) {
    List<Outlier> outliers = Outlier.merge(timeline.world(), usage.outliers(), List.of());
    String totals = usage.totals().isEmpty() ? "" : "all ranks: " + usage.totals() + "\n";
    return new Report(
        Words.blocks(
            List.of(
                report.text(),
                TimelineReport.text(timeline, EVENTS),
                totals + String.join("\n", usage.table(Measure.CPU, TOP_RANKS + 2)),
                Words.printable(
                    outliers.stream().map(Outlier::line).collect(Collectors.joining("\n"))))),
        ((Json) report.json())
            .with("timeline", TimelineReport.json(TimelineReport.last(timeline, EVENTS)))
            .with("usage", usage.json())
            .with("topRanks", usage.topRanks(Measure.CPU, TOP_RANKS))
            .with("outliers", outliers.stream().map(Outlier::json).toList()),
        report.problems());
  }
}
