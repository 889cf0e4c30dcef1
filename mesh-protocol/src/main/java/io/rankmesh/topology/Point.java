package io.rankmesh.topology;

import io.rankmesh.topology.Shape.Dimension;
import java.util.stream.Collectors;

/**
 * A rank of a shape and its coordinates, such as {@code host=1,slot=0}.
 *
 * @param rank the rank, 0..size-1 of the shape
 */
public record Point(Shape shape, int rank) {
  /**
   * Checks the rank.
   *
   * @throws IndexOutOfBoundsException if {@code rank} is not in 0..size-1
   * @throws IllegalStateException if the shape is unknown
   */
  public Point {
    if (rank < 0 || rank >= shape.size()) {
      throw new IndexOutOfBoundsException("rank " + rank + " is not in " + shape);
    }
  }

  /**
   * Returns the coordinate along the named dimension, from 0.
   *
   * @throws IllegalArgumentException if the shape does not have the dimension
   */
  public int coordinate(String dimension) {
    int stride = shape.size();
    for (Dimension each : shape.dimensions()) {
      stride /= each.size();
      if (each.name().equals(dimension)) {
        return rank / stride % each.size();
      }
    }
    throw new IllegalArgumentException(shape + " has no dimension " + dimension);
  }

  /** Returns the coordinates, one per dimension, outermost first. */
  public int[] coordinates() {
    return shape.dimensions().stream().mapToInt(each -> coordinate(each.name())).toArray();
  }

  /**
   * Returns the point with the same coordinates in the shape {@linkplain Shape#without without} a
   * dimension.
   *
   * @throws IllegalArgumentException if the shape does not have the dimension
   */
  public Point without(String dimension) {
    int others = 0;
    for (Dimension each : shape.dimensions()) {
      if (!each.name().equals(dimension)) {
        others = others * each.size() + coordinate(each.name());
      }
    }
    return new Point(shape.without(dimension), others);
  }

  @Override
  public String toString() {
    return shape.dimensions().stream()
        .map(each -> each.name() + "=" + coordinate(each.name()))
        .collect(Collectors.joining(","));
  }
}
