package io.rankmesh.internal.host;

import akka.actor.typed.ActorRef;
import io.rankmesh.internal.code.CodeAgent;
import io.rankmesh.internal.proc.ActorTypes;
import io.rankmesh.internal.proc.ProcSettings;
import io.rankmesh.internal.subprocess.pipes.OutputSink;
import io.rankmesh.protocol.host.HostMessage.Extent;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Incarnation;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The dependencies and settings of one host.
 *
 * @param node address of the host's cluster node, which its children join
 * @param dedicated the world and rank that the host was started for; empty if any world may use it
 * @param pid process ID of the host
 * @param actorTypes actor types that LOCAL procs can start
 * @param procMain main class of JVM procs
 * @param controlPlane the control plane, on whichever node it runs
 * @param code loads the jars of worlds
 * @param output receives the lines of processes that have no output reader
 * @param detection how long procs may be silent
 * @param lease permits the host to run ranks that can be restarted elsewhere
 * @param clock monotonic; measures the age of procs, and leases that the host grants
 * @param onTerminated called once when the host was asked to stop and its procs have exited
 */
public record HostSetup(
    String node,
    Incarnation incarnation,
    Optional<HostId> dedicated,
    long pid,
    ActorTypes actorTypes,
    String procMain,
    ActorRef<SystemMessage> controlPlane,
    ActorRef<CodeAgent.Command> code,
    OutputSink output,
    HostSettings settings,
    FailureDetection detection,
    HostLease lease,
    ProcSettings procSettings,
    InstantSource clock,
    Consumer<Extent> onTerminated) {
  public Instant now() {
    return clock.instant();
  }
}
