package io.rankmesh.internal.compute.collective;

import io.rankmesh.topology.Point;
import io.rankmesh.topology.Shape.Dimension;
import io.rankmesh.topology.Slice;
import java.util.stream.IntStream;

/**
 * The ranks of a communicator, as one of them sees them. An <em>index</em> is a position in the
 * group, and a <em>rank</em> one in the world.
 *
 * @param id equal on all members; the messages of different groups never match
 * @param index the index of this member
 * @param qualifier distinguishes a subgroup in texts, such as {@code " along row"}; else empty
 */
public record Group(Slice members, String id, int index, String qualifier) {
  public static Group of(Slice members, int rank) {
    return new Group(members, "", members.rankOf(rank), "");
  }

  /** Returns the subgroup of the members that differ from this member only in {@code dimension}. */
  public Group along(String dimension) {
    Point own = point();
    own.coordinate(dimension); // refuses an unknown name
    Slice line = members;
    for (Dimension other : members.shape().dimensions()) {
      if (!other.name().equals(dimension)) {
        line = line.at(other.name(), own.coordinate(other.name()));
      }
    }
    String lineId = id + "/" + dimension + "@" + line.baseRank(0);
    return new Group(line, lineId, line.rankOf(rank(index)), qualifier + " along " + dimension);
  }

  Point point() {
    return members.shape().point(index);
  }

  public int size() {
    return members.size();
  }

  int rank(int index) {
    return members.baseRank(index);
  }

  /** Returns the index that is {@code distance} after this member's, wrapping around. */
  int shifted(int distance) {
    return Math.floorMod(index + distance, size());
  }

  /** Returns the indices of the other members. */
  int[] others() {
    return IntStream.range(0, size()).filter(other -> other != index).toArray();
  }
}
