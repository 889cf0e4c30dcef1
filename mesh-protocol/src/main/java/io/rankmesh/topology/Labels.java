package io.rankmesh.topology;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Immutable name/value pairs: labels of a world or proc, by which snapshots can be filtered, or
 * headers of a message.
 */
@JsonTypeName("labels")
public record Labels(@JsonValue Map<String, String> entries) {
  private static final Labels NONE = new Labels(Map.of());

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public Labels {
    entries = Collections.unmodifiableMap(new TreeMap<>(requireNonNull(entries, "entries")));
    entries.forEach((key, value) -> requireNonNull(value, key));
  }

  public static Labels none() {
    return NONE;
  }

  public static Labels of(String key, String value) {
    return new Labels(Map.of(key, value));
  }

  public boolean isEmpty() {
    return entries.isEmpty();
  }

  /** Returns a copy with one more label. A label with the same key is replaced. */
  public Labels with(String key, String value) {
    return and(of(key, value));
  }

  /** Returns a copy with more labels. They replace labels with the same key. */
  public Labels and(Labels others) {
    Map<String, String> all = new TreeMap<>(entries);
    all.putAll(others.entries);
    return new Labels(all);
  }

  /**
   * Returns true if {@code candidate} contains all of these labels. An empty set matches
   * everything.
   */
  public boolean matches(Labels candidate) {
    return candidate.entries.entrySet().containsAll(entries.entrySet());
  }

  @Override
  public String toString() {
    return entries.toString();
  }
}
