package io.rankmesh.protocol;

import io.rankmesh.actor.MeshSerializable;

/**
 * Marks a message of the mesh that is defined outside this module. Like the messages of this
 * module, it has a format that the application's Jackson modules can't change, and no size limit.
 */
public interface ProtocolMessage extends MeshSerializable {}
