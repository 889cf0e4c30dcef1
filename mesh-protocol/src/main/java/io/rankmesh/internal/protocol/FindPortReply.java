package io.rankmesh.internal.protocol;

import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.Refusal;

/**
 * A host's reply to {@code HostMessage.FindPort}, a request for a free TCP port for the programs of
 * a world.
 */
public sealed interface FindPortReply extends ProtocolMessage {
  /** The host has reserved this port for the world. */
  record Found(int port) implements FindPortReply {}

  /** No port in the host's range is free. */
  record Refused(Refusal refusal) implements FindPortReply {}
}
