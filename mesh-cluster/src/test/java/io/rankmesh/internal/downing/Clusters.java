package io.rankmesh.internal.downing;

import io.rankmesh.internal.downing.ClusterNodes.Node;
import io.rankmesh.internal.downing.ClusterNodes.Status;
import io.rankmesh.internal.downing.DowningStrategy.Observation;
import io.rankmesh.internal.downing.DowningStrategy.Verdict;
import io.rankmesh.internal.downing.PartitionDecision.Unreachable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Clusters for tests. Names with an {@code s} are control plane nodes, names with an {@code h} are
 * hosts.
 */
final class Clusters {
  static final Duration STABLE = Duration.ofSeconds(7);
  static final LeaseSettings LEASES =
      new LeaseSettings(Duration.ofSeconds(10), Duration.ofSeconds(600), 1);

  private Clusters() {}

  static LeaseSettings leases(int majority) {
    return new LeaseSettings(LEASES.duration(), LEASES.outage(), majority);
  }

  /** Parses {@code s1 +h1 -h2}: up, joining and leaving. */
  static ClusterNodes of(String nodes) {
    return new ClusterNodes(
        Stream.of(nodes.split(" "))
            .map(word ->
                node(
                    word.replaceAll("[+-]", ""),
                    word.startsWith("+")
                        ? Status.JOINING
                        : word.startsWith("-") ? Status.LEAVING : Status.UP))
            .toList());
  }

  static Node node(String name, Status status) {
    return new Node(name, name.contains("s"), name.contains("h"), status);
  }

  static long seconds(long seconds) {
    return Duration.ofSeconds(seconds).toNanos();
  }

  /**
   * Returns what one side of a partition observes, if all control plane nodes of the mesh are
   * members.
   */
  static Observation partition(ClusterNodes members, Set<String> side) {
    return partition(members, side, Set.of(), members.controlPlane().size() / 2 + 1);
  }

  static Observation partition(
      ClusterNodes members, Set<String> side, Set<String> exited, int majority) {
    Set<String> others = members.names(node -> !side.contains(node.name()));
    List<Unreachable> losses = new ArrayList<>();
    for (String other : others) {
      side.forEach(node -> losses.add(new Unreachable(node, other)));
    }
    return new Observation(
        members,
        members.names(node -> true),
        others,
        losses,
        others,
        exited,
        members.names(Node::isHost),
        majority);
  }

  /** Returns what a node observes if all nodes share these reports. */
  static Observation reported(
      String self, ClusterNodes members, List<Unreachable> losses, int majority) {
    Set<String> silent =
        losses.stream()
            .filter(loss -> loss.observer().equals(self))
            .map(Unreachable::subject)
            .collect(Collectors.toSet());
    Set<String> unreachable = losses.stream().map(Unreachable::subject).collect(Collectors.toSet());
    return new Observation(
        members,
        members.names(node -> true),
        unreachable,
        losses,
        silent,
        Set.of(),
        members.names(Node::isHost),
        majority);
  }

  /** Returns the observation if only these hosts have ranks, instead of all. */
  static Observation withRanksOn(Set<String> hosts, Observation seen) {
    return new Observation(
        seen.nodes(),
        seen.notDown(),
        seen.unreachable(),
        seen.reports(),
        seen.silent(),
        seen.exited(),
        hosts,
        seen.majority());
  }

  /** Returns the verdict of a node whose observation has not changed for this time. */
  static Verdict after(long seconds, String self, Observation seen) {
    DowningStrategy strategy = new DowningStrategy(self, STABLE, LEASES);
    long start = seconds(-1000); // a monotonic clock begins anywhere
    strategy.at(seen, start);
    if (seconds > LEASES.outage().toSeconds()) {
      strategy.at(seen, start + LEASES.outage().toNanos()); // the right to extend a lease ends here
    }
    return strategy.at(seen, start + seconds(seconds));
  }
}
