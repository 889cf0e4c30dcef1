package io.rankmesh.internal.view;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.diagnostics.WorldUsage;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.diagnostics.WorldUsage.Usage;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;

/**
 * The latest values of one measure over the ranks of a world, in the unit of the measure. A JVM
 * that ranks share counts once.
 *
 * @param maxRank a rank that has the highest value
 */
public record Aggregate(double total, double min, double median, double max, int maxRank) {

  /** Returns the aggregate of each measure that has samples. */
  public static Map<Measure, Aggregate> of(WorldUsage usage) {
    Map<Measure, Aggregate> aggregates = new EnumMap<>(Measure.class);
    for (Measure measure : Measure.values()) {
      List<Usage> ascending =
          usage.ranks().stream()
              .filter(sample -> sample.values().containsKey(measure))
              .sorted(Comparator.comparing(sample -> sample.values().get(measure)))
              .toList();
      if (!ascending.isEmpty()) {
        aggregates.put(measure, of(measure, ascending));
      }
    }
    return aggregates;
  }

  private static Aggregate of(Measure measure, List<Usage> ascending) {
    double[] values =
        ascending.stream()
            .flatMapToDouble(sample ->
                DoubleStream.generate(() -> requireNonNull(sample.values().get(measure)))
                    .limit(sample.isShared() ? 1 : sample.ranks().size()))
            .toArray();
    int last = values.length - 1;
    return new Aggregate(
        DoubleStream.of(values).sum(),
        values[0],
        (values[last / 2] + values[(last + 1) / 2]) / 2,
        values[last],
        ascending.getLast().ranks().stream().findFirst().orElseThrow());
  }
}
