package io.rankmesh.protocol.system;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.topology.WorldId;
import java.util.List;

/** Reply to Stop. */
public sealed interface StopReply extends MeshSerializable {
  /** Every proc and host of these worlds has been notified. Unknown worlds are omitted. */
  record Stopping(List<WorldId> worlds) implements StopReply {}

  /**
   * The worlds have terminated, or the grace period has expired.
   *
   * @param report a part of the report. The report on many procs is sent in several parts, in
   *     order; {@link ShutdownReport#join} combines them.
   * @param last true for the last part
   */
  record Stopped(ShutdownReport report, boolean last) implements StopReply {}
}
