package io.rankmesh.protocol.routing;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.PortId;

/**
 * An envelope that is returned to its sender. If it cannot be returned, it is logged and dropped.
 */
public record ReturnedMessage(MessageEnvelope envelope, UndeliverableReason reason)
    implements Undeliverable, MeshSerializable {
  @Override
  public ActorId sender() {
    return envelope.sender();
  }

  @Override
  public PortId destination() {
    return envelope.destination();
  }
}
