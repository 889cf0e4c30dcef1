package io.rankmesh.internal.host;

import akka.Done;
import akka.actor.DeadLetterSuppression;
import akka.remote.PriorityMessage;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.internal.host.service.ServiceEvent;
import io.rankmesh.internal.subprocess.ChildProcess;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.topology.ProcIncarnation;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * All messages that a host's agent handles: its protocol, the events of its procs, and its timers.
 */
public sealed interface HostAgentCommand extends DeadLetterSuppression {
  record Received(HostMessage message) implements HostAgentCommand {}

  /**
   * The application on this node has declared a service for the first time.
   *
   * @param ready completes when the service no longer keeps the node from becoming ready
   */
  record Declare(ServiceSpec<?> service, CompletableFuture<Done> ready)
      implements HostAgentCommand {}

  record ServiceChanged(ServiceEvent event) implements HostAgentCommand {}

  /** Timer: tells the control plane about the latest changes of the services. */
  record ReportServices() implements HostAgentCommand {}

  /** A proc is running; {@code process} is empty for a proc inside this JVM. */
  record ChildLaunched(ProcIncarnation proc, long pid, Optional<ChildProcess> process)
      implements HostAgentCommand {}

  /** A proc has exited, or could not be started. */
  record ChildExited(ProcIncarnation proc, ProcExit exit) implements HostAgentCommand {}

  /** A program is ready, so that its rank can join. */
  record ProgramReady(ProcIncarnation proc) implements HostAgentCommand {}

  /** The agent of a program or LOCAL proc has terminated, and so have all its actors. */
  record AgentTerminated(ProcIncarnation proc) implements HostAgentCommand {}

  /** The time for a proc to join has expired. */
  record JoinTimeout(ProcIncarnation proc) implements HostAgentCommand {}

  /** Clients have fetched the remaining output of a stopping host, or the wait has timed out. */
  record OutputRead() implements HostAgentCommand {}

  /**
   * Timer: the host now asks a proc to stop, in case the control plane's request has not arrived.
   */
  record StopDue(ProcIncarnation proc) implements HostAgentCommand {}

  /**
   * Timer: kills a proc that has not stopped in time. If a proc has several, the earliest counts.
   */
  record KillDue(ProcIncarnation proc, Duration after) implements HostAgentCommand {}

  /** The result of a stop has been sent to its caller. */
  record StopReplySent(long stop) implements HostAgentCommand {}

  /**
   * The host's node has begun an orderly shutdown. Repeated by a timer until all procs have exited.
   *
   * @param drained completes when no restartable rank is left on the host
   */
  record Leave(CompletableFuture<Done> drained) implements HostAgentCommand {}

  /** The host's process is exiting, because of a signal or because its node leaves the cluster. */
  record ShutDown(CompletableFuture<Boolean> isHandled) implements HostAgentCommand {}

  /** The next heartbeats to JVM procs are due. */
  record NextHeartbeat() implements HostAgentCommand {}

  /**
   * The heartbeat of a JVM proc, sent for each request that the proc reads from its pipe. There is
   * no reply. A lost or repeated heartbeat has no effect if the next ones arrive.
   *
   * <p>Send it to an actor selection. Artery then puts a {@link PriorityMessage} on its control
   * stream, as it does with the heartbeats of Akka Cluster, so that user messages can neither delay
   * nor displace it.
   */
  @JsonTypeName("host.heartbeat")
  record Heartbeat(ProcIncarnation proc)
      implements HostAgentCommand, ProtocolMessage, PriorityMessage {}

  /** The next check of the lease is due. */
  record CheckLease() implements HostAgentCommand {}

  /** Procs that have not rejoined yet must be notified again. */
  record NotifyAgain(Duration thenWait) implements HostAgentCommand {}
}
