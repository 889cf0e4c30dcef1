package io.rankmesh.internal.diagnostics;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.topology.ProcIncarnation;
import java.time.Duration;
import java.util.List;

/**
 * The procs of a host at the time of the query.
 *
 * @param node address of the host's cluster node
 * @param pid operating system process id of the host
 * @param procs the live procs, in order, then some that exited recently; at most {@value
 *     #MAX_PROCS}
 */
@JsonTypeName("host-procs")
public record HostProcs(String node, long pid, List<HostProc> procs) implements ProtocolMessage {
  /**
   * Maximum number of procs in a report. The limit keeps the reply fast if the host has very many
   * LOCAL procs.
   */
  public static final int MAX_PROCS = 10_000;

  /**
   * One proc.
   *
   * @param pid operating system process id. For a LOCAL proc, that of the host; 0 until the process
   *     has started.
   * @param age time since the host began to start the proc
   * @param exit how the proc exited, in one line; empty until then
   */
  @JsonTypeName("host-procs.proc")
  public record HostProc(
      ProcIncarnation proc, ChildState state, long pid, Duration age, String exit) {}
}
