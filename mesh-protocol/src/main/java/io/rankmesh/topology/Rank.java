package io.rankmesh.topology;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;

/** The position of a proc in its world. A world of n procs has the ranks 0..n-1. */
@JsonTypeName("rank")
public record Rank(@JsonValue int value) implements Comparable<Rank> {
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public Rank {
    if (value < 0) {
      throw new IllegalArgumentException("rank must be >= 0, was " + value);
    }
  }

  @Override
  public int compareTo(Rank other) {
    return Integer.compare(value, other.value);
  }

  @Override
  public String toString() {
    return Integer.toString(value);
  }
}
