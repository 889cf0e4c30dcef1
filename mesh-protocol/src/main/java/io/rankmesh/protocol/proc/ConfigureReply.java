package io.rankmesh.protocol.proc;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.topology.Rank;

/** Reply to Configure and Status. */
public sealed interface ConfigureReply extends MeshSerializable {
  /** The agent is configured and has this rank. */
  record Configured(Rank rank) implements ConfigureReply {}

  /** After Configure: the agent was already configured. After Status: the agent has no rank. */
  record NotConfigured(Refusal refusal) implements ConfigureReply {}
}
