package io.rankmesh.report;

import io.rankmesh.admin.Measure;
import io.rankmesh.admin.Usage;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The latest values of one rank.
 *
 * @param shared the values of the host's JVM, if the rank is a local proc
 */
record RankUsage(Map<Measure, Double> own, Map<Measure, Double> shared) {
  static final RankUsage UNKNOWN = new RankUsage(Map.of(), Map.of());

  /** Explains the {@link #mark}. */
  static final String NOTE = "* of the host's JVM, which its local procs share";

  static RankUsage of(Usage sample) {
    return sample.isShared()
        ? new RankUsage(Map.of(), sample.values())
        : new RankUsage(sample.values(), Map.of());
  }

  /** Adds the values of another sample of the rank. */
  RankUsage and(RankUsage other) {
    return new RankUsage(union(own, other.own), union(shared, other.shared));
  }

  private static Map<Measure, Double> union(Map<Measure, Double> some, Map<Measure, Double> more) {
    Map<Measure, Double> all = new HashMap<>(some);
    all.putAll(more);
    return all;
  }

  Optional<Double> value(Measure measure) {
    return Optional.ofNullable(own.getOrDefault(measure, shared.get(measure)));
  }

  static String mark(boolean isShared) {
    return isShared ? "*" : "";
  }

  Table.Quantity cell(Measure measure) {
    return new Table.Quantity(
        value(measure)
            .map(value -> Measures.text(measure, value) + mark(shared.containsKey(measure)))
            .orElse("-"));
  }

  Json json() {
    Json json = new Json();
    for (Measure measure : Measure.values()) {
      json.with(Measures.key(measure), value(measure).map(v -> Measures.rounded(measure, v)));
    }
    return json.with(
        "shared",
        Stream.of(Measure.values()).filter(shared::containsKey).map(Measures::key).toList());
  }
}
