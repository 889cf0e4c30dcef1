package io.rankmesh.protocol.routing;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.PortId;

/**
 * A message to a port, addressed by name.
 *
 * @param sender notified when the message cannot be delivered
 * @param destination the port that receives the message
 * @param headers name/value pairs that are sent with the message, such as trace ids
 * @param hopsLeft number of times the envelope may still be forwarded, at most {@value #HOP_LIMIT};
 *     at 0 it is returned
 */
public record MessageEnvelope(
    ActorId sender, PortId destination, Payload payload, Labels headers, int hopsLeft)
    implements MeshSerializable {
  /** The number of times that a new envelope may be forwarded. */
  public static final int HOP_LIMIT = 64;

  public MessageEnvelope {
    if (hopsLeft < 0 || hopsLeft > HOP_LIMIT) {
      throw new IllegalArgumentException(
          "hopsLeft must be in 0.." + HOP_LIMIT + ", was " + hopsLeft);
    }
  }

  /** Creates an envelope with all hops left and the {@link CurrentHeaders}. */
  public static MessageEnvelope of(ActorId sender, PortId destination, Payload payload) {
    return new MessageEnvelope(sender, destination, payload, CurrentHeaders.get(), HOP_LIMIT);
  }

  /**
   * Returns a copy of the envelope with one hop fewer.
   *
   * @throws IllegalStateException if no hop is left; return the envelope to its sender instead
   */
  public MessageEnvelope nextHop() {
    if (hopsLeft == 0) {
      throw new IllegalStateException("no hop left for the envelope to " + destination);
    }
    return new MessageEnvelope(sender, destination, payload, headers, hopsLeft - 1);
  }
}
