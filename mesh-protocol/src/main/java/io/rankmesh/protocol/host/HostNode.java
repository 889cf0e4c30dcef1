package io.rankmesh.protocol.host;

import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.ProcId.Incarnation;
import io.rankmesh.topology.ProcId.ProcAddress;
import java.util.Optional;

/**
 * The identity of a host.
 *
 * @param node address of the host's cluster node
 * @param incarnation start time in epoch milliseconds, and node uid
 * @param dedicated the world and host rank that this host was started for; empty for a host that
 *     any world may use
 * @param agent address of its HostAgent
 */
public record HostNode(
    String node, Incarnation incarnation, Optional<HostId> dedicated, ProcAddress agent)
    implements ProtocolMessage {
  public ClusterNode clusterNode() {
    return new ClusterNode(node, incarnation.nodeUid());
  }

  /**
   * One incarnation of a cluster node. Another node may come up at the same address later.
   *
   * @param address such as {@code akka://mesh@127.0.0.1:25520}
   * @param uid the unique id of its actor system
   */
  public record ClusterNode(String address, long uid) {
    @Override
    public String toString() {
      return address;
    }
  }
}
