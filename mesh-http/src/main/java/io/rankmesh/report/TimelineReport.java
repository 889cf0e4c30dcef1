package io.rankmesh.report;

import io.rankmesh.admin.Series;
import io.rankmesh.admin.TimelineEntry;
import io.rankmesh.admin.WorldTimeline;
import java.time.Duration;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** What has happened in a world, and the resources that it has used over time. */
public final class TimelineReport {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);

  private TimelineReport() {}

  /** Returns the report. Only the JSON has the series, as one array for each statistic. */
  public static Report of(WorldTimeline timeline) {
    Json series = new Json();
    timeline.series().forEach(one -> series.with(Measures.key(one.measure()), json(one)));
    return new Report(
        text(timeline, timeline.entries().size()),
        new Json()
            .with("world", timeline.world())
            .with("entries", json(timeline.entries()))
            .with("omitted", timeline.omitted())
            .with("series", series));
  }

  /** Returns a table of the last entries, in local time; empty if there are none. */
  static String text(WorldTimeline timeline, int count) {
    List<TimelineEntry> shown = last(timeline, count);
    Table table = new Table("TIME", "EVENT", "RANKS", "");
    for (TimelineEntry entry : shown) {
      Duration length = Duration.between(entry.from(), entry.to());
      table.row(
          TIME.format(entry.from().atZone(ZoneId.systemDefault())),
          entry.kind(),
          entry.ranks().isEmpty() ? "-" : entry.ranks(),
          entry.text() + (length.toSeconds() == 0 ? "" : " (" + Words.time(length) + ")"));
    }
    int earlier = timeline.omitted() + timeline.entries().size() - shown.size();
    String others = earlier == 0 ? "" : "\nand " + Words.count(earlier, "earlier event");
    return shown.isEmpty() ? "" : table.text() + others;
  }

  static List<TimelineEntry> last(WorldTimeline timeline, int count) {
    List<TimelineEntry> all = timeline.entries();
    return all.subList(Math.max(0, all.size() - count), all.size());
  }

  static List<Json> json(List<TimelineEntry> entries) {
    return entries.stream()
        .map(
            entry ->
                new Json()
                    .with("from", entry.from().toString())
                    .with("to", entry.to().toString())
                    .with("kind", entry.kind())
                    .with("ranks", entry.ranks().toString())
                    .with("text", entry.text()))
        .toList();
  }

  private static Json json(Series series) {
    List<Series.Point> points = series.points();
    return new Json()
        .with("at", points.stream().map(point -> point.at().toEpochMilli()).toList())
        .with("min", values(series, Series.Point::min))
        .with("median", values(series, Series.Point::median))
        .with("max", values(series, Series.Point::max))
        .with("total", values(series, Series.Point::total))
        .with("minRank", points.stream().map(Series.Point::minRank).toList())
        .with("maxRank", points.stream().map(Series.Point::maxRank).toList());
  }

  private static List<Number> values(Series series, ToDoubleFunction<Series.Point> statistic) {
    return series.points().stream()
        .map(point -> Measures.rounded(series.measure(), statistic.applyAsDouble(point)))
        .toList();
  }
}
