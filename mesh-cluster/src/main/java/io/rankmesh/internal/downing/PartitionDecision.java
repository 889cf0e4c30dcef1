package io.rankmesh.internal.downing;

import java.util.ArrayList;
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
 *
 * @param together nodes that continue
 * @param lost nodes that do not
 */
record PartitionDecision(Set<String> together, Set<String> lost) {
  /**
   * The most nodes for which the search for the largest fully connected set is exhaustive, not
   * greedy.
   */
  private static final int FEW = 10;

  /** A report that one node can't reach another. */
  record Unreachable(String observer, String subject) {}

  /**
   * Decides which nodes stay in the cluster, given the reports of unreachability in {@code
   * reports}. Ignores reports that involve unknown nodes.
   *
   * @param majority how many control plane nodes must grant a lease
   */
  static PartitionDecision of(
      Set<String> nodes, Set<String> controlPlane, int majority, Collection<Unreachable> reports) {
    Conflicts conflicts = new Conflicts(nodes, reports);
    Set<String> others = new TreeSet<>(nodes);
    others.removeAll(controlPlane);
    Comparator<String> preference =
        Comparator.comparingLong((String node) -> conflicts.count(node, others))
            .thenComparing(Comparator.naturalOrder());
    Set<String> together =
        conflicts.largestSet(
            controlPlane.stream().filter(nodes::contains).sorted(preference).toList());
    if (together.size() > Math.max(majority, controlPlane.size() / 2 + 1)) {
      together.removeIf(node -> conflicts.lostOnlyBy(node, others) > others.size() / 2);
    }
    others.removeIf(node -> conflicts.isAny(node, together));
    others.stream()
        .sorted(
            Comparator.comparingLong((String node) -> conflicts.count(node, others))
                .thenComparingInt(conflicts::timesLost))
        .filter(node -> !conflicts.isAny(node, together))
        .forEach(together::add);
    Set<String> lost = new TreeSet<>(nodes);
    lost.removeAll(together);
    return new PartitionDecision(together, lost);
  }

  /** The pairs of nodes of which at least one can't reach the other. */
  private static final class Conflicts {
    private final Map<String, Set<String>> of = new HashMap<>();
    private final Map<String, Set<String>> observers = new HashMap<>();

    Conflicts(Set<String> known, Collection<Unreachable> reports) {
      for (Unreachable report : reports) {
        if (known.contains(report.observer()) && known.contains(report.subject())) {
          of.computeIfAbsent(report.observer(), n -> new HashSet<>()).add(report.subject());
          of.computeIfAbsent(report.subject(), n -> new HashSet<>()).add(report.observer());
          observers.computeIfAbsent(report.subject(), n -> new HashSet<>()).add(report.observer());
        }
      }
    }

    long lostOnlyBy(String observer, Set<String> among) {
      return among.stream().filter(node -> Set.of(observer).equals(observers.get(node))).count();
    }

    int timesLost(String node) {
      return observers.getOrDefault(node, Set.of()).size();
    }

    boolean isAny(String node, Set<String> among) {
      return count(node, among) > 0;
    }

    long count(String node, Set<String> among) {
      return of.getOrDefault(node, Set.of()).stream().filter(among::contains).count();
    }

    /**
     * Returns the largest set of nodes that can all reach each other, or the first one if there is
     * a tie. Large clusters use a greedy search instead, which may find a smaller set.
     */
    Set<String> largestSet(List<String> sorted) {
      if (sorted.size() > FEW) {
        Set<String> some = new TreeSet<>();
        sorted.stream()
            .sorted(Comparator.comparingInt(this::timesLost))
            .filter(node -> !isAny(node, some))
            .forEach(some::add);
        return some;
      }
      return largestSet(sorted, 0, new ArrayList<>(), new ArrayList<>());
    }

    /**
     * Extends {@code chosen} by backtracking to the largest set of nodes that can all reach each
     * other. Earlier nodes win a tie.
     */
    private Set<String> largestSet(
        List<String> all, int next, List<String> chosen, List<String> best) {
      if (next == all.size()) {
        if (chosen.size() > best.size()) {
          best.clear();
          best.addAll(chosen);
        }
        return new TreeSet<>(best);
      }
      String node = all.get(next);
      if (chosen.stream().noneMatch(of.getOrDefault(node, Set.of())::contains)) {
        chosen.add(node);
        largestSet(all, next + 1, chosen, best);
        chosen.remove(chosen.size() - 1);
      }
      return largestSet(all, next + 1, chosen, best);
    }
  }
}
