package io.rankmesh.internal.store.core;

import io.rankmesh.internal.protocol.ReplicaMessage.Status;
import io.rankmesh.internal.protocol.StoredData.Term;
import io.rankmesh.protocol.host.HostNode.ClusterNode;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The control plane nodes as one of them sees them, and the rules for whose replies suffice.
 *
 * @param members the nodes that count. A new incarnation becomes a member only after all members
 *     have removed the previous one.
 * @param configured the number of nodes of the complete mesh
 * @param majority how many nodes must store a change
 * @param awaitsFormerMembers whether this node knows that it must wait for further nodes
 */
public record Quorum(
    List<ClusterNode> members, int configured, int majority, boolean awaitsFormerMembers) {
  /**
   * Returns whether these nodes have every acknowledged change that any node still has.
   *
   * <p>A majority suffices if its nodes have kept their stores. A node can't tell that its store
   * was restored from a backup, so one of them must also have caught up since it was started.
   * Otherwise all nodes must reply. So must all members if the majority has shrunk since the last
   * term.
   *
   * @param isForced whether the operator has declared that any majority suffices
   */
  boolean isSafe(List<Status> replies, boolean isForced) {
    boolean hasIntactMajority =
        intact(replies) >= majority
            && replies.stream().anyMatch(Status::isCaughtUp)
            && (!mayLackChanges(replies) || replies.size() >= members.size());
    int all = Math.max(size(), lastNodes(replies).size());
    return !awaitsFormerMembers
        && replies.size() >= majority
        && (isForced || hasIntactMajority || replies.size() >= all);
  }

  /** Returns whether a majority may have stored a change that none of these nodes has. */
  static boolean mayLackChanges(List<Status> replies) {
    return 2 * intact(replies) < Math.max(1, lastNodes(replies).size());
  }

  /** Only a leader sends buckets, so a node that has all of them has not lost its state. */
  private static long intact(List<Status> replies) {
    return replies.stream().filter(reply -> reply.versions().size() == Replica.BUCKETS).count();
  }

  /** Returns the nodes of the next term: the members, and lost nodes for the places left. */
  List<ClusterNode> nodes(List<Status> replies) {
    Map<String, ClusterNode> byAddress = new LinkedHashMap<>();
    Stream.concat(members.stream(), lastNodes(replies).stream())
        .forEach(node -> byAddress.putIfAbsent(node.address(), node));
    return byAddress.values().stream().limit(size()).toList();
  }

  /** Returns the addresses of the known nodes that have not replied. */
  List<String> missing(List<Status> replies) {
    List<String> replied = replies.stream().map(reply -> reply.from().address()).toList();
    return Stream.concat(members.stream(), lastNodes(replies).stream())
        .map(ClusterNode::address)
        .filter(node -> !replied.contains(node))
        .distinct()
        .toList();
  }

  private int size() {
    return Math.max(configured, members.size());
  }

  private static List<ClusterNode> lastNodes(List<Status> replies) {
    Optional<Term> last =
        replies.stream()
            .flatMap(reply -> reply.promised().stream())
            .max(Comparator.comparing(Term::epoch));
    return last.map(Term::nodes).orElse(List.of());
  }
}
