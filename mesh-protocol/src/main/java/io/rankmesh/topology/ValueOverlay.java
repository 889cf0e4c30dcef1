package io.rankmesh.topology;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import io.rankmesh.topology.ValueMesh.Run;
import java.util.List;
import java.util.Optional;

/**
 * Values for some ranks of a mesh, such as the part that one proc or host reports. Overlays can be
 * merged.
 */
@JsonTypeName("value-overlay")
public record ValueOverlay<T>(@JsonValue List<Run<T>> runs) {
  /**
   * Creates an overlay from runs in ascending order; neighbours are merged as in a {@link
   * ValueMesh}.
   *
   * @throws IllegalArgumentException if runs overlap or are out of order
   */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public ValueOverlay {
    runs = Runs.normalized(runs);
  }

  /** Returns an overlay without values. */
  public static <T> ValueOverlay<T> empty() {
    return new ValueOverlay<>(List.of());
  }

  /** Returns an overlay with a value for one rank. */
  public static <T> ValueOverlay<T> of(int rank, T value) {
    return new ValueOverlay<>(List.of(new Run<>(rank, rank + 1, value)));
  }

  public boolean isEmpty() {
    return runs.isEmpty();
  }

  /** Returns the value at {@code rank}, or empty when this overlay has none. */
  public Optional<T> get(int rank) {
    int index = Runs.find(runs, rank);
    return index < 0 ? Optional.empty() : Optional.of(runs.get(index).value());
  }

  /** Merges both overlays. Where both have a value, {@code right} wins. */
  public ValueOverlay<T> merge(ValueOverlay<T> right) {
    return new ValueOverlay<>(Runs.overlaid(runs, right.runs));
  }

  /**
   * Returns a mesh with these values, and with {@code missing} at all other ranks.
   *
   * @param size number of ranks of the mesh
   * @throws IllegalArgumentException if a rank of this overlay is not in 0..size-1
   */
  public ValueMesh<T> toMesh(int size, T missing) {
    return ValueMesh.filled(size, missing).with(this);
  }

  /** Returns whether the same ranks have equal values. */
  @Override
  public boolean equals(Object other) {
    return other instanceof ValueOverlay<?> it
        && Runs.comparable(runs).equals(Runs.comparable(it.runs));
  }

  @Override
  public int hashCode() {
    return Runs.comparable(runs).hashCode();
  }

  @Override
  public String toString() {
    return "{" + Runs.text(runs) + "}";
  }
}
