package io.rankmesh.internal.downing;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.downing.DowningStrategy.Observation;
import io.rankmesh.internal.downing.DowningStrategy.Verdict;
import io.rankmesh.internal.downing.PartitionDecision.Loss;
import io.rankmesh.internal.downing.Roster.Node;
import io.rankmesh.internal.downing.Roster.Status;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the rules of docs/adr/0008 in every state of small clusters. All nodes are running, so
 * each loss is false, whether it stems from silence or from a refused connection.
 */
class ExhaustiveSafetyTest {
  private static final int SECONDS = 60;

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
      "SY-3: whatever both sides believe, a side that is removed exits, removes nobody and renews no lease")
  @ValueSource(strings = {"s1 h1 h2", "s1 s2 h1", "sh1 sh2 sh3"})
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
      return check(known(ours), side, known(theirs)) ? 1 : 0;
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

  private static boolean check(Roster ours, Set<String> side, Roster theirs) {
    Observation seen = Rosters.partition(ours, side);
    Set<String> removed = new HashSet<>();
    side.stream()
        .filter(seen.members()::contains)
        .forEach(node -> removed.addAll(Rosters.after(SECONDS, node, seen).down()));
    removed.removeAll(ours.names(node -> node.status() == Status.JOINING)); // they have no ranks
    if (removed.isEmpty()) {
      return false;
    }
    Set<String> others = theirs.names(node -> !side.contains(node.name()));
    for (String node : others) {
      Verdict verdict = Rosters.after(SECONDS, node, Rosters.partition(theirs, others));
      assertThat(verdict.exit().isPresent() && verdict.down().isEmpty() && !renews(theirs, others))
          .as("%s of %s removes %s; %s of %s: %s", side, ours, removed, node, theirs, verdict)
          .isTrue();
    }
    return true;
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
    Set<Set<String>> removals = new HashSet<>();
    for (long broken = 0; broken < 1 << links.size(); broken++) {
      List<Loss> losses =
          BitSet.valueOf(new long[] {broken}).stream().mapToObj(links::get).toList();
      nodes.forEach(
          node ->
              removals.add(
                  Rosters.after(SECONDS, node, new Observation(roster, nodes, losses, Set.of()))
                      .down()));
    }

    assertThat(removals).hasSizeGreaterThan(1).noneMatch(removed -> renews(roster, removed));
    for (Set<String> removed : removals) {
      assertThat(removals)
          .as("any two views keep a common voter")
          .allMatch(
              other ->
                  roster.voters().stream()
                      .anyMatch(v -> !removed.contains(v) && !other.contains(v)));
    }
  }

  /** Returns whether these nodes can extend a lease that was granted before the partition. */
  private static boolean renews(Roster roster, Set<String> side) {
    LeaseExpiry lease = new LeaseExpiry(Rosters.LEASES, 0);
    lease.confirmed("s0", 0, Rosters.LEASES, Rosters.of("s0"), 0);
    long before = lease.expiryNs();
    side.forEach(node -> lease.confirmed(node, 1, Rosters.LEASES, roster, 1));
    return lease.expiryNs() > before;
  }

  private static Roster known(List<Node> nodes) {
    return new Roster(nodes.stream().filter(node -> node.status() != Status.GONE).toList());
  }

  private static <T> List<T> plus(Collection<T> some, T more) {
    return Stream.concat(some.stream(), Stream.of(more)).toList();
  }
}
