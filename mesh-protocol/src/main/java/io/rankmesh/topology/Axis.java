package io.rankmesh.topology;

import io.rankmesh.topology.Shape.Dimension;
import java.util.stream.IntStream;

/** The positions that a slice selects along one dimension of its base shape. */
final class Axis {
  /** The dimension of the base shape. */
  final Dimension dimension;

  /** The selected positions. Equal ranges are normalized to one form. */
  final Selection selection;

  /** The number of selected positions. */
  final int count;

  /** The distance in base ranks between neighbouring positions of the dimension. */
  final int stride;

  Axis(Dimension dimension, Selection selection, int stride) {
    this.dimension = dimension;
    this.count = selection.count();
    this.selection = settled(dimension.size(), selection);
    this.stride = stride;
  }

  /** Returns the positions of this axis that {@code inner} selects. */
  Axis select(Selection inner) {
    return new Axis(dimension, selection.then(inner), stride);
  }

  /** Returns this axis as a dimension of the slice's own shape. */
  Dimension own() {
    return new Dimension(dimension.name(), count);
  }

  /** Returns true if every position of the dimension is selected, in order. */
  boolean isWhole() {
    return isWhole(dimension.size(), selection);
  }

  /** Returns true if both axes select the same positions in the same order. */
  boolean hasPositionsOf(Axis other) {
    return selection.equals(other.selection)
        || (count == other.count
            && IntStream.range(0, count)
                .allMatch(i -> selection.position(i) == other.selection.position(i)));
  }

  /** Returns the selection as it appears in the text of a slice, such as {@code gpu=0..8:2}. */
  @Override
  public String toString() {
    return dimension.name() + "=" + selection;
  }

  private static Selection settled(int size, Selection selection) {
    if (isWhole(size, selection)) {
      return Selection.range(0, size);
    }
    if (selection instanceof Selection.Range range) {
      long end = range.start() + (long) range.count() * range.step();
      return Selection.range(range.start(), (int) Math.min(end, size), range.step());
    }
    return selection;
  }

  private static boolean isWhole(int size, Selection selection) {
    return selection.count() == size
        && (selection instanceof Selection.Range
            || IntStream.range(0, size).allMatch(i -> selection.position(i) == i));
  }
}
