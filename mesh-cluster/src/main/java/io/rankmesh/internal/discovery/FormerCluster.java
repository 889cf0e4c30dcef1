package io.rankmesh.internal.discovery;

import io.rankmesh.protocol.host.ClusterNode;
import java.util.List;
import java.util.stream.Stream;

/**
 * The cluster that a control plane node was in before its restart.
 *
 * @param members addresses of the other members
 * @param predecessors the earlier processes that ran with this store, which may still be members.
 *     The first one has recorded the members.
 */
public record FormerCluster(List<String> members, List<ClusterNode> predecessors) {
  /** The value for a node that has never been a member. */
  public static final FormerCluster NONE = new FormerCluster(List.of(), List.of());

  /**
   * Returns the members that a node may contact: none unless it has the address at which they were
   * recorded. A store at another address may be a copy, which must not reach its original's mesh.
   *
   * @param self the address of the node, such as {@code akka://mesh@10.0.0.1:25520}. Only the part
   *     after the {@code @} is needed.
   */
  public List<String> contacts(String self) {
    String hostAndPort = self.substring(self.indexOf('@') + 1);
    boolean isAtHome =
        predecessors.stream().limit(1).anyMatch(node -> node.address().endsWith("@" + hostAndPort));
    return isAtHome ? members : List.of();
  }

  /**
   * Returns a copy with {@code node} added to the predecessors, for the next process that uses the
   * store.
   */
  public FormerCluster after(ClusterNode node) {
    return new FormerCluster(
        members, Stream.concat(predecessors.stream(), Stream.of(node)).distinct().toList());
  }
}
