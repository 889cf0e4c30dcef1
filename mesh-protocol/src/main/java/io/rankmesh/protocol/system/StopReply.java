package io.rankmesh.protocol.system;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.topology.WorldId;
import java.util.List;

/** Reply to Stop. */
public sealed interface StopReply extends MeshSerializable {
  /** Every proc and host of these worlds has been notified. Unknown worlds are omitted. */
  record Stopping(List<WorldId> worlds) implements StopReply {}

  /** The worlds have terminated, or the stop has timed out. */
  record Stopped(ShutdownReport report) implements StopReply {}
}
