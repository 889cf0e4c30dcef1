package io.rankmesh.actor;

import io.rankmesh.topology.Point;
import io.rankmesh.topology.Slice;

/**
 * The position of an actor among the recipients of a cast.
 *
 * @param slice the ranks of the world that the cast was sent to
 * @param rank the rank of this actor within the slice, 0..size-1
 */
public record CastPoint(Slice slice, int rank) {
  /** Returns the rank and coordinates of this actor in the slice. */
  public Point point() {
    return slice.shape().point(rank);
  }

  /** Returns the number of recipients of the cast. */
  public int size() {
    return slice.size();
  }
}
