package io.rankmesh.protocol;

/** Acknowledges that a message was received and processed. */
public record Ack() implements ProtocolMessage {}
