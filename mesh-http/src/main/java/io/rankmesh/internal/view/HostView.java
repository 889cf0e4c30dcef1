package io.rankmesh.internal.view;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.rankmesh.admin.FailureGroup;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.RankSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The ranks of a world on one host.
 *
 * @param host empty if the host is lost
 * @param lost whether the host is lost; a rank stays with it until the rank is reassigned
 * @param rankStates the state of each of the ranks, in their order
 */
public record HostView(
    Optional<HostId> host,
    String node,
    boolean lost,
    RankSet ranks,
    @JsonIgnore List<RankCondition> rankStates) {

  /** Returns a symbol for each rank. */
  @JsonProperty
  String states() {
    return rankStates.stream().map(RankCondition::symbol).collect(Collectors.joining());
  }

  boolean isHealthy() {
    return rankStates.stream().allMatch(RankCondition::isHealthy);
  }

  /** Returns the hosts of a world, including those that it has lost. */
  static List<HostView> of(WorldSnapshot world) {
    Map<Integer, RankCondition> states = RankCondition.byRank(world);
    List<HostView> hosts = new ArrayList<>();
    world
        .hosts()
        .forEach(
            host -> hosts.add(of(Optional.of(host.host()), host.node(), host.ranks(), states)));
    lostHosts(world)
        .forEach((node, ranks) -> hosts.add(of(Optional.empty(), node, RankSet.of(ranks), states)));
    if (hosts.size() > world.hosts().size()) { // sort the lost hosts in by their ranks
      hosts.sort(Comparator.comparingInt(host -> host.ranks().end()));
    }
    return hosts;
  }

  private static HostView of(
      Optional<HostId> host, String node, RankSet ranks, Map<Integer, RankCondition> states) {
    return new HostView(
        host,
        node,
        host.isEmpty(),
        ranks,
        ranks.stream().mapToObj(rank -> states.getOrDefault(rank, RankCondition.PENDING)).toList());
  }

  /** Returns the unassigned ranks of each lost host, by node. */
  private static Map<String, List<Integer>> lostHosts(WorldSnapshot world) {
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
    world.hosts().forEach(host -> host.ranks().stream().forEach(nodes::remove));
    return nodes.keySet().stream().collect(Collectors.groupingBy(nodes::get));
  }
}
