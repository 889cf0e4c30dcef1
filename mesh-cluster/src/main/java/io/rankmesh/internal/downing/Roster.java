package io.rankmesh.internal.downing;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The members of the cluster as one node sees them, and the quorum rules of docs/adr/0008.
 *
 * <p>Nodes may disagree about a member that is joining, leaving or down. Such a member counts
 * against a side of a partition, but never for it. So if one side has a {@linkplain #hasQuorum
 * quorum}, the others have neither a quorum nor {@linkplain #hasMostHosts most hosts}, even if
 * their rosters differ.
 */
record Roster(List<Node> nodes) {
  /**
   * A member.
   *
   * @param name its address and uid
   * @param isVoter whether it is a control plane node
   */
  record Node(String name, boolean isVoter, boolean isHost, Status status) {}

  enum Status {
    /** Has never been up. */
    JOINING,
    UP,
    /** The member is leaving or down, but other nodes may still see it as up. */
    LEAVING,
    /** The member is exiting, and so no longer counts in any quorum. */
    GONE
  }

  private record Votes(int voters, int hosts) {
    boolean outvote(Votes others, int theirRunningVoters, int majority) {
      return (voters > others.voters && hosts >= others.hosts)
          || (hosts > others.hosts && theirRunningVoters < majority);
    }
  }

  /**
   * Returns whether these nodes are allowed to remove all others. They need most control plane
   * nodes (voters) and half of the hosts that may be running. A majority of those hosts alone
   * suffices if too few voters are left outside to grant a lease.
   *
   * @param exited nodes whose process is known to have exited
   * @param majority how many voters must grant a lease
   */
  boolean hasQuorum(Set<String> side, Set<String> exited, int majority) {
    Set<String> running = names(node -> node.isVoter && node.status != Status.GONE);
    running.removeAll(side);
    running.removeAll(exited);
    Votes others =
        new Votes(
            outside(side).voters,
            votes(node -> isOutside(node, side) && !exited.contains(node.name)).hosts);
    return inside(side).outvote(others, running.size(), majority);
  }

  /** Returns whether the nodes outside {@code side} are too few for a quorum of their own. */
  boolean hasVeto(Set<String> side, int majority) {
    return !outside(side).outvote(inside(side), inside(side).voters, majority);
  }

  /** Returns whether these nodes include more than half of the hosts. */
  boolean hasMostHosts(Set<String> side) {
    return inside(side).hosts > outside(side).hosts;
  }

  /**
   * Returns whether these nodes include all control plane nodes, even those that are joining or
   * leaving.
   */
  boolean hasAllVoters(Set<String> side) {
    return outside(side).voters == 0;
  }

  /** Returns whether these nodes include more than half of the control plane nodes. */
  boolean hasMostVoters(Set<String> side) {
    return inside(side).voters > outside(side).voters;
  }

  /**
   * Returns the one node on this side of a partition that downs others, preferably a control plane
   * node. Two deciders with different views could each down a minority of the hosts, and together a
   * majority.
   */
  Optional<String> decider(Set<String> side) {
    return nodes.stream()
        .filter(node -> side.contains(node.name) && node.status != Status.GONE)
        .min(
            Comparator.comparing((Node node) -> node.status == Status.JOINING)
                .thenComparing(node -> !node.isVoter)
                .thenComparing(Node::name))
        .map(Node::name);
  }

  /** Returns the control plane nodes that have been up and are not yet exiting. */
  Set<String> voters() {
    return names(n -> n.isVoter && (n.status == Status.UP || n.status == Status.LEAVING));
  }

  /** Returns the names of the matching nodes, in order. */
  Set<String> names(Predicate<Node> filter) {
    return nodes.stream()
        .filter(filter)
        .map(Node::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private Votes inside(Set<String> side) {
    return votes(node -> side.contains(node.name) && node.status == Status.UP);
  }

  private Votes outside(Set<String> side) {
    return votes(node -> isOutside(node, side));
  }

  private static boolean isOutside(Node node, Set<String> side) {
    return !side.contains(node.name) && node.status != Status.GONE;
  }

  private Votes votes(Predicate<Node> counts) {
    int voters = 0;
    int hosts = 0;
    for (Node node : nodes) {
      if (counts.test(node)) {
        voters += node.isVoter ? 1 : 0;
        hosts += node.isHost ? 1 : 0;
      }
    }
    return new Votes(voters, hosts);
  }
}
