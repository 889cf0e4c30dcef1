package io.rankmesh.protocol.system;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.topology.WorldId;

/** Reply to UpsertWorld. */
public sealed interface UpsertWorldReply extends MeshSerializable {
  /** The world was created, and its procs are being started. */
  record Accepted(WorldId world) implements UpsertWorldReply {}

  /** The request was refused and changed nothing. */
  record Refused(Refusal refusal) implements UpsertWorldReply {}
}
