package io.rankmesh.internal.downing;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.downing.ClusterNodes.Node;
import io.rankmesh.internal.downing.ClusterNodes.Status;
import io.rankmesh.internal.downing.DowningStrategy.Observation;
import io.rankmesh.internal.downing.PartitionDecision.Unreachable;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the rules of docs/explanation/failures.md in every state of small clusters. All nodes are
 * running, except for those whose exit is known. So each other loss is false, whether it stems from
 * silence or from a refused connection.
 */
class ExhaustiveSafetyTest {
  private static final int SECONDS = 60;

  /** Many states look the same to one side. */
  private static final Map<List<?>, Set<String>> REMOVALS = new ConcurrentHashMap<>();

  /**
   * What two nodes can believe about a member at the same time. Akka advances a member only when
   * all have seen its previous status. EXITING also stands for a node that is not known yet.
   */
  private static final List<List<Status>> BELIEFS =
      List.of(
          List.of(Status.EXITING, Status.JOINING),
          List.of(Status.JOINING, Status.EXITING),
          List.of(Status.JOINING, Status.JOINING),
          List.of(Status.JOINING, Status.UP),
          List.of(Status.UP, Status.JOINING),
          List.of(Status.UP, Status.UP),
          List.of(Status.UP, Status.LEAVING),
          List.of(Status.LEAVING, Status.UP),
          List.of(Status.LEAVING, Status.LEAVING),
          List.of(Status.LEAVING, Status.EXITING),
          List.of(Status.EXITING, Status.LEAVING));

  @ParameterizedTest
  @DisplayName(
      "SY-3: whatever both sides believe, a side that is removed removes nobody and renews no lease")
  @ValueSource(strings = {"s1 h1 h2", "s1 s2 h1", "sh1 sh2 sh3", "s1 s2 s3 h1"})
  void everyPartitionWithEveryPairOfViews(String cluster) {
    List<String> nodes = List.of(cluster.split(" "));
    assertThat(partitions(nodes, List.of(), List.of(), Set.of(), 0)).as("removals").isPositive();
  }

  @ParameterizedTest
  @Tag("nightly")
  @ValueSource(strings = {"s1 h1 h2 h3 h4", "s1 s2 h1 h2", "s1 s2 s3 h1 h2", "s1 s2 s3 s4 s5"})
  void largerClusters(String cluster) {
    everyPartitionWithEveryPairOfViews(cluster);
  }

  /**
   * Gives the next node each side and each pair of beliefs. Nodes with the same roles are
   * interchangeable, so their choices are in ascending order.
   *
   * @return the number of states in which a node is removed
   */
  private static int partitions(
      List<String> nodes, List<Node> ours, List<Node> theirs, Set<String> side, int previous) {
    int next = ours.size();
    if (next == nodes.size()) {
      List<String> lost = nodes.stream().filter(node -> !side.contains(node)).toList();
      int majority = (int) nodes.stream().filter(node -> node.contains("s")).count() / 2 + 1;
      return (int)
          IntStream.range(0, 1 << lost.size())
              .mapToObj(bits -> Set.copyOf(subset(lost, bits)))
              .filter(exited -> check(known(ours), side, known(theirs), exited, majority))
              .count();
    }
    String name = nodes.get(next);
    IntStream choices = IntStream.range(name.endsWith("1") ? 0 : previous, 2 * BELIEFS.size());
    return (next == 0 ? choices.parallel() : choices)
        .map(choice -> {
          List<Status> beliefs = BELIEFS.get(choice / 2);
          return partitions(
              nodes,
              plus(ours, Clusters.node(name, beliefs.get(0))),
              plus(theirs, Clusters.node(name, beliefs.get(1))),
              choice % 2 == 0 ? side : Set.copyOf(plus(side, name)),
              choice);
        })
        .sum();
  }

  private static boolean check(
      ClusterNodes ours, Set<String> side, ClusterNodes theirs, Set<String> exited, int majority) {
    Set<String> removed = removed(ours, side, exited, majority);
    if (removed.isEmpty()) {
      return false;
    }
    Set<String> others =
        theirs.names(node -> !side.contains(node.name()) && !exited.contains(node.name()));

    assertThat(
            renews(theirs, others, majority)
                || !removed(theirs, others, exited, majority).isEmpty())
        .as(
            "%s of %s removes %s; %s of %s; exited: %s",
            side, ours, removed, others, theirs, exited)
        .isFalse();
    return true;
  }

  /** Returns the running nodes that a side removes, unless it abandons a cluster that is new. */
  private static Set<String> removed(
      ClusterNodes members, Set<String> side, Set<String> exited, int majority) {
    return REMOVALS.computeIfAbsent(
        List.of(members, side, exited, majority),
        key -> decide(Clusters.partition(members, side, exited, majority), side));
  }

  private static Set<String> decide(Observation seen, Set<String> side) {
    Set<String> removed = new HashSet<>();
    if (seen.nodes().admitted().isEmpty()) {
      return removed;
    }
    side.stream()
        .filter(seen.notDown()::contains)
        .forEach(node -> removed.addAll(Clusters.after(SECONDS, node, seen).down()));
    removed.removeAll(seen.exited());
    return removed;
  }

  private static <T> List<T> subset(List<T> all, long bits) {
    return BitSet.valueOf(new long[] {bits}).stream().mapToObj(all::get).toList();
  }

  @ParameterizedTest
  @Tag("slow")
  @DisplayName(
      "SY-3: whichever one-way links break, nodes that are removed renew no lease and remove nobody among themselves")
  @ValueSource(strings = {"s1 h1 h2 h3", "s1 s2 h1 h2", "s1 s2 s3 h1"})
  void everySetOfReports(String cluster) {
    ClusterNodes members = Clusters.of(cluster);
    Set<String> nodes = members.names(node -> true);
    List<Unreachable> links =
        nodes.stream()
            .flatMap(a -> nodes.stream().filter(b -> !a.equals(b)).map(b -> new Unreachable(a, b)))
            .toList();
    int majority = members.controlPlane().size() / 2 + 1;
    Set<Set<String>> removals = new HashSet<>();
    for (long broken = 0; broken < 1 << links.size(); broken++) {
      List<Unreachable> losses = subset(links, broken);
      nodes.forEach(node ->
          removals.add(
              Clusters.after(SECONDS, node, Clusters.reported(node, members, losses, majority))
                  .down()));
    }

    assertThat(removals)
        .hasSizeGreaterThan(1)
        .noneMatch(removed -> renews(members, removed, majority));
    removals.removeIf(removed ->
        members.controlPlane().stream().filter(v -> !removed.contains(v)).count() < majority);
    for (Set<String> removed : removals) {
      assertThat(removals)
          .as("any two views that leave a control plane keep a common control plane node")
          .allMatch(other ->
              members.controlPlane().stream()
                  .anyMatch(v -> !removed.contains(v) && !other.contains(v)));
    }
  }

  /** Returns whether these nodes can extend a lease that was granted before the partition. */
  private static boolean renews(ClusterNodes members, Set<String> side, int majority) {
    LeaseExpiry lease = new LeaseExpiry("h0", Clusters.LEASES, -1);
    lease.see(Clusters.of("s0"), Set.of(), 0);
    lease.confirmed("s0", 0, Clusters.LEASES, 0);
    long before = lease.expiryNs();
    lease.see(members, Set.of(), 1);
    side.forEach(node -> lease.confirmed(node, 1, Clusters.leases(majority), 1));
    return lease.expiryNs() > before;
  }

  private static ClusterNodes known(List<Node> nodes) {
    return new ClusterNodes(
        nodes.stream().filter(node -> node.status() != Status.EXITING).toList());
  }

  private static <T> List<T> plus(Collection<T> some, T more) {
    return Stream.concat(some.stream(), Stream.of(more)).toList();
  }
}
