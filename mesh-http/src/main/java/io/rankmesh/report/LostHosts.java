package io.rankmesh.report;

import io.rankmesh.admin.FailureGroup;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.topology.RankSet;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The hosts that a world has lost. A rank is shown under its lost host until it is reassigned. */
final class LostHosts {
  private LostHosts() {}

  /** Returns the unassigned ranks of each lost host, by node, in rank order. */
  static Map<String, RankSet> of(WorldSnapshot world) {
    Map<Integer, String> nodes = new TreeMap<>();
    for (FailureGroup group : world.problems().groups()) { // includes ranks that had not joined
      group
          .first()
          .health()
          .lostHost()
          .ifPresent(node -> group.ranks().stream().forEach(rank -> nodes.put(rank, node)));
    }
    for (ProcInfo proc : world.procs()) { // the number of failures in the problems is limited
      proc.health().lostHost().ifPresent(node -> nodes.put(proc.proc().rank().value(), node));
    }
    if (nodes.isEmpty()) {
      return Map.of();
    }
    nodes.keySet().removeIf(rank -> world.shape().isKnown() && rank >= world.shape().size());
    world.hosts().forEach(host -> host.ranks().stream().forEach(nodes::remove));
    Map<String, List<Integer>> byNode = new LinkedHashMap<>();
    nodes.forEach((rank, node) -> byNode.computeIfAbsent(node, any -> new ArrayList<>()).add(rank));
    Map<String, RankSet> hosts = new LinkedHashMap<>();
    byNode.forEach((node, ranks) -> hosts.put(node, RankSet.of(ranks)));
    return hosts;
  }
}
