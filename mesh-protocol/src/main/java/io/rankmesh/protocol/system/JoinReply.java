package io.rankmesh.protocol.system;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.OfEpoch;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.topology.ProcId;

/** Reply to Join. The proc ignores a reply whose epoch is older than the newest one it has seen. */
public sealed interface JoinReply extends MeshSerializable, OfEpoch {
  /** The proc is registered. Commands carry this epoch or a later one. */
  record Joined(ProcId proc, Epoch epoch) implements JoinReply {}

  /** The proc cannot join and should exit, for example because another proc has taken its name. */
  record Refused(Refusal refusal, Epoch epoch) implements JoinReply {}
}
