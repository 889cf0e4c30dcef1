package io.rankmesh.internal.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcAddress;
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
@JsonTypeName("host-node")
public record HostNode(
    String node, Incarnation incarnation, Optional<HostId> dedicated, ProcAddress agent)
    implements ProtocolMessage {
  public ClusterNode clusterNode() {
    return new ClusterNode(node, incarnation.nodeUid());
  }
}
