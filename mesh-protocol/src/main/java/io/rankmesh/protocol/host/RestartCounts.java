package io.rankmesh.protocol.host;

import io.rankmesh.topology.RankSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * How often each rank of a world has been restarted, after a failure or on request.
 *
 * @param groups ranks with the same count; ranks that were never restarted are in none
 */
public record RestartCounts(List<Group> groups) {
  public static final RestartCounts NONE = new RestartCounts(List.of());

  /** Ranks that have been restarted equally often. */
  public record Group(RankSet ranks, int count) {}

  public RestartCounts {
    groups = List.copyOf(groups);
  }

  public int of(int rank) {
    return groups.stream()
        .filter(group -> group.ranks().contains(rank))
        .mapToInt(Group::count)
        .findFirst()
        .orElse(0);
  }

  /** Returns the counts after a restart of these ranks. */
  public RestartCounts restarted(RankSet ranks) {
    Map<Integer, List<Integer>> byCount = new TreeMap<>();
    IntStream.concat(groups.stream().flatMapToInt(group -> group.ranks().stream()), ranks.stream())
        .distinct()
        .forEach(
            rank -> {
              int count = of(rank) + (ranks.contains(rank) ? 1 : 0);
              byCount.computeIfAbsent(count, first -> new ArrayList<>()).add(rank);
            });
    return new RestartCounts(
        byCount.entrySet().stream()
            .map(group -> new Group(RankSet.of(group.getValue()), group.getKey()))
            .toList());
  }

  /** Returns the counts after a joint restart. All ranks, even new ones, have the same count. */
  public RestartCounts allRestarted(int worldSize) {
    return new RestartCounts(List.of(new Group(RankSet.range(0, worldSize), of(0) + 1)));
  }
}
