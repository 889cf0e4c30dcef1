package io.rankmesh.protocol.host;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.protocol.Refusal;

/** Reply to FindPort. */
public sealed interface FindPortReply extends MeshSerializable {
  /** The host has reserved this port for the world. */
  record Found(int port) implements FindPortReply {}

  /** No port in the host's range is free. */
  record Refused(Refusal refusal) implements FindPortReply {}
}
