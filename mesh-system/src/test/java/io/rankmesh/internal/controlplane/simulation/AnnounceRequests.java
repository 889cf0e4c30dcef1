package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.protocol.host.ClusterNode;
import java.util.HashMap;
import java.util.Map;

/** Requests each host to announce itself, less often once it has done so. */
final class AnnounceRequests {
  private final Mesh mesh;
  private final Plane plane;
  private final Map<Long, Long> intervals = new HashMap<>();

  AnnounceRequests(Mesh mesh, Plane plane) {
    this.mesh = mesh;
    this.plane = plane;
  }

  void poll(ClusterNode node) {
    intervals.put(node.uid(), Times.ANNOUNCE);
    ask(node);
  }

  void forget(ClusterNode node) {
    intervals.remove(node.uid());
  }

  /** Returns false if the host is not a member. */
  boolean hasAnswered(long uid) {
    return intervals.replace(uid, Times.HOST_REPORT) != null;
  }

  private void ask(ClusterNode node) {
    SimulatedHost host = mesh.hosts.get(node.uid());
    if (intervals.containsKey(node.uid()) && host != null) {
      mesh.network.send(plane.node, host.node, () -> host.announce(plane));
      plane.node.later(intervals.get(node.uid()), () -> ask(node));
    }
  }
}
