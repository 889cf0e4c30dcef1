package io.rankmesh.internal.view;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonIgnore;
import io.rankmesh.internal.diagnostics.WorldUsage;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.diagnostics.WorldUsage.Usage;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The latest values of one rank.
 *
 * @param shared the measures whose values are those of a JVM that the rank shares
 */
public record RankUsage(@JsonIgnore Map<Measure, Double> values, Set<Measure> shared) {
  static final RankUsage UNKNOWN = new RankUsage(Map.of(), Set.of());

  /** Returns the values of the ranks that have samples, in rank order. */
  static Map<Integer, RankUsage> byRank(WorldUsage usage) {
    Map<Integer, RankUsage> ranks = new TreeMap<>();
    for (Usage sample : usage.ranks()) {
      sample.ranks().stream()
          .forEach(rank -> ranks.put(rank, ranks.getOrDefault(rank, UNKNOWN).and(sample)));
    }
    return ranks;
  }

  private RankUsage and(Usage sample) {
    Map<Measure, Double> allValues = new HashMap<>(values);
    Set<Measure> allShared = new TreeSet<>(shared);
    if (sample.isShared()) {
      sample.values().forEach(allValues::putIfAbsent);
      allShared.addAll(sample.values().keySet());
    } else {
      allValues.putAll(sample.values());
    }
    return new RankUsage(allValues, allShared);
  }

  Optional<Double> value(Measure measure) {
    return Optional.ofNullable(values.get(measure));
  }

  /**
   * Returns the value of each measure, empty if unknown, so that the JSON has a key for every
   * measure.
   */
  @JsonAnyGetter
  Map<Measure, Optional<Double>> byMeasure() {
    Map<Measure, Optional<Double>> all = new EnumMap<>(Measure.class);
    Stream.of(Measure.values()).forEach(measure -> all.put(measure, value(measure)));
    return all;
  }
}
