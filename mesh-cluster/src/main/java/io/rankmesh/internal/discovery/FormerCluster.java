package io.rankmesh.internal.discovery;

import io.rankmesh.protocol.host.HostNode.ClusterNode;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * The other members of the cluster that a control plane node was in before its restart.
 *
 * @param controlPlane addresses of the other control plane nodes
 * @param others addresses of the remaining members
 * @param predecessors the earlier processes that ran with this store, which may still be members
 */
public record FormerCluster(
    List<String> controlPlane, List<String> others, List<ClusterNode> predecessors) {
  /** That of a node that was in no cluster. */
  public static final FormerCluster NONE = new FormerCluster(List.of(), List.of(), List.of());

  public List<String> members() {
    return Stream.concat(controlPlane.stream(), others.stream()).toList();
  }

  /** Returns this cluster with additional members that are not control plane nodes. */
  public FormerCluster with(List<String> more) {
    return new FormerCluster(
        controlPlane,
        Stream.concat(others.stream(), more.stream()).distinct().toList(),
        predecessors);
  }

  /** Returns this cluster as the successor of a node must find it. */
  public FormerCluster after(ClusterNode node) {
    return new FormerCluster(
        controlPlane,
        others,
        Stream.concat(predecessors.stream(), Stream.of(node)).distinct().toList());
  }

  /**
   * Returns the control plane nodes of which more are needed for a majority of this cluster. Empty
   * unless the cluster had grown beyond the configured number, whose majority is needed anyway.
   *
   * @param present the nodes that count in addition to this node
   * @param nodes the configured number of control plane nodes
   */
  public List<String> missing(Collection<String> present, int nodes) {
    int size = controlPlane.size() + 1;
    List<String> absent = controlPlane.stream().filter(node -> !present.contains(node)).toList();
    return size > nodes && 2 * absent.size() >= size ? absent : List.of();
  }
}
