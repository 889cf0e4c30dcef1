package io.rankmesh.protocol.cast;

import io.rankmesh.actor.MeshSerializable;

/** A notification about casts from one node to another. It has no reply. */
public sealed interface CastNotice extends MeshSerializable
    permits CastHandedBack, CastReturned, NodeLost {}
