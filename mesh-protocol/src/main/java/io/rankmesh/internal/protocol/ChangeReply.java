package io.rankmesh.internal.protocol;

import io.rankmesh.internal.protocol.Change.Generation;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.Refusal;

/**
 * The control plane's reply to {@code SystemMessage.ApplyChange}, a request for a restart, move or
 * drain, or to cancel a drain.
 */
public sealed interface ChangeReply extends ProtocolMessage {
  /** The change is stored, by this request or by an earlier copy of it. */
  record Accepted(Generation generation) implements ChangeReply {}

  /** Nothing has changed. */
  record Refused(Refusal refusal) implements ChangeReply {}
}
