package io.rankmesh.topology;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import io.rankmesh.topology.Shape.Dimension;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A subset of the ranks of a shape, selected by one position, a range or a list along each
 * dimension.
 *
 * <p>A slice has its own shape and its own ranks 0..size-1 in row-major order. Its shape has the
 * dimensions of the base shape; a dimension fixed to one position has size 1. The base rank of a
 * member is its rank in the base shape. Selecting from a slice selects among its members. Two
 * slices are equal when they have the same base and the same members in the same order.
 *
 * <p>Conversions between ranks and base ranks do not allocate.
 */
@JsonTypeName("slice")
public final class Slice {
  private final Shape base;
  private final Shape shape;
  private final Axis[] axes;
  private @Nullable String text; // computed on first use, because each cast sends it

  private Slice(Shape base, Axis[] axes) {
    this.base = base;
    this.shape = Shape.of(Arrays.stream(axes).map(Axis::own).toList());
    this.axes = axes;
  }

  /**
   * Returns a slice with all members of {@code base}.
   *
   * @throws IllegalStateException if the shape is unknown
   */
  public static Slice all(Shape base) {
    int stride = requireNonNull(base, "base").size();
    Axis[] axes = new Axis[base.dimensions().size()];
    for (int i = 0; i < axes.length; i++) {
      Dimension dimension = base.dimensions().get(i);
      stride /= dimension.size();
      axes[i] = new Axis(dimension, Selection.range(0, dimension.size()), stride);
    }
    return new Slice(base, axes);
  }

  /**
   * Returns a slice with one member of {@code base}.
   *
   * @throws IndexOutOfBoundsException if {@code rank} is not in 0..size-1
   */
  public static Slice ofRank(Shape base, int rank) {
    Point point = base.point(rank);
    Slice slice = all(base);
    for (Dimension dimension : base.dimensions()) {
      slice = slice.at(dimension.name(), point.coordinate(dimension.name()));
    }
    return slice;
  }

  /**
   * Parses selections such as {@code host=0,gpu=0..8:2}. Empty text selects all members.
   *
   * @throws IllegalArgumentException for a syntax error, with its position and what was expected
   *     there, and for a dimension or position that {@code base} does not have
   */
  public static Slice parse(Shape base, String text) {
    Slice slice = all(base);
    if (text.isEmpty()) {
      return slice;
    }
    Map<String, Selection> selections = NameReader.all(text, NameReader::selections);
    for (Map.Entry<String, Selection> selection : selections.entrySet()) {
      slice = slice.select(selection.getKey(), selection.getValue());
    }
    return slice;
  }

  /** Parses the format of {@link #text()}. */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static Slice parse(String text) {
    int bracket = requireNonNull(text, "text").lastIndexOf('[');
    // A shape of plain sizes, such as [2,2], has brackets too.
    return bracket > 0 && text.endsWith("]")
        ? parse(
            Shape.parse(text.substring(0, bracket)), text.substring(bracket + 1, text.length() - 1))
        : all(Shape.parse(text));
  }

  /**
   * Selects the members at the given positions of a dimension of this slice's shape.
   *
   * @throws IllegalArgumentException if the shape does not have the dimension or a position
   */
  public Slice select(String dimension, Selection selection) {
    int i = indexOf(dimension);
    if (selection.extent() > axes[i].count) {
      throw new IllegalArgumentException(
          String.format(
              "there is no %s=%s in the shape %s; positions along %s are 0 to %s",
              dimension, selection, shape, dimension, axes[i].count - 1));
    }
    Axis[] selected = axes.clone();
    selected[i] = selected[i].select(selection);
    return new Slice(base, selected);
  }

  /**
   * Returns the members at the given index of a dimension of this slice's shape.
   *
   * @throws IllegalArgumentException if the shape does not have the dimension or the index
   */
  public Slice at(String dimension, int index) {
    return select(dimension, Selection.at(index));
  }

  /**
   * Selects members by their ranks in this slice.
   *
   * @throws IllegalArgumentException if no member is selected, or when the selected members do not
   *     form a slice, that is, a product of selected positions of each dimension
   */
  public Slice select(IntPredicate isSelected) {
    int[] selected = IntStream.range(0, size()).filter(isSelected).toArray();
    if (selected.length == 0) {
      throw new IllegalArgumentException("no rank is selected");
    }
    Slice slice = this;
    int stride = size();
    for (Dimension dimension : shape.dimensions()) {
      int step = stride / dimension.size();
      int end = stride;
      int[] positions =
          IntStream.of(selected).map(rank -> rank % end / step).distinct().sorted().toArray();
      slice = slice.select(dimension.name(), selection(positions));
      stride = step;
    }
    if (slice.size() != selected.length) {
      throw new IllegalArgumentException(
          "the selection has size "
              + selected.length
              + ", but the slice "
              + slice
              + " has size "
              + slice.size());
    }
    return slice;
  }

  /** Returns a range if the positions are evenly spaced, because a list takes more space. */
  private static Selection selection(int[] sorted) {
    int step = sorted.length == 1 ? 1 : sorted[1] - sorted[0];
    boolean isRange =
        IntStream.range(1, sorted.length).allMatch(i -> sorted[i] - sorted[i - 1] == step);
    return isRange
        ? Selection.range(sorted[0], sorted[sorted.length - 1] + 1, step)
        : Selection.list(sorted);
  }

  /** Returns the shape that this slice selects from. */
  public Shape base() {
    return base;
  }

  /**
   * Returns this slice's own shape: the dimensions of the base, with the number of selected
   * positions as sizes.
   */
  public Shape shape() {
    return shape;
  }

  /** Returns the number of members. */
  public int size() {
    return shape.size();
  }

  /**
   * Converts a rank of this slice to the rank in the base shape.
   *
   * @throws IndexOutOfBoundsException if {@code rank} is not in 0..size-1
   */
  public int baseRank(int rank) {
    if (rank < 0 || rank >= size()) {
      throw new IndexOutOfBoundsException("rank " + rank + " is not in " + shape);
    }
    int baseRank = 0;
    int rest = rank;
    for (int i = axes.length - 1; i >= 0; i--) {
      Axis axis = axes[i];
      baseRank += axis.selection.position(rest % axis.count) * axis.stride;
      rest /= axis.count;
    }
    return baseRank;
  }

  /**
   * Converts a rank of the base shape to the rank in this slice. Returns -1 for a rank that is not
   * in this slice.
   */
  public int rankOf(int baseRank) {
    if (baseRank < 0 || baseRank >= base.size()) {
      return -1;
    }
    int rank = 0;
    int rest = baseRank;
    for (Axis axis : axes) {
      int index = axis.selection.indexOf(rest / axis.stride);
      if (index < 0) {
        return -1;
      }
      rank = rank * axis.count + index;
      rest %= axis.stride;
    }
    return rank;
  }

  /** Returns true if the given rank of the base shape is in this slice. */
  public boolean contains(int baseRank) {
    return rankOf(baseRank) >= 0;
  }

  /** Returns the base ranks of all members, in the order of their ranks in this slice. */
  public IntStream baseRanks() {
    return IntStream.range(0, size()).map(this::baseRank);
  }

  /**
   * Returns the coordinates of a member in this slice's own shape.
   *
   * @throws IndexOutOfBoundsException if {@code rank} is not in 0..size-1
   */
  public Point point(int rank) {
    return shape.point(rank);
  }

  /** Returns true if this slice has all members of its base, in their order. */
  public boolean isAll() {
    return Arrays.stream(axes).allMatch(Axis::isWhole);
  }

  /**
   * Returns the base shape and the selections, such as {@code host=2,gpu=8[host=0]}. This is the
   * serialized form.
   */
  @JsonValue
  public String text() {
    String known = text;
    if (known == null) {
      known = isAll() ? base.toString() : base + "[" + this + "]";
      text = known;
    }
    return known;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Slice slice
        && base.equals(slice.base)
        && IntStream.range(0, axes.length).allMatch(i -> axes[i].hasPositionsOf(slice.axes[i]));
  }

  @Override
  public int hashCode() {
    return Objects.hash(base, shape, baseRank(0), baseRank(size() - 1));
  }

  /**
   * Returns the selections in positions of the base, such as {@code host=0,gpu=0..8:2}. Dimensions
   * that are selected completely are omitted.
   */
  @Override
  public String toString() {
    return Arrays.stream(axes)
        .filter(axis -> !axis.isWhole())
        .map(Axis::toString)
        .collect(Collectors.joining(","));
  }

  private int indexOf(String dimension) {
    for (int i = 0; i < axes.length; i++) {
      if (axes[i].dimension.name().equals(dimension)) {
        return i;
      }
    }
    throw new IllegalArgumentException(shape + " has no dimension " + dimension);
  }
}
