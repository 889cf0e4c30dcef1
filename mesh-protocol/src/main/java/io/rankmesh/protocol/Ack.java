package io.rankmesh.protocol;

import io.rankmesh.actor.MeshSerializable;

/** Acknowledges that a message was received and processed. */
public record Ack() implements MeshSerializable {}
