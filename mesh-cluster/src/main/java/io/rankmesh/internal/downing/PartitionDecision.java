package io.rankmesh.internal.downing;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Divides the nodes of a cluster into nodes that continue together and nodes that are lost, based
 * on reports of which node can't reach which.
 *
 * <p>The first step selects the largest set of control plane nodes that can all reach each other;
 * ties go to those with the fewest broken links to other nodes, and then to the lowest names.
 * Reports from other nodes never exclude a control plane node, but one beyond the majority is left
 * out if it alone has lost most other nodes. The second step adds the other nodes, starting with
 * those that have the fewest broken links. A node is left out if it can't reach a selected node or
 * a selected node can't reach it.
 *
 * <p>As a result, earlier reports from a node that has died have no effect, and of two nodes that
 * can reach everyone but each other, one stays. All nodes with the same reports reach the same
 * decision.
 */
final class PartitionDecision {
  /** For each node, the nodes that it can't reach or that can't reach it. */
  private final Map<String, Set<String>> conflicts = new HashMap<>();

  /** For each node, the nodes that can't reach it. */
  private final Map<String, Set<String>> observers = new HashMap<>();

  /** A report that one node can't reach another. */
  record Unreachable(String observer, String subject) {}

  private PartitionDecision(Set<String> known, Collection<Unreachable> reports) {
    for (Unreachable report : reports) {
      if (known.contains(report.observer()) && known.contains(report.subject())) {
        conflicts.computeIfAbsent(report.observer(), n -> new HashSet<>()).add(report.subject());
        conflicts.computeIfAbsent(report.subject(), n -> new HashSet<>()).add(report.observer());
        observers.computeIfAbsent(report.subject(), n -> new HashSet<>()).add(report.observer());
      }
    }
  }

  /**
   * Returns the nodes that stay in the cluster. Ignores reports that involve unknown nodes.
   *
   * @param majority how many control plane nodes must grant a lease
   */
  static Set<String> together(
      Set<String> nodes, Set<String> controlPlane, int majority, Collection<Unreachable> reports) {
    return new PartitionDecision(nodes, reports).together(nodes, controlPlane, majority);
  }

  private Set<String> together(Set<String> nodes, Set<String> controlPlane, int majority) {
    Set<String> others = new TreeSet<>(nodes);
    others.removeAll(controlPlane);
    Comparator<String> fewestConflicts = Comparator.comparingLong(node -> conflicts(node, others));
    Set<String> together =
        largestClique(
            new TreeSet<>(controlPlane)
                .stream().filter(nodes::contains).sorted(fewestConflicts).toList());
    if (together.size() > Math.max(majority, controlPlane.size() / 2 + 1)) {
      together.removeIf(node -> lostOnlyBy(node, others) > others.size() / 2);
    }
    others.removeIf(node -> conflicts(node, together) > 0);
    others.stream()
        .sorted(
            fewestConflicts.thenComparingInt(node -> observers.getOrDefault(node, Set.of()).size()))
        .filter(node -> conflicts(node, together) == 0)
        .forEach(together::add);
    return together;
  }

  private long lostOnlyBy(String observer, Set<String> among) {
    return among.stream().filter(node -> Set.of(observer).equals(observers.get(node))).count();
  }

  private long conflicts(String node, Collection<String> among) {
    return conflicts.getOrDefault(node, Set.of()).stream().filter(among::contains).count();
  }

  /** Returns the largest set of nodes that can all reach each other. Earlier nodes win a tie. */
  private Set<String> largestClique(List<String> nodes) {
    if (nodes.isEmpty()) {
      return new TreeSet<>();
    }
    List<String> rest = nodes.subList(1, nodes.size());
    Set<String> first = Set.of(nodes.get(0));
    Set<String> with =
        largestClique(rest.stream().filter(it -> conflicts(it, first) == 0).toList());
    with.addAll(first);
    Set<String> without = conflicts(nodes.get(0), rest) <= 1 ? Set.of() : largestClique(rest);
    return without.size() > with.size() ? without : with;
  }
}
