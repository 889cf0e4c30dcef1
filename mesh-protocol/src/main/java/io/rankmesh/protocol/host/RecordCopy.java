package io.rankmesh.protocol.host;

import io.rankmesh.protocol.RecordVersion;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.WorldId;

/**
 * A copy of the record of a world, which a host keeps for the control plane.
 *
 * @param content the record, which only the control plane reads
 */
public record RecordCopy(WorldId world, RecordVersion version, Payload content) {}
