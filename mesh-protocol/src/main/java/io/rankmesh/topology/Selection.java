package io.rankmesh.topology;

import java.util.stream.IntStream;

/**
 * An ordered selection of positions along one dimension.
 *
 * <p>A selection is one position, {@code 3}; a range with an exclusive end, {@code 0..8} or {@code
 * 0..8:2}; or a list, {@code 1+3+5}. A selection is independent of any shape. {@link Slice#select}
 * checks that the dimension has the positions.
 */
public sealed interface Selection permits Selection.Range, Positions {
  /** Selects one position, from 0. */
  static Selection at(int index) {
    requirePosition(index);
    return new Range(index, index + 1, 1);
  }

  /**
   * Selects the positions {@code start}..{@code end - 1}.
   *
   * @throws IllegalArgumentException if {@code start} is negative or {@code end <= start}
   */
  static Selection range(int start, int end) {
    return new Range(start, end, 1);
  }

  /**
   * Selects the positions {@code start}, {@code start + step}, … below {@code end}.
   *
   * @throws IllegalArgumentException if {@code start} is negative, {@code end <= start} or {@code
   *     step < 1}
   */
  static Selection range(int start, int end, int step) {
    return new Range(start, end, step);
  }

  /**
   * Selects the given positions in the given order.
   *
   * @throws IllegalArgumentException if the list is empty, or contains a negative or duplicate
   *     position
   */
  static Selection list(int... positions) {
    return positions.length == 1 ? at(positions[0]) : new Positions(positions);
  }

  /**
   * Parses the format of {@code toString()}.
   *
   * @throws io.rankmesh.topology.MalformedNameException with the position of the error and what was
   *     expected there
   */
  static Selection parse(String text) {
    return NameReader.all(text, NameReader::selection);
  }

  /** Returns the number of selected positions, at least 1. */
  int count();

  /** Returns the position at {@code index}, which must be in 0..count-1 and is not checked. */
  int position(int index);

  /** Returns the index of {@code position}, or -1 when it is not selected. */
  int indexOf(int position);

  /** Returns the minimum size of a dimension that has all selected positions. */
  long extent();

  /**
   * Selects among the positions of this selection; {@code inner} contains indexes into it. A range
   * of a range is again a range.
   *
   * @throws IllegalArgumentException if {@code inner} contains an index that this selection does
   *     not have
   */
  default Selection then(Selection inner) {
    if (inner.extent() > count()) {
      throw new IllegalArgumentException(
          inner + " selects more positions than the " + count() + " of " + this);
    }
    if (inner.count() == 1) {
      return at(position(inner.position(0)));
    }
    if (this instanceof Range range && inner instanceof Range of) {
      // With two positions or more, both positions and the combined step fit an int.
      int last = position(of.position(of.count() - 1));
      return new Range(position(of.start), last + 1, range.step * of.step);
    }
    return new Positions(
        IntStream.range(0, inner.count()).map(inner::position).map(this::position).toArray());
  }

  /** The positions {@code start}, {@code start + step}, … below {@code end}. */
  record Range(int start, int end, int step) implements Selection {
    public Range {
      requirePosition(start);
      if (end <= start) {
        throw new IllegalArgumentException(
            "a range needs an end after its start, was " + start + ".." + end);
      }
      if (step < 1) {
        throw new IllegalArgumentException("step of a range must be >= 1, was " + step);
      }
    }

    @Override
    public int count() {
      return (end - start - 1) / step + 1;
    }

    @Override
    public int position(int index) {
      return start + index * step;
    }

    @Override
    public int indexOf(int position) {
      return position < start || position >= end || (position - start) % step != 0
          ? -1
          : (position - start) / step;
    }

    @Override
    public long extent() {
      return end;
    }

    @Override
    public String toString() {
      return count() == 1
          ? Integer.toString(start)
          : start + ".." + end + (step == 1 ? "" : ":" + step);
    }
  }

  private static void requirePosition(int index) {
    if (index < 0 || index == Integer.MAX_VALUE) {
      throw new IllegalArgumentException("position must be in 0..2147483646, was " + index);
    }
  }
}
