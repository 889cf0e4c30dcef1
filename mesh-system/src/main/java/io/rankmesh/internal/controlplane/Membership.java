package io.rankmesh.internal.controlplane;

import akka.actor.typed.ActorRef;
import io.rankmesh.admin.NodeVersion;
import io.rankmesh.protocol.host.ClusterNode;
import java.util.List;
import java.util.Set;

/** The control plane's interface to the cluster. Calls return immediately. */
public interface Membership {
  /**
   * Sends all host and node events to the subscriber, starting with the current state.
   *
   * @param storedHosts the hosts of the stored worlds. Those that are no longer members count as
   *     unreachable members until their leases have expired.
   */
  void subscribe(ActorRef<MembershipEvent> subscriber, Set<ClusterNode> storedHosts);

  /** Returns the nodes of the control plane and the hosts, in the order of their addresses. */
  List<NodeVersion> nodes();

  /** Downs a node whose process has exited, without waiting for failure detection. */
  void down(ClusterNode node);
}
