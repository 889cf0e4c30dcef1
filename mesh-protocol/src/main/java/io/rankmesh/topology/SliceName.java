package io.rankmesh.topology;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.OptionalInt;

/**
 * The name of some ranks of a world: {@code train} for all, {@code train[3]} for one rank, {@code
 * train[host=0,gpu=0..8:2]} for a slice. The shape of the world need not be known yet.
 *
 * @param selections the text between the brackets: empty, a rank, or selections by dimension
 */
@JsonTypeName("slice-name")
public record SliceName(WorldId world, String selections) {
  /**
   * Checks the syntax of {@code selections}.
   *
   * @throws io.rankmesh.topology.MalformedNameException as {@link #parse} does
   */
  public SliceName {
    requireNonNull(world, "world");
    if (!requireNonNull(selections, "selections").isEmpty()) {
      NameReader in = new NameReader(selections);
      readSelections(in);
      in.end();
      selections = selections.replace(" ", ""); // older nodes read no blanks
    }
  }

  /** Returns the name of all ranks of the world. */
  public static SliceName all(WorldId world) {
    return new SliceName(world, "");
  }

  /**
   * Parses {@code train}, {@code train[3]} or {@code train[host=0,gpu=0..8:2]}.
   *
   * @throws io.rankmesh.topology.MalformedNameException with the position of the error and what was
   *     expected there
   */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static SliceName parse(String text) {
    NameReader in = new NameReader(text);
    WorldId world = new WorldId(in.name("a world name"));
    if (in.atEnd()) {
      return all(world);
    }
    in.expect('[', "'[', or the end");
    int start = in.position();
    readSelections(in);
    String selections = text.substring(start, in.position());
    in.expect(']', "']'");
    in.end();
    return new SliceName(world, selections);
  }

  /** Returns true if this name stands for the whole world. */
  public boolean isAll() {
    return selections.isEmpty();
  }

  /** Returns the rank if this name selects a single rank by number, as in {@code train[3]}. */
  public OptionalInt rank() {
    NameReader in = new NameReader(selections);
    return in.atNumber() ? OptionalInt.of(in.number("a rank", 0)) : OptionalInt.empty();
  }

  /**
   * Returns these ranks as a slice of the given shape.
   *
   * @throws IllegalArgumentException if the shape does not have the rank, a dimension or a position
   * @throws IllegalStateException if the shape is unknown
   */
  public Slice of(Shape shape) {
    OptionalInt rank = rank();
    if (rank.isEmpty()) {
      return Slice.parse(shape, selections);
    }
    if (rank.getAsInt() >= shape.size()) {
      throw new IllegalArgumentException("rank " + rank.getAsInt() + " is not in " + shape);
    }
    return Slice.ofRank(shape, rank.getAsInt());
  }

  @JsonValue
  @Override
  public String toString() {
    return isAll() ? world.name() : world + "[" + selections + "]";
  }

  private static void readSelections(NameReader in) {
    in.skipBlanks();
    if (in.atNumber()) {
      in.number("a rank", 0);
      in.skipBlanks();
    } else {
      in.selections();
    }
  }
}
