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
 */
public record MessageEnvelope(
    ActorId sender, PortId destination, MessageBody body, Labels headers) {
  /** Creates an envelope without headers. */
  public static MessageEnvelope of(ActorId sender, PortId destination, MessageBody body) {
    return new MessageEnvelope(sender, destination, body, Labels.none());
  }
}
