package io.rankmesh.internal.proc;

import akka.actor.typed.ActorRef;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * The parameters of one proc.
 *
 * @param localRank the index of the proc among those of its world on its host
 * @param mode whether the proc joins the control plane or waits to be configured
 * @param node address of the proc's node
 * @param member the cluster member that the proc depends on: its own node or, if that is not a
 *     member, the node of its host
 * @param pid operating system process that contains the proc
 * @param isPlannedRestart whether the previous incarnation of the rank was stopped on request
 * @param host agent of the host that started the proc, which is notified when the proc has joined;
 *     empty if no host started the proc
 * @param controlPlane the control plane, wherever it runs
 * @param wallClock the time of events
 * @param awakeClock measures the uptime, and the silence of the owners of actors
 * @param onTerminated called once with the exit code when the proc has terminated. The callback
 *     exits the process, unless the proc runs inside another program.
 */
public record ProcSetup(
    ProcId proc,
    int localRank,
    ProcMode mode,
    Incarnation incarnation,
    String node,
    ClusterNode member,
    long pid,
    Labels labels,
    ActorTypes actorTypes,
    boolean isPlannedRestart,
    Optional<ActorRef<HostMessage>> host,
    ActorRef<SystemMessage> controlPlane,
    ProcSettings settings,
    InstantSource wallClock,
    InstantSource awakeClock,
    IntConsumer onTerminated) {
  /** Returns whether the proc's own node is a member of the cluster. */
  public boolean isOnMember() {
    return member.address().equals(node);
  }

  /** Returns the time of day. */
  public Instant now() {
    return wallClock.instant();
  }

  /** Returns the monotonic time, without the pauses of this JVM. */
  public Instant awakeTime() {
    return awakeClock.instant();
  }

  /** Returns the proc with its incarnation number. */
  public ProcIncarnation id() {
    return new ProcIncarnation(proc, incarnation.number());
  }
}
