package io.rankmesh.internal.store.core;

import io.rankmesh.internal.protocol.StoreMessage.Status;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a node that has joined a standalone cluster must exit, because it does not belong
 * to the mesh that runs there. A node that has received the state from a {@link Leader} is part of
 * that mesh, and is never refused.
 */
final class Refusals {
  private Refusals() {}

  /**
   * Returns why the joining node {@code own} must exit, with the remedy; empty if it may stay.
   *
   * @param nodes the latest status of each node of the cluster, which may include {@code own}
   */
  static Optional<String> of(Status own, List<Status> nodes) {
    for (Status other : nodes) {
      if (isCopy(own, other)) {
        return Optional.of(
            "is a copy of the store of %s; start this node with an empty one"
                .formatted(other.from()));
      }
      boolean prevails =
          other.isCaughtUp() || (hasMajority(other, nodes) && !hasMajority(own, nodes));
      if (prevails && own.mesh().isPresent() && !own.mesh().equals(other.mesh())) {
        return Optional.of(
            ("belongs to mesh %s, but the cluster that its node has joined runs mesh %s; if that is"
                    + " the right cluster, move the directory away, and otherwise correct the seeds"
                    + " of this node, or stop that cluster if it was started by mistake")
                .formatted(own.mesh().get(), other.mesh().orElseThrow()));
      }
      if (prevails && own.size() != other.size()) {
        return Optional.of(Acceptor.otherSize(other.size(), own.size()));
      }
    }
    List<Status> serving = nodes.stream().filter(Status::isCaughtUp).toList();
    return serving.size() < own.size()
        ? Optional.empty()
        : Optional.of(
            ("is not needed: the mesh has all of its %d control plane nodes, %s. To replace"
                    + " a node, stop it first. %s")
                .formatted(
                    own.size(), serving.stream().map(Status::from).toList(), Acceptor.RESIZE));
  }

  /**
   * Returns whether {@code node} runs on a copy of the store of {@code other}. Of two nodes with
   * the same store id, the copy is the one that has not yet received the state from a leader; in a
   * tie, the one with the higher address.
   */
  static boolean isCopy(Status node, Status other) {
    return node.store().equals(other.store())
        && (node.isCaughtUp() == other.isCaughtUp()
            ? node.from().address().compareTo(other.from().address()) > 0
            : other.isCaughtUp());
  }

  private static boolean hasMajority(Status node, List<Status> nodes) {
    return node.mesh().isPresent()
        && nodes.stream().filter(other -> other.mesh().equals(node.mesh())).count()
            >= Voters.majority(node.size());
  }

  /** Returns the error text for nodes that disagree about their mesh or its number of nodes. */
  static String mismatch(List<Status> nodes) {
    List<String> stores =
        nodes.stream()
            .map(node ->
                "%s has %s with --nodes %d"
                    .formatted(node.from(), node.mesh().orElse("an empty store"), node.size()))
            .toList();
    boolean haveOneSize = nodes.stream().map(Status::size).distinct().count() == 1;
    return "the nodes disagree about their mesh: %s. %s"
        .formatted(
            String.join(", ", stores),
            haveOneSize
                ? "Keep the stores of one mesh, and restart the other nodes with empty ones. Each"
                    + " `mesh restore` creates another mesh"
                : "Give all nodes the --nodes of their mesh");
  }
}
