package io.rankmesh.internal.downing;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.downing.DowningStrategy.Observation;
import io.rankmesh.internal.downing.PartitionDecision.Loss;
import io.rankmesh.internal.downing.Roster.Node;
import io.rankmesh.internal.downing.Roster.Status;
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
 * Checks the rules of docs/adr/0008 in every state of small clusters. All nodes are running, except
 * for those whose exit is known. So each other loss is false, whether it stems from silence or from
 * a refused connection.
 */
class ExhaustiveSafetyTest {
  private static final int SECONDS = 60;

  /** Many states look the same to one side. */
  private static final Map<List<?>, Set<String>> REMOVALS = new ConcurrentHashMap<>();

  /**
   * What two nodes can believe about a member at the same time. Akka advances a member only when
   * all have seen its previous status. GONE also stands for a node that is not known yet.
   */
  private static final List<List<Status>> BELIEFS =
      List.of(
          List.of(Status.GONE, Status.JOINING),
          List.of(Status.JOINING, Status.GONE),
          List.of(Status.JOINING, Status.JOINING),
          List.of(Status.JOINING, Status.UP),
          List.of(Status.UP, Status.JOINING),
          List.of(Status.UP, Status.UP),
          List.of(Status.UP, Status.LEAVING),
          List.of(Status.LEAVING, Status.UP),
          List.of(Status.LEAVING, Status.LEAVING),
          List.of(Status.LEAVING, Status.GONE),
          List.of(Status.GONE, Status.LEAVING));

  @ParameterizedTest
  @DisplayName(
      "SY-3: whatever both sides believe, a side that is removed removes nobody and renews no lease")
  @ValueSource(strings = {"s1 h1 h2", "s1 s2 h1", "sh1 sh2 sh3", "s1 s2 s3 h1"})
  void everyPartitionWithEveryPairOfRosters(String cluster) {
    List<String> nodes = List.of(cluster.split(" "));
    assertThat(partitions(nodes, List.of(), List.of(), Set.of(), 0)).as("removals").isPositive();
  }

  @ParameterizedTest
  @Tag("nightly")
  @ValueSource(strings = {"s1 h1 h2 h3 h4", "s1 s2 h1 h2", "s1 s2 s3 h1 h2", "s1 s2 s3 s4 s5"})
  void largerClusters(String cluster) {
    everyPartitionWithEveryPairOfRosters(cluster);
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
        .map(
            choice -> {
              List<Status> beliefs = BELIEFS.get(choice / 2);
              return partitions(
                  nodes,
                  plus(ours, Rosters.node(name, beliefs.get(0))),
                  plus(theirs, Rosters.node(name, beliefs.get(1))),
                  choice % 2 == 0 ? side : Set.copyOf(plus(side, name)),
                  choice);
            })
        .sum();
  }

  private static boolean check(
      Roster ours, Set<String> side, Roster theirs, Set<String> exited, int majority) {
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

  /** Returns the running nodes that a side removes, except for newcomers, which have no ranks. */
  private static Set<String> removed(
      Roster roster, Set<String> side, Set<String> exited, int majority) {
    return REMOVALS.computeIfAbsent(
        List.of(roster, side, exited, majority),
        key -> decide(Rosters.partition(roster, side, exited, majority), side));
  }

  private static Set<String> decide(Observation seen, Set<String> side) {
    Set<String> removed = new HashSet<>();
    side.stream()
        .filter(seen.members()::contains)
        .forEach(node -> removed.addAll(Rosters.after(SECONDS, node, seen).down()));
    removed.removeAll(seen.roster().names(node -> node.status() == Status.JOINING));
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
    Roster roster = Rosters.of(cluster);
    Set<String> nodes = roster.names(node -> true);
    List<Loss> links =
        nodes.stream()
            .flatMap(a -> nodes.stream().filter(b -> !a.equals(b)).map(b -> new Loss(a, b)))
            .toList();
    int majority = roster.voters().size() / 2 + 1;
    Set<Set<String>> removals = new HashSet<>();
    for (long broken = 0; broken < 1 << links.size(); broken++) {
      List<Loss> losses = subset(links, broken);
      nodes.forEach(
          node ->
              removals.add(
                  Rosters.after(SECONDS, node, Rosters.reported(node, roster, losses, majority))
                      .down()));
    }

    assertThat(removals)
        .hasSizeGreaterThan(1)
        .noneMatch(removed -> renews(roster, removed, majority));
    removals.removeIf(
        removed -> roster.voters().stream().filter(v -> !removed.contains(v)).count() < majority);
    for (Set<String> removed : removals) {
      assertThat(removals)
          .as("any two views that leave a control plane keep a common voter")
          .allMatch(
              other ->
                  roster.voters().stream()
                      .anyMatch(v -> !removed.contains(v) && !other.contains(v)));
    }
  }

  /** Returns whether these nodes can extend a lease that was granted before the partition. */
  private static boolean renews(Roster roster, Set<String> side, int majority) {
    LeaseExpiry lease = new LeaseExpiry(Rosters.LEASES, 0);
    lease.confirmed("s0", 0, Rosters.LEASES, Rosters.of("s0"), 0);
    long before = lease.expiryNs();
    side.forEach(node -> lease.confirmed(node, 1, Rosters.leases(majority), roster, 1));
    return lease.expiryNs() > before;
  }

  private static Roster known(List<Node> nodes) {
    return new Roster(nodes.stream().filter(node -> node.status() != Status.GONE).toList());
  }

  private static <T> List<T> plus(Collection<T> some, T more) {
    return Stream.concat(some.stream(), Stream.of(more)).toList();
  }
}
