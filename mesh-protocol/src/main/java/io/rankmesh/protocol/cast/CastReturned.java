package io.rankmesh.protocol.cast;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.topology.ValueOverlay;

/**
 * Notifies the sender's node, which still has the message, that a cast cannot be delivered to some
 * members. Sent by the members' node before it acknowledges the cast. It is resent if it is lost;
 * duplicates are ignored.
 *
 * @param reasons the reason for each rank of the world
 */
public record CastReturned(CastId cast, ValueOverlay<UndeliverableReason> reasons)
    implements MeshSerializable {}
