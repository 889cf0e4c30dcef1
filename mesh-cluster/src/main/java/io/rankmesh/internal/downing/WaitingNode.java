package io.rankmesh.internal.downing;

import akka.remote.PriorityMessage;
import io.rankmesh.protocol.ProtocolMessage;

/**
 * Reports that a node is waiting for a control plane in a cluster of its own. Sent periodically to
 * its missing control plane nodes and to those that it discovers, which may have removed it, or
 * have been restarted in another cluster. Published there on the event stream if the receiver can
 * still join the cluster of the sender.
 *
 * <p>Send it to an actor selection. Artery then puts a {@link PriorityMessage} on its control
 * stream, which is not compressed. A node can't decompress the messages of one that it has removed.
 *
 * @param address the waiting node, {@code akka://mesh@127.0.0.1:41234}
 * @param isControlPlane whether it is a control plane node
 */
public record WaitingNode(String address, boolean isControlPlane)
    implements ProtocolMessage, PriorityMessage {}
