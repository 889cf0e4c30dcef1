package io.rankmesh.internal.downing;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The members of the cluster as one node sees them, and the quorum rules of docs/adr/0008.
 *
 * <p>Nodes may disagree about a member that is joining, leaving or down. Such a member counts
 * against a side, but never for it. So a side with a {@linkplain #hasQuorum quorum} and a side with
 * a {@linkplain #hasVeto veto} always share a node, even if their rosters differ.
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
    /** Leaving or down, but possibly still up for other nodes. */
    LEAVING,
    /** Does not count for any side in any roster. */
    GONE
  }

  private record Votes(int voters, int hosts) {
    /** A single voter needs half of the hosts. Without voters, the hosts decide. */
    boolean outvote(Votes others) {
      return (voters > others.voters && (voters > 1 || hosts >= others.hosts))
          || (others.voters == 0 && hosts > others.hosts);
    }
  }

  /** Returns whether these nodes are allowed to remove all others. */
  boolean hasQuorum(Set<String> side) {
    return inside(side).outvote(outside(side));
  }

  /** Returns whether the other nodes can't have a quorum without one of these. */
  boolean hasVeto(Set<String> side) {
    return !outside(side).outvote(inside(side));
  }

  /** Returns whether these nodes include a majority of the voters. */
  boolean hasMajorityOfVoters(Set<String> side) {
    return inside(side).voters > outside(side).voters;
  }

  /** Returns the voters that have been up and are not gone. */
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
    return votes(node -> !side.contains(node.name) && node.status != Status.GONE);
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
