package io.rankmesh.internal.controlplane.core.state;

import static java.util.Objects.requireNonNull;

import io.rankmesh.topology.RankSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/** Ranks grouped by a key, so that neither a query nor a record has to visit each rank. */
final class RankIndex<K> {
  private final Map<K, RankRuns> groups = new LinkedHashMap<>();

  /** Updates the key of a rank. A rank without a key is in no group. */
  void update(int rank, Optional<K> before, Optional<K> after) {
    if (!before.equals(after)) {
      before.ifPresent(key -> requireNonNull(groups.get(key)).remove(rank));
      before.filter(key -> requireNonNull(groups.get(key)).isEmpty()).ifPresent(groups::remove);
      after.ifPresent(key -> groups.computeIfAbsent(key, k -> new RankRuns()).add(rank));
    }
  }

  boolean isEmpty() {
    return groups.isEmpty();
  }

  int count(K key) {
    return groups.containsKey(key) ? groups.get(key).size() : 0;
  }

  RankSet ranks(K key) {
    return groups.containsKey(key) ? groups.get(key).toSet() : RankSet.none();
  }

  <R> List<R> map(BiFunction<RankSet, K, R> entry) {
    return groups.keySet().stream().map(key -> entry.apply(ranks(key), key)).toList();
  }
}
