package io.rankmesh.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;

/** Acknowledges that a message was received and processed. */
@JsonTypeName("ack")
public record Ack() implements ProtocolMessage {}
