package io.rankmesh.internal.controlplane.core.state;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** A map from keys to sorted sets of values. Keys without values take no memory. */
public final class Multimap<K, V> {
  private final Map<K, Set<V>> sets = new HashMap<>();

  public Set<V> get(K key) {
    return sets.getOrDefault(key, Set.of());
  }

  public void add(K key, V value) {
    sets.computeIfAbsent(key, k -> new TreeSet<>()).add(value);
  }

  public void remove(K key, V value) {
    sets.computeIfPresent(
        key, (k, values) -> values.remove(value) && values.isEmpty() ? null : values);
  }

  /** Removes the key and returns its values. */
  public Set<V> removeAll(K key) {
    Set<V> removed = sets.remove(key);
    return removed == null ? Set.of() : removed;
  }
}
