package io.rankmesh.internal.view;

import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.diagnostics.Inspection;
import io.rankmesh.internal.diagnostics.MeshLinks;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.internal.diagnostics.WorldUsage;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Map;
import java.util.function.Function;

/** A view as text and as JSON. */
record Rendered(String text, String jsonLine) {
  static <V extends Record> Rendered of(V view, Function<V, String> text) {
    return new Rendered(text.apply(view), JsonWriter.line(view));
  }

  static Rendered world(WorldSnapshot world) {
    return of(WorldDetails.of(world), view -> TextRenderer.world(view, Instant.EPOCH));
  }

  static Rendered worlds(SystemSnapshot system) {
    return of(WorldSummary.All.of(system), TextRenderer::worlds);
  }

  static Rendered history(WorldWithHistory history) {
    return of(history, view -> TextRenderer.history(view, Instant.EPOCH));
  }

  static Rendered problems(WorldSnapshot world, ZoneId zone) {
    WorldSummary view = WorldSummary.of(world);
    return new Rendered(new ProblemsText(zone).of(view), JsonWriter.line(view.problems()));
  }

  static Rendered overview(MeshReading state) {
    return of(Overview.of(state, Measure.CPU), view -> OverviewText.of(view, Measure.CPU));
  }

  static Rendered procs(
      Inspection inspection, Map<WorldId, WorldUsage> usage, boolean listsActors) {
    return of(ProcsView.of(inspection, usage, listsActors), TextRenderer::procs);
  }

  static Rendered stacks(WorldStacks stacks, boolean full) {
    return of(StacksView.of(stacks), view -> TextRenderer.stacks(view, full));
  }

  static Rendered links(MeshLinks links) {
    return of(LinksView.of(links), TextRenderer::links);
  }

  static Rendered stop(ShutdownReport report) {
    return of(StopView.of(report, false), TextRenderer::stop);
  }

  static Rendered shutdown(ShutdownReport report) {
    return of(StopView.of(report, true), TextRenderer::stop);
  }
}
