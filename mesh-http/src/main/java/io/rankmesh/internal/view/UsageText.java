package io.rankmesh.internal.view;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.diagnostics.WorldUsage.UsageOutlier;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Renders resource usage and outliers. */
final class UsageText {
  /** Explains the mark of a shared value. */
  static final String SHARED_NOTE = "* of a JVM that several ranks share";

  /** Number of characters after which a list of ranks is cut short in a table. */
  private static final int MAX_RANKS_TEXT = 12;

  private UsageText() {}

  /** Returns text such as {@code CPU 380%, memory 1.2 GiB}; empty without samples. */
  static String totals(UsageView usage) {
    return Stream.of(Measure.CPU, Measure.MEMORY)
        .filter(usage.aggregates()::containsKey)
        .map(measure ->
            (measure == Measure.CPU ? "CPU " : "memory ")
                + value(
                    measure,
                    requireNonNull(usage.aggregates().get(measure)).total(),
                    usage.isShared(measure)))
        .collect(Collectors.joining(", "));
  }

  static Table.Quantity cell(RankUsage usage, Measure measure) {
    return new Table.Quantity(
        usage
            .value(measure)
            .map(amount -> value(measure, amount, usage.shared().contains(measure)))
            .orElse("-"));
  }

  private static String value(Measure measure, double value, boolean isShared) {
    return Measures.text(measure, value) + (isShared ? "*" : "");
  }

  /**
   * Returns a table of the top ranks.
   *
   * @param maxLines includes the header and the last line, which counts the omitted ranks
   * @return empty without samples, or if no row fits
   */
  static List<String> table(WorldId world, UsageView usage, Measure order, int maxLines) {
    List<UsageView.Row> rows = usage.rows().stream().sorted(UsageView.by(order)).toList();
    int shown = Math.min(rows.size(), maxLines - 2);
    if (shown <= 0) {
      return List.of();
    }
    List<Measure> measures = usage.measures();
    Table table =
        new Table(
            Stream.concat(Stream.of("RANK"), measures.stream().map(Measure::name))
                .toArray(String[]::new));
    for (UsageView.Row row : rows.subList(0, shown)) {
      Stream<Object> values = measures.stream().map(measure -> cell(row.usage(), measure));
      table.row(Stream.concat(Stream.of(name(world, row.ranks())), values).toArray());
    }
    int others = rows.stream().skip(shown).mapToInt(row -> row.ranks().size()).sum();
    String note =
        (others == 0 ? "" : "and " + Words.count(others, "more rank") + ", ")
            + ("sorted by " + Measures.key(order))
            + (measures.stream().anyMatch(usage::isShared) ? "; " + SHARED_NOTE : "");
    return Stream.concat(table.text().lines(), Stream.of(note)).toList();
  }

  private static String name(WorldId world, RankSet ranks) {
    String all = ranks.toString();
    int cut = all.indexOf(", ", MAX_RANKS_TEXT);
    return world + "[" + (cut < 0 ? all : all.substring(0, cut) + ", ...") + "]";
  }

  /** Returns a line such as {@code SLOW train[3].trainer: busy for 61 s}. */
  static String outlier(WorldId world, Outlier outlier) {
    boolean isGrowing = outlier.kind().equals(Optional.of(UsageOutlier.Kind.MEMORY_GROWTH));
    String separator = outlier.kind().isPresent() ? " " : outlier.isActor() ? "." : ": ";
    return "%s  %s[%s]%s%s"
        .formatted(
            isGrowing ? "MEMORY" : "SLOW", world, outlier.ranks(), separator, outlier.text());
  }
}
