package io.rankmesh.topology;

import java.util.Arrays;
import java.util.stream.Collectors;

/** A list of positions in the given order, such as {@code 5+1+3}. */
final class Positions implements Selection {
  private final int[] positions;

  /**
   * The positions, sorted for binary search. Each entry has the position in its high 32 bits, and
   * the index in {@link #positions} in its low 32 bits.
   */
  private final long[] sorted;

  Positions(int... positions) {
    if (positions.length == 0) {
      throw new IllegalArgumentException("a list needs at least one position");
    }
    this.positions = positions.clone();
    this.sorted = new long[positions.length];
    for (int i = 0; i < positions.length; i++) {
      sorted[i] = (long) positions[i] << 32 | i;
    }
    Arrays.sort(sorted);
    if (sorted[0] < 0) {
      throw new IllegalArgumentException("position must be >= 0, was " + positionIn(sorted[0]));
    }
    for (int i = 1; i < sorted.length; i++) {
      if (positionIn(sorted[i]) == positionIn(sorted[i - 1])) {
        throw new IllegalArgumentException(
            "position " + positionIn(sorted[i]) + " occurs twice in a list of positions");
      }
    }
  }

  @Override
  public int count() {
    return positions.length;
  }

  @Override
  public int position(int index) {
    return positions[index];
  }

  @Override
  public int indexOf(int position) {
    int found = Arrays.binarySearch(sorted, (long) position << 32);
    int next = found < 0 ? -found - 1 : found;
    return next < sorted.length && positionIn(sorted[next]) == position ? (int) sorted[next] : -1;
  }

  @Override
  public long extent() {
    return positionIn(sorted[sorted.length - 1]) + 1L;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Positions list && Arrays.equals(positions, list.positions);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(positions);
  }

  @Override
  public String toString() {
    return Arrays.stream(positions).mapToObj(Integer::toString).collect(Collectors.joining("+"));
  }

  private static int positionIn(long entry) {
    return (int) (entry >> 32);
  }
}
