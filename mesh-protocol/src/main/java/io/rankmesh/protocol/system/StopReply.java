package io.rankmesh.protocol.system;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.topology.WorldId;
import java.util.List;

/**
 * The control plane's reply to {@code SystemMessage.Stop}, a request to stop worlds or the whole
 * mesh.
 */
@JsonTypeName("stop-reply")
public sealed interface StopReply extends ProtocolMessage {
  /** Every proc and host of these worlds has been notified. Unknown worlds are omitted. */
  @JsonTypeName("stop-reply.stopping")
  record Stopping(List<WorldId> worlds) implements StopReply {}

  /** The worlds have terminated, or the stop has timed out. */
  @JsonTypeName("stop-reply.stopped")
  record Stopped(ShutdownReport report) implements StopReply {}
}
