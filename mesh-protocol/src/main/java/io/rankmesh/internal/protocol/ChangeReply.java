package io.rankmesh.internal.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.internal.protocol.Change.Generation;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.Refusal;

/**
 * The control plane's reply to {@code SystemMessage.ApplyChange}, a request for a restart, move or
 * drain, or to cancel a drain.
 */
@JsonTypeName("change-reply")
public sealed interface ChangeReply extends ProtocolMessage {
  /** The change is stored, by this request or by an earlier copy of it. */
  @JsonTypeName("change-reply.accepted")
  record Accepted(Generation generation) implements ChangeReply {}

  /** Nothing has changed. */
  @JsonTypeName("change-reply.refused")
  record Refused(Refusal refusal) implements ChangeReply {}
}
