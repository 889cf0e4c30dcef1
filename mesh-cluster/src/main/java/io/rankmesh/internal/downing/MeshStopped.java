package io.rankmesh.internal.downing;

/** Tells a node's event stream that the mesh has stopped, so that its other nodes will leave. */
public record MeshStopped() {}
