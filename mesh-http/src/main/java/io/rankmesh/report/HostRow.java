package io.rankmesh.report;

import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.HostInfo;
import io.rankmesh.topology.RankSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The ranks of a world on one host, with the state of each. */
record HostRow(String node, boolean isLost, RankSet ranks, List<RankState> states) {
  boolean isHealthy() {
    return states.stream().allMatch(RankState::isHealthy);
  }

  /** Returns the ranks of each state, such as {@code 1 lost (417), 7 alive (416, 418-423)}. */
  String text() {
    List<Integer> numbers = ranks.stream().boxed().toList();
    Map<RankState, List<Integer>> byState = new EnumMap<>(RankState.class);
    for (int i = 0; i < numbers.size(); i++) {
      byState.computeIfAbsent(states.get(i), state -> new ArrayList<>()).add(numbers.get(i));
    }
    return byState.entrySet().stream()
        .map(
            entry ->
                "%s %s (%s)"
                    .formatted(
                        entry.getValue().size(),
                        entry.getKey().word(),
                        RankSet.of(entry.getValue())))
        .collect(Collectors.joining(", "));
  }

  String symbols() {
    return states.stream().map(RankState::symbol).collect(Collectors.joining());
  }

  /** Returns the hosts of a world, including those that it has lost. */
  static List<HostRow> of(WorldSnapshot world) {
    Map<Integer, RankState> states = RankState.byRank(world);
    List<HostRow> rows = new ArrayList<>();
    for (HostInfo host : world.hosts()) {
      rows.add(row(host.node(), false, host.ranks(), states));
    }
    LostHosts.of(world).forEach((node, ranks) -> rows.add(row(node, true, ranks, states)));
    if (rows.size() > world.hosts().size()) { // a lost host keeps its place
      rows.sort(Comparator.comparing(row -> row.ranks().end()));
    }
    return rows;
  }

  private static HostRow row(
      String node, boolean isLost, RankSet ranks, Map<Integer, RankState> states) {
    return new HostRow(
        node,
        isLost,
        ranks,
        ranks.stream().mapToObj(rank -> states.getOrDefault(rank, RankState.PENDING)).toList());
  }

  /** Returns a line for each of the first hosts with unhealthy ranks. */
  static List<String> lines(WorldSnapshot world, int maxHosts) {
    List<HostRow> rows = of(world);
    List<HostRow> unhealthy = rows.stream().filter(row -> !row.isHealthy()).toList();
    List<String> lines = new ArrayList<>();
    for (HostRow row : unhealthy.subList(0, Math.min(maxHosts, unhealthy.size()))) {
      lines.add(
          "HOST  " + Words.address(row.node()) + (row.isLost() ? " (lost): " : ": ") + row.text());
    }
    if (unhealthy.size() > maxHosts) {
      lines.add(
          "and "
              + Words.count(unhealthy.size() - maxHosts, "more host")
              + " with ranks that are not alive");
    }
    int healthy = rows.size() - unhealthy.size();
    if (!unhealthy.isEmpty() && healthy > 0) {
      lines.add(Words.count(healthy, "other host") + ": all ranks alive");
    }
    return lines;
  }

  Json json() {
    return new Json()
        .with("node", node)
        .with("ranks", ranks.toString())
        .with("states", symbols())
        .with("lost", isLost);
  }
}
