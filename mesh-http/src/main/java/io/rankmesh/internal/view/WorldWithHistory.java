package io.rankmesh.internal.view;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.rankmesh.internal.diagnostics.WorldTimeline;
import io.rankmesh.internal.diagnostics.WorldTimeline.TimelineEntry;
import io.rankmesh.internal.diagnostics.WorldUsage;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import java.util.List;

/**
 * A world with its last events and its resource usage.
 *
 * @param omitted the number of earlier events
 * @param notes what is missing, and why
 * @param namesakes other finished worlds of this name, newest first
 */
public record WorldWithHistory(
    @JsonUnwrapped WorldDetails details,
    List<TimelineEntry> timeline,
    @JsonUnwrapped UsageView usage,
    int omitted,
    List<String> notes,
    @JsonIgnore List<WorldSummary> namesakes) {

  private static final int EVENTS = 10;
  static final int TOP_RANKS = 10;

  static WorldWithHistory of(WorldDetails details, WorldUsage usage, WorldTimeline timeline) {
    List<TimelineEntry> all = timeline.entries();
    int first = Math.max(0, all.size() - EVENTS);
    return new WorldWithHistory(
        details,
        all.subList(first, all.size()),
        UsageView.of(usage, Measure.CPU, TOP_RANKS, Outlier.of(usage)),
        timeline.omitted() + first,
        List.of(),
        List.of());
  }

  static WorldWithHistory unknown(WorldDetails details, String reason) {
    WorldUsage none = UsageView.noSamples(details.world().name());
    return new WorldWithHistory(
        details,
        List.of(),
        UsageView.of(none, Measure.CPU, TOP_RANKS, List.of()),
        0,
        List.of("usage and timeline are unknown: " + reason),
        List.of());
  }

  WorldWithHistory withNamesakes(List<WorldSummary> others) {
    return new WorldWithHistory(details, timeline, usage, omitted, notes, others);
  }
}
