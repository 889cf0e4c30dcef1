package io.rankmesh.protocol.system;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.protocol.Refusal;

/** Reply to ApplyChange. */
public sealed interface ChangeReply extends MeshSerializable {
  /** The change is stored, by this request or by an earlier copy of it. */
  record Accepted(Generation generation) implements ChangeReply {}

  /** Nothing has changed. */
  record Refused(Refusal refusal) implements ChangeReply {}
}
