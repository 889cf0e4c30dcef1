package io.rankmesh.protocol.host;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.topology.RankSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What the programs of a world are told about their world when they start.
 *
 * @param runId the same for all incarnations in this world, and different in a later world of the
 *     same name
 * @param maxRestarts the restart limit of the world; 0 if failed ranks are not restarted
 */
@JsonTypeName("process-group")
public record ProcessGroup(
    Rendezvous rendezvous, String runId, int maxRestarts, RestartCounts restarts) {

  /**
   * Where the programs of a world can find each other, and how they are distributed.
   *
   * @param address address of the host of rank 0
   * @param port a port of that host that was free when the programs were started
   * @param procsPerHost number of ranks on each host; the last host can have fewer
   */
  @JsonTypeName("process-group.rendezvous")
  public record Rendezvous(String address, int port, int procsPerHost) {}

  /**
   * How often each rank of a world has been restarted, after a failure or on request.
   *
   * @param groups ranks with the same count; ranks that were never restarted are in none
   */
  @JsonTypeName("process-group.restart-counts")
  public record RestartCounts(List<Group> groups) {
    public static final RestartCounts NONE = new RestartCounts(List.of());

    /** Ranks that have been restarted equally often. */
    @JsonTypeName("process-group.restart-counts.group")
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

    /** Returns the counts of these ranks only, so that a message does not grow with the world. */
    public RestartCounts only(RankSet ranks) {
      return grouped(ranks.stream().filter(rank -> of(rank) > 0), this::of);
    }

    /** Returns the counts after a restart of these ranks. */
    public RestartCounts restarted(RankSet ranks) {
      IntStream before = groups.stream().flatMapToInt(group -> group.ranks().stream());
      return grouped(
          IntStream.concat(before, ranks.stream()).distinct(),
          rank -> of(rank) + (ranks.contains(rank) ? 1 : 0));
    }

    private static RestartCounts grouped(IntStream ranks, IntUnaryOperator count) {
      Map<Integer, List<Integer>> byCount =
          ranks
              .boxed()
              .collect(Collectors.groupingBy(count::applyAsInt, TreeMap::new, Collectors.toList()));
      return new RestartCounts(
          byCount.entrySet().stream()
              .map(group -> new Group(RankSet.of(group.getValue()), group.getKey()))
              .toList());
    }

    /**
     * Returns the counts after all ranks have restarted together. All ranks, even new ones, have
     * the same count.
     */
    public RestartCounts allRestarted(int worldSize) {
      return new RestartCounts(List.of(new Group(RankSet.range(0, worldSize), of(0) + 1)));
    }
  }
}
