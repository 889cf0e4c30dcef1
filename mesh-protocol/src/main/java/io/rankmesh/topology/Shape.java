package io.rankmesh.topology;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.CRC32;

/**
 * The named dimensions of a world, outermost first. For example, {@code zone=2,host=3,gpu=4} has 24
 * ranks.
 *
 * <p>Ranks are numbered in row-major order: the last dimension varies fastest. {@link #unknown()}
 * is the shape of a world that hosts or procs have joined before it was created. It has no size.
 */
@JsonTypeName("shape")
public final class Shape {
  private static final String UNKNOWN_TEXT = "unknown";
  private static final Shape UNKNOWN = new Shape(List.of());

  private final List<Dimension> dimensions;
  private final int size;

  private Shape(List<Dimension> dimensions) {
    this.dimensions = List.copyOf(dimensions);
    this.size = checkedSize(this.dimensions);
  }

  /** Returns the shape of a world that is not created yet. */
  public static Shape unknown() {
    return UNKNOWN;
  }

  /**
   * Creates a shape with the given dimensions, outermost first.
   *
   * @throws IllegalArgumentException if the list is empty, two dimensions have the same name, or
   *     the product of the sizes does not fit an int
   */
  public static Shape of(List<Dimension> dimensions) {
    if (dimensions.isEmpty()) {
      throw new IllegalArgumentException("a shape needs at least one dimension");
    }
    return new Shape(dimensions);
  }

  /** Creates a shape with the given sizes and the dimension names d0, d1, … */
  public static Shape of(int... sizes) {
    List<Dimension> named = new ArrayList<>();
    for (int i = 0; i < sizes.length; i++) {
      named.add(new Dimension("d" + i, sizes[i]));
    }
    return of(named);
  }

  /**
   * Parses {@code host=2,slot=2}, plain sizes such as {@code [2,2]} or {@code 2,2}, or {@code
   * unknown}. Blanks may stand around names and sizes.
   *
   * @throws IllegalArgumentException naming the part that is not {@code name=size}
   */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static Shape parse(String text) {
    if (requireNonNull(text, "text").equals(UNKNOWN_TEXT)) {
      return UNKNOWN;
    }
    List<Dimension> parsed = new ArrayList<>();
    String all = text.strip();
    boolean bracketed = all.startsWith("[") && all.endsWith("]");
    String sizes = bracketed ? all.substring(1, all.length() - 1) : all;
    for (String part : sizes.split(",", -1)) {
      int equals = part.indexOf('=');
      String name = equals < 0 ? "d" + parsed.size() : part.substring(0, equals).strip();
      parsed.add(new Dimension(name, parseSize(text, part, equals)));
    }
    return of(parsed);
  }

  /** Returns false only for {@link #unknown()}. */
  public boolean isKnown() {
    return !dimensions.isEmpty();
  }

  public List<Dimension> dimensions() {
    return dimensions;
  }

  /**
   * Returns the number of ranks: the product of the dimensions' sizes.
   *
   * @throws IllegalStateException if the shape is unknown
   */
  public int size() {
    requireKnown();
    return size;
  }

  /** Returns true if {@code rank} is in 0..size-1. An unknown shape contains no ranks. */
  public boolean contains(Rank rank) {
    return isKnown() && rank.value() < size;
  }

  /**
   * Returns the coordinates of a rank.
   *
   * @throws IndexOutOfBoundsException if {@code rank} is not in 0..size-1
   * @throws IllegalStateException if the shape is unknown
   */
  public Point point(int rank) {
    return new Point(this, rank);
  }

  /**
   * Returns the shape with all other dimensions. If there are none, it has a single rank.
   *
   * @throws IllegalArgumentException if this shape does not have the dimension
   */
  public Shape without(String dimension) {
    List<Dimension> others =
        dimensions.stream().filter(each -> !each.name().equals(dimension)).toList();
    if (others.size() == dimensions.size()) {
      throw new IllegalArgumentException(this + " has no dimension " + dimension);
    }
    return others.isEmpty() ? of(1) : of(others);
  }

  /**
   * Returns the rank that a key selects: the CRC-32 of the key's UTF-8 bytes, modulo the {@link
   * #size}. The result is the same in every JVM and in every version of this library.
   */
  public int rankOfKey(String key) {
    CRC32 checksum = new CRC32();
    checksum.update(key.getBytes(StandardCharsets.UTF_8));
    return (int) (checksum.getValue() % size());
  }

  /**
   * Returns the rank at the given coordinates, one per dimension, outermost first.
   *
   * @throws IndexOutOfBoundsException if a coordinate is not in 0..size-1 of its dimension
   * @throws IllegalArgumentException if the number of coordinates is wrong
   * @throws IllegalStateException if the shape is unknown
   */
  public int rank(int... coordinates) {
    requireKnown();
    if (coordinates.length != dimensions.size()) {
      throw new IllegalArgumentException(
          this + " takes one coordinate per dimension, got " + coordinates.length);
    }
    int rank = 0;
    for (int i = 0; i < coordinates.length; i++) {
      Dimension dimension = dimensions.get(i);
      if (coordinates[i] < 0 || coordinates[i] >= dimension.size()) {
        throw new IndexOutOfBoundsException(
            "coordinate " + dimension.name() + "=" + coordinates[i] + " is not in " + this);
      }
      rank = rank * dimension.size() + coordinates[i];
    }
    return rank;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Shape shape && dimensions.equals(shape.dimensions);
  }

  @Override
  public int hashCode() {
    return dimensions.hashCode();
  }

  @JsonValue
  @Override
  public String toString() {
    return isKnown()
        ? dimensions.stream().map(Dimension::toString).collect(Collectors.joining(","))
        : UNKNOWN_TEXT;
  }

  private void requireKnown() {
    if (!isKnown()) {
      throw new IllegalStateException(
          "the shape of this world is unknown: it has not been created yet");
    }
  }

  private static int parseSize(String text, String part, int equals) {
    if (equals < 0 && part.matches("0\\d\\d")) { // 1,024 would have 24 ranks
      throw new IllegalArgumentException(
          "\"" + text + "\": a comma separates dimensions; write a size without one");
    }
    try {
      return Integer.parseInt(part.substring(equals + 1).strip());
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "\"" + text + "\": expected name=size or a size, was \"" + part + "\"", e);
    }
  }

  private static int checkedSize(List<Dimension> dimensions) {
    Set<String> names = new HashSet<>();
    long product = 1;
    for (Dimension dimension : dimensions) {
      if (!names.add(dimension.name())) {
        throw new IllegalArgumentException("two dimensions are named " + dimension.name());
      }
      product *= dimension.size();
      if (product > Integer.MAX_VALUE) {
        throw new IllegalArgumentException(
            "a world has at most " + Integer.MAX_VALUE + " ranks, " + dimensions + " has more");
      }
    }
    return (int) product;
  }

  /** One dimension of a shape: a name such as {@code host}, and a size of at least 1. */
  public record Dimension(String name, int size) {
    public Dimension {
      if (!ActorId.isActorName(name)) {
        throw new IllegalArgumentException(
            "dimension name must match [A-Za-z_][A-Za-z0-9_-]*, was \"" + name + "\"");
      }
      if (size < 1) {
        throw new IllegalArgumentException(
            "size of dimension " + name + " must be >= 1, was " + size);
      }
    }

    @Override
    public String toString() {
      return name + "=" + size;
    }
  }
}
