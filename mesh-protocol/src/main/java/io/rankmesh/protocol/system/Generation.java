package io.rankmesh.protocol.system;

import io.rankmesh.topology.WorldId;

/**
 * The version of the desired state that a {@link Change} has produced.
 *
 * @param world the world that was changed; {@link WorldId#SYSTEM} for a change of a host
 * @param value grows with each change. A later world of the same name does not reuse it.
 */
public record Generation(WorldId world, long value) {}
