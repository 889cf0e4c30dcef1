package io.rankmesh.internal.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.Refusal;

/**
 * A host's reply to {@code HostMessage.FindPort}, a request for a free TCP port for the programs of
 * a world.
 */
@JsonTypeName("find-port-reply")
public sealed interface FindPortReply extends ProtocolMessage {
  /** The host has reserved this port for the world. */
  @JsonTypeName("find-port-reply.found")
  record Found(int port) implements FindPortReply {}

  /** No port in the host's range is free. */
  @JsonTypeName("find-port-reply.refused")
  record Refused(Refusal refusal) implements FindPortReply {}
}
