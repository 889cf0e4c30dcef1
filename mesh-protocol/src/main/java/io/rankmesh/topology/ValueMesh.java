package io.rankmesh.topology;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * One value for each rank 0..size-1. Consecutive ranks are stored as one run if they have the same
 * object, or the same number, string or time, or records of those. So a million such values take
 * the space of one.
 */
public record ValueMesh<T>(@JsonValue List<Run<T>> runs) {
  /**
   * Creates a mesh from runs, which must start at rank 0 and have no gaps.
   *
   * @throws IllegalArgumentException if runs overlap, are out of order, or leave a rank without a
   *     value
   */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public ValueMesh {
    runs = Runs.normalized(runs);
    int expected = 0;
    for (Run<T> run : runs) {
      if (run.start() != expected) {
        throw new IllegalArgumentException(
            "rank " + expected + " has no value in " + Runs.text(runs));
      }
      expected = run.end();
    }
  }

  /** Creates a mesh with the same value at every rank. */
  public static <T> ValueMesh<T> filled(int size, T value) {
    return new ValueMesh<>(List.of(new Run<>(0, size, value)));
  }

  /** Creates a mesh with the value {@code valueOf(i)} at rank i. */
  public static <T> ValueMesh<T> of(int size, IntFunction<? extends T> valueOf) {
    List<Run<T>> runs = new ArrayList<>();
    for (int rank = 0; rank < size; rank++) {
      Runs.append(new Run<>(rank, rank + 1, valueOf.apply(rank)), runs);
    }
    return new ValueMesh<>(runs);
  }

  /** Returns the number of ranks. */
  public int size() {
    return runs.isEmpty() ? 0 : runs.getLast().end();
  }

  /**
   * Returns the value at {@code rank}.
   *
   * @throws IndexOutOfBoundsException if {@code rank} is not in 0..size-1
   */
  public T get(int rank) {
    int index = Runs.find(runs, rank);
    if (index < 0) {
      throw new IndexOutOfBoundsException("rank " + rank + " is not in 0.." + (size() - 1));
    }
    return runs.get(index).value();
  }

  /** Returns all values; index i has the value of rank i. */
  public List<T> values() {
    List<T> values = new ArrayList<>(size());
    runs.forEach(run -> run.ranks().forEach(rank -> values.add(run.value())));
    return values;
  }

  /** Applies {@code f} to every value. Calls {@code f} once per run. */
  public <R> ValueMesh<R> map(Function<? super T, ? extends R> f) {
    List<Run<R>> mapped = new ArrayList<>(runs.size());
    for (Run<T> run : runs) {
      mapped.add(new Run<>(run.start(), run.end(), f.apply(run.value())));
    }
    return new ValueMesh<>(mapped);
  }

  /** Combines all values in rank order, starting with {@code identity}. */
  public T reduce(T identity, BinaryOperator<T> op) {
    T result = identity;
    for (T value : values()) {
      result = op.apply(result, value);
    }
    return result;
  }

  /**
   * Returns a copy in which the values of {@code overlay} replace those of this mesh.
   *
   * @throws IllegalArgumentException if a rank of the overlay is not in 0..size-1
   */
  public ValueMesh<T> with(ValueOverlay<T> overlay) {
    List<Run<T>> over = overlay.runs();
    if (!over.isEmpty() && over.getLast().end() > size()) {
      throw new IllegalArgumentException(
          "rank " + (over.getLast().end() - 1) + " is not in 0.." + (size() - 1));
    }
    return new ValueMesh<>(Runs.overlaid(runs, over));
  }

  /**
   * Returns the values of a slice's members; rank i has the value of the slice's i-th member.
   *
   * @throws IllegalArgumentException if the slice's base and this mesh differ in size
   */
  public ValueMesh<T> slice(Slice slice) {
    if (slice.base().size() != size()) {
      throw new IllegalArgumentException(
          slice.text() + " is not a slice of a mesh of size " + size());
    }
    return of(slice.size(), rank -> get(slice.baseRank(rank)));
  }

  /** Returns whether the same ranks have equal values. */
  @Override
  public boolean equals(Object other) {
    return other instanceof ValueMesh<?> it
        && Runs.comparable(runs).equals(Runs.comparable(it.runs));
  }

  @Override
  public int hashCode() {
    return Runs.comparable(runs).hashCode();
  }

  @Override
  public String toString() {
    return Runs.text(runs);
  }

  /**
   * A run of consecutive ranks with the same value.
   *
   * @param start first rank, from 0
   * @param end last rank plus 1; greater than {@code start}
   */
  @JsonTypeName("value-mesh.run")
  public record Run<T>(int start, int end, T value) {
    public Run {
      if (start < 0 || end <= start) {
        throw new IllegalArgumentException(
            "a run needs 0 <= start < end, was [" + start + ", " + end + ")");
      }
      requireNonNull(value, "value");
    }

    /** Returns the ranks of this run in ascending order. */
    public IntStream ranks() {
      return IntStream.range(start, end);
    }

    @Override
    public String toString() {
      return (end == start + 1 ? "rank " + start : "ranks " + start + "-" + (end - 1))
          + " "
          + value;
    }
  }
}
