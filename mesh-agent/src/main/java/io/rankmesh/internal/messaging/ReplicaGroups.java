package io.rankmesh.internal.messaging;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Groups the {@link Receivers} of a message to a service. A group has the replicas of one shard, at
 * consecutive positions, and its index is the position of that shard in the sender's slice.
 */
public final class ReplicaGroups {
  private final int[] ranks;
  private final int[] groups;
  private final int[] starts;
  private final Map<Integer, Integer> positions = new HashMap<>();

  /**
   * @param ranksOfGroup returns at least one rank for each group
   */
  public ReplicaGroups(int count, IntFunction<IntStream> ranksOfGroup) {
    List<int[]> all =
        IntStream.range(0, count).mapToObj(group -> ranksOfGroup.apply(group).toArray()).toList();
    this.ranks = all.stream().flatMapToInt(IntStream::of).toArray();
    this.groups = new int[ranks.length];
    this.starts = new int[count + 1];
    for (int group = 0; group < count; group++) {
      starts[group + 1] = starts[group] + all.get(group).length;
      Arrays.fill(groups, starts[group], starts[group + 1], group);
    }
    for (int position = 0; position < ranks.length; position++) {
      positions.put(ranks[position], position);
    }
  }

  /** Returns the rank at each position. */
  int[] ranks() {
    return ranks;
  }

  /** Returns the position of a rank; negative if it has none. */
  int position(int rank) {
    return positions.getOrDefault(rank, -1);
  }

  public int count() {
    return starts.length - 1;
  }

  public int groupOf(int position) {
    return groups[position];
  }

  /** Returns the first position of a group. */
  public int start(int group) {
    return starts[group];
  }

  /** Returns the position after the last one of a group. */
  public int end(int group) {
    return starts[group + 1];
  }

  /** Returns whether each group has a single position. */
  boolean areSingle() {
    return ranks.length == count();
  }
}
