package io.rankmesh.protocol.routing;

import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.PortId;

/**
 * A message to a port, addressed by name, on the node of its sender.
 *
 * @param sender notified when the message cannot be delivered
 * @param destination the port that receives the message
 * @param headers name/value pairs that are sent with the message, such as trace ids
 * @param hopsLeft number of times the envelope may still be forwarded, at most {@value #HOP_LIMIT};
 *     at 0 it is returned
 */
public record MessageEnvelope(
    ActorId sender, PortId destination, MessageBody body, Labels headers, int hopsLeft) {
  /** The number of times that a new envelope may be forwarded. */
  public static final int HOP_LIMIT = 64;

  public MessageEnvelope {
    if (hopsLeft < 0 || hopsLeft > HOP_LIMIT) {
      throw new IllegalArgumentException(
          "hopsLeft must be in 0.." + HOP_LIMIT + ", was " + hopsLeft);
    }
  }

  /** Creates an envelope with all hops left and the {@link CurrentHeaders}. */
  public static MessageEnvelope of(ActorId sender, PortId destination, MessageBody body) {
    return new MessageEnvelope(sender, destination, body, CurrentHeaders.get(), HOP_LIMIT);
  }

  /**
   * Returns a copy of the envelope with one hop fewer.
   *
   * @param sameMessage the body in the form that the next hop needs
   * @throws IllegalStateException if no hop is left; return the envelope to its sender instead
   */
  public MessageEnvelope nextHop(MessageBody sameMessage) {
    if (hopsLeft == 0) {
      throw new IllegalStateException("no hop left for the envelope to " + destination);
    }
    return new MessageEnvelope(sender, destination, sameMessage, headers, hopsLeft - 1);
  }
}
