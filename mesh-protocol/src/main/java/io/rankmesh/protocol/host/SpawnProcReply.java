package io.rankmesh.protocol.host;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.topology.WorldId;

/** Reply to SpawnProc. */
public sealed interface SpawnProcReply extends MeshSerializable {
  WorldId world();

  /** The procs are being started, or were started by an earlier SpawnProc. */
  record Starting(WorldId world) implements SpawnProcReply {}

  /** The request was refused; no proc was started. */
  record Refused(WorldId world, Refusal refusal) implements SpawnProcReply {}
}
