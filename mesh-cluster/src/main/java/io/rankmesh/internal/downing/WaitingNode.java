package io.rankmesh.internal.downing;

import io.rankmesh.protocol.ProtocolMessage;

/**
 * Reports that a node is waiting for a control plane in a cluster of its own. Sent to a control
 * plane node that has been started at the address of the old one, but in another cluster. Published
 * there on the event stream if the node can still join the cluster of the sender.
 *
 * @param address the waiting node, {@code akka://mesh@127.0.0.1:41234}
 */
public record WaitingNode(String address) implements ProtocolMessage {}
