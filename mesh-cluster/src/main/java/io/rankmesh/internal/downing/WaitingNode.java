package io.rankmesh.internal.downing;

import akka.remote.PriorityMessage;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.protocol.ProtocolMessage;
import java.util.Optional;

/**
 * Reports that a node is waiting for a control plane in a cluster of its own. Sent periodically to
 * its missing control plane nodes, to its seeds and to the nodes that it discovers, which may have
 * removed it, or have been restarted in another cluster.
 *
 * <p>Send it to an actor selection. Artery then puts a {@link PriorityMessage} on its control
 * stream, which is not compressed. A node can't decompress the messages of one that it has removed.
 *
 * @param address the waiting node, {@code akka://mesh@127.0.0.1:41234}
 * @param mesh the id of the mesh that it belongs to; empty if it has not learned one
 * @param hasRanks whether it runs ranks; empty if its version does not tell
 */
@JsonTypeName("waiting-node")
public record WaitingNode(String address, Optional<String> mesh, Optional<Boolean> hasRanks)
    implements ProtocolMessage, PriorityMessage {}
