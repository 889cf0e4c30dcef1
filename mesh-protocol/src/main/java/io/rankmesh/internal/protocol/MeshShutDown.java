package io.rankmesh.internal.protocol;

import io.rankmesh.protocol.ProtocolMessage;

/**
 * Tells a subscriber that the whole mesh has stopped on request. The control plane sends it once,
 * after its last event. If it is lost, the subscriber can't tell the shutdown from an outage.
 */
public record MeshShutDown() implements ProtocolMessage {}
