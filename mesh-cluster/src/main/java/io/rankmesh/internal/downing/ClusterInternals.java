package io.rankmesh.internal.downing;

import akka.cluster.Cluster;
import akka.cluster.Member;
import akka.cluster.Reachability;
import io.rankmesh.internal.downing.PartitionDecision.Loss;
import java.util.List;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Adapter for Akka's internal API: the facts that a downing provider needs and that {@code
 * CurrentClusterState} does not expose. Akka's split brain resolver uses the same ones.
 */
final class ClusterInternals {
  private ClusterInternals() {}

  /** Returns whether a member has ever been up. The status of a downed member does not tell. */
  static boolean hasBeenUp(Member member) {
    return member.upNumber() != Integer.MAX_VALUE;
  }

  /** Returns which node cannot reach which. */
  static List<Loss> losses(Cluster cluster) {
    return CollectionConverters.asJava(cluster.readView().reachability().records()).stream()
        .filter(record -> !record.status().equals(Reachability.Reachable$.MODULE$))
        .map(
            record ->
                new Loss(ClusterView.name(record.observer()), ClusterView.name(record.subject())))
        .toList();
  }
}
