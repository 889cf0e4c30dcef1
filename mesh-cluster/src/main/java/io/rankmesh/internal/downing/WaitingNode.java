package io.rankmesh.internal.downing;

import akka.remote.PriorityMessage;
import io.rankmesh.protocol.ProtocolMessage;

/**
 * Reports that a node is waiting for a control plane in a cluster of its own. Sent periodically to
 * its missing control plane nodes, to its seeds and to the nodes that it discovers, which may have
 * removed it, or have been restarted in another cluster.
 *
 * <p>Send it to an actor selection. Artery then puts a {@link PriorityMessage} on its control
 * stream, which is not compressed. A node can't decompress the messages of one that it has removed.
 *
 * @param address the waiting node, {@code akka://mesh@127.0.0.1:41234}
 * @param hadSoleNode whether it is waiting for the only control plane node of its mesh
 */
public record WaitingNode(String address, boolean hadSoleNode)
    implements ProtocolMessage, PriorityMessage {
  /**
   * Passes a {@link WaitingNode} to the MemberRecorder through the event stream, if the receiving
   * cluster has no hosts and has not removed the caller.
   *
   * @param dismissal tells the caller to exit
   */
  public record Call(WaitingNode node, Runnable dismissal) {}
}
