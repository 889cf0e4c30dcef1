package io.rankmesh.internal.downing;

import io.rankmesh.internal.downing.DowningStrategy.Observation;
import io.rankmesh.internal.downing.DowningStrategy.Verdict;
import io.rankmesh.internal.downing.PartitionDecision.Loss;
import io.rankmesh.internal.downing.Roster.Node;
import io.rankmesh.internal.downing.Roster.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Clusters for tests. Names with an {@code s} are voters, names with an {@code h} are hosts. */
final class Rosters {
  static final Duration STABLE = Duration.ofSeconds(7);
  static final LeaseSettings LEASES =
      new LeaseSettings(Duration.ofSeconds(10), Duration.ofSeconds(600), 1);

  private Rosters() {}

  static LeaseSettings leases(int majority) {
    return new LeaseSettings(LEASES.duration(), LEASES.grace(), majority);
  }

  /** Parses {@code s1 +h1 -h2}: up, joining and leaving. */
  static Roster of(String nodes) {
    return new Roster(
        Stream.of(nodes.split(" "))
            .map(
                word ->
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

  /** Returns what one side of a partition observes, if all voters of the mesh are members. */
  static Observation partition(Roster roster, Set<String> side) {
    return partition(roster, side, Set.of(), roster.voters().size() / 2 + 1);
  }

  static Observation partition(Roster roster, Set<String> side, Set<String> exited, int majority) {
    Set<String> others = roster.names(node -> !side.contains(node.name()));
    List<Loss> losses = new ArrayList<>();
    for (String other : others) {
      side.forEach(node -> losses.add(new Loss(node, other)));
    }
    return new Observation(roster, roster.names(node -> true), losses, others, exited, majority);
  }

  /** Returns what a node observes if all nodes share these reports. */
  static Observation reported(String self, Roster roster, List<Loss> losses, int majority) {
    Set<String> silent =
        losses.stream()
            .filter(loss -> loss.observer().equals(self))
            .map(Loss::subject)
            .collect(Collectors.toSet());
    return new Observation(roster, roster.names(node -> true), losses, silent, Set.of(), majority);
  }

  /** Returns the verdict of a node whose observation has not changed for this time. */
  static Verdict after(long seconds, String self, Observation seen) {
    DowningStrategy strategy = new DowningStrategy(self, STABLE, LEASES);
    long start = seconds(-1000); // a monotonic clock begins anywhere
    strategy.at(seen, start);
    return strategy.at(seen, start + seconds(seconds));
  }
}
