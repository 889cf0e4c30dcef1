package io.rankmesh.internal.view;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.diagnostics.WorldUsage;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * The latest values of all ranks of a world.
 *
 * @param measures for each measure that has samples, a list whose index is the rank
 * @param shared the ranks that have values of a shared JVM
 */
public record UsageByRank(
    WorldId world,
    Optional<Instant> at,
    Map<Measure, List<Optional<Double>>> measures,
    RankSet shared,
    List<Outlier> outliers) {

  /**
   * Returns the values of some ranks.
   *
   * @param size the number of ranks of the world, and the length of the lists
   */
  public static UsageByRank of(WorldUsage usage, int size, IntPredicate isWanted) {
    Map<Integer, RankUsage> ranks = RankUsage.byRank(usage);
    ranks.keySet().removeIf(rank -> rank >= size || !isWanted.test(rank));
    Map<Measure, List<Optional<Double>>> measures = new EnumMap<>(Measure.class);
    for (Measure measure : Aggregate.of(usage).keySet()) {
      measures.put(
          measure,
          IntStream.range(0, size)
              .mapToObj(rank -> ranks.getOrDefault(rank, RankUsage.UNKNOWN).value(measure))
              .toList());
    }
    return new UsageByRank(
        usage.world(),
        usage.ranks().isEmpty() ? Optional.empty() : Optional.of(usage.at()),
        measures,
        RankSet.of(
            ranks.keySet().stream()
                .filter(rank -> !requireNonNull(ranks.get(rank)).shared().isEmpty())
                .toList()),
        Outlier.of(usage).stream()
            .filter(outlier ->
                outlier.ranks().stream().anyMatch(rank -> rank < size && isWanted.test(rank)))
            .toList());
  }
}
