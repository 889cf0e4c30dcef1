package io.rankmesh.protocol.system;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.OfEpoch;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.topology.ProcId;

/**
 * The control plane's reply to a proc's request to join the mesh. The proc ignores a reply whose
 * epoch is older than the newest one it has seen.
 */
@JsonTypeName("join-reply")
public sealed interface JoinReply extends ProtocolMessage, OfEpoch {
  /** The proc is registered. Commands carry this epoch or a later one. */
  @JsonTypeName("join-reply.joined")
  record Joined(ProcId proc, Epoch epoch) implements JoinReply {}

  /** The proc cannot join and should exit, for example because another proc has taken its name. */
  @JsonTypeName("join-reply.refused")
  record Refused(Refusal refusal, Epoch epoch) implements JoinReply {}
}
