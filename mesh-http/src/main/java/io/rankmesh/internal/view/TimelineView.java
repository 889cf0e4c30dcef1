package io.rankmesh.internal.view;

import io.rankmesh.internal.diagnostics.WorldTimeline;
import io.rankmesh.internal.diagnostics.WorldTimeline.Series;
import io.rankmesh.internal.diagnostics.WorldTimeline.TimelineEntry;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.topology.WorldId;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * What has happened in a world, and the resources that it has used over time.
 *
 * @param omitted the number of entries that were discarded
 */
public record TimelineView(
    WorldId world, List<TimelineEntry> entries, int omitted, Map<Measure, Columns> series) {

  /**
   * The points of a series, as one list for each statistic.
   *
   * @param at in milliseconds since 1970
   */
  public record Columns(
      List<Long> at,
      List<Double> min,
      List<Double> median,
      List<Double> max,
      List<Double> total,
      List<Integer> minRank,
      List<Integer> maxRank) {

    static Columns of(List<Series.Point> points) {
      return new Columns(
          points.stream().map(point -> point.at().toEpochMilli()).toList(),
          points.stream().map(Series.Point::min).toList(),
          points.stream().map(Series.Point::median).toList(),
          points.stream().map(Series.Point::max).toList(),
          points.stream().map(Series.Point::total).toList(),
          points.stream().map(Series.Point::minRank).toList(),
          points.stream().map(Series.Point::maxRank).toList());
    }
  }

  public static TimelineView of(WorldTimeline timeline) {
    Map<Measure, Columns> series = new EnumMap<>(Measure.class);
    timeline.series().forEach(one -> series.put(one.measure(), Columns.of(one.points())));
    return new TimelineView(timeline.world(), timeline.entries(), timeline.omitted(), series);
  }
}
