package io.rankmesh.protocol.system;

import akka.actor.typed.ActorRef;
import akka.annotation.InternalApi;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.protocol.proc.ProcStopResult;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reports from a host to the control plane about the procs that the host has started. Reports get
 * no reply unless stated otherwise.
 */
public sealed interface HostReport extends SystemMessage {
  /**
   * A proc is waiting for its code, its turn to start, or its host's lease. The host repeats this
   * report while it loads code.
   *
   * @param progress what the proc is waiting for, or how much has been loaded
   * @hidden
   */
  @InternalApi
  @JsonTypeName("host-report.proc-loading")
  record ProcLoading(ProcId proc, long incarnation, String progress) implements HostReport {}

  /**
   * The process of a proc is running. The proc has usually not joined yet. The host sends this
   * report again when SpawnProc is repeated; the proc may have joined by then.
   *
   * @param mustRejoin whether the proc has joined an earlier control plane, but not this one. Its
   *     start is then over, so the host no longer limits it.
   */
  @JsonTypeName("host-report.proc-started")
  record ProcStarted(ProcId proc, long incarnation, String hostNode, long pid, boolean mustRejoin)
      implements HostReport {}

  /**
   * The process of a proc has exited or could not be started, or the host gave up on it because the
   * proc did not join in time. The host sends this report in {@link AckRequested}, once per
   * incarnation, and again whenever SpawnProc is repeated afterwards.
   */
  @JsonTypeName("host-report.proc-exited")
  record ProcExited(ProcId proc, long incarnation, ProcExit exit) implements ExitReport {}

  /**
   * The process of a joined proc has stopped responding to its host, or is responding again. The
   * host repeats the report while the proc is unresponsive. It repeats the report of a recovery
   * when SpawnProc is repeated. A proc that stays unresponsive is killed.
   *
   * @hidden
   */
  @InternalApi
  @JsonTypeName("host-report.proc-responsiveness")
  record ProcResponsiveness(ProcId proc, long incarnation, boolean isResponsive)
      implements HostReport {}

  /**
   * A program may not work as its user expects. The host sends this report once. If it is lost,
   * nobody is warned.
   *
   * @param warning completes a sentence that begins with the proc
   * @hidden
   */
  @InternalApi
  @JsonTypeName("host-report.proc-warning")
  record ProcWarning(ProcId proc, long incarnation, String warning) implements HostReport {}

  /**
   * Same as {@link ProcStarted}, for many procs inside the host's own process.
   *
   * @hidden
   */
  @InternalApi
  @JsonTypeName("host-report.procs-started")
  record ProcsStarted(ProcIncarnations procs, String hostNode, long pid) implements HostReport {}

  /**
   * Same as {@link ProcExited}, for many procs that exited in the same way.
   *
   * @hidden
   */
  @InternalApi
  @JsonTypeName("host-report.procs-exited")
  record ProcsExited(ProcIncarnations procs, ProcExit exit) implements ExitReport {}

  /**
   * A report that procs have exited. It must not be lost, because nothing else would detect the
   * exit.
   */
  @JsonTypeName("host-report.exit-report")
  sealed interface ExitReport extends HostReport {}

  /**
   * Delivers a report reliably. The reply is an {@link Ack}, as soon as the control plane has
   * stored the consequences of the report. The host repeats this message until then. A repetition
   * changes nothing.
   *
   * @hidden
   */
  @InternalApi
  @JsonTypeName("host-report.ack-requested")
  record AckRequested(ExitReport report, ActorRef<Ack> replyTo) implements HostReport {}

  /**
   * The host's node is shutting down in order. The control plane moves its restartable ranks, and
   * gives it no new ones. The host repeats this message until its procs have exited, which also
   * informs a control plane that takes over. The reply is an {@link Ack}, but only once these ranks
   * have left the host.
   *
   * @hidden
   */
  @InternalApi
  @JsonTypeName("host-report.leaving")
  record Leaving(ClusterNode node, ActorRef<Ack> replyTo) implements HostReport {}

  /**
   * The host's node will soon send {@link Leaving}, but serves until other hosts have prepared its
   * ranks. The reply is an {@link Ack}, once no rank would gain from a longer wait. The node
   * repeats this message until then, or until its time is up.
   *
   * @hidden
   */
  @InternalApi
  @JsonTypeName("host-report.about-to-leave")
  record AboutToLeave(ClusterNode node, ActorRef<Ack> replyTo) implements HostReport {}

  /**
   * Reports how procs have stopped after a StopProcs. The host may send several of these messages;
   * each proc is in one of them. The reply is an {@link Ack}. The host waits for it before it
   * reports that all procs have terminated.
   *
   * @param procs the procs that stopped without any actors running on them
   * @param nodeUid the node uid in the procs' incarnations
   * @param others the results of all other procs
   * @hidden
   */
  @InternalApi
  @JsonTypeName("host-report.procs-stopped")
  record ProcsStopped(
      ProcIncarnations procs, long nodeUid, List<ProcStopResult> others, ActorRef<Ack> replyTo)
      implements HostReport {
    /** Returns a copy with a different {@code replyTo}. */
    public ProcsStopped withReplyTo(ActorRef<Ack> recipient) {
      return new ProcsStopped(procs, nodeUid, others, recipient);
    }

    /** Returns the results of all procs. */
    public Stream<ProcStopResult> each() {
      return Stream.concat(procs.stream().map(this::plain), others.stream());
    }

    private ProcStopResult plain(ProcIncarnation proc) {
      Incarnation incarnation = new Incarnation(proc.incarnation(), nodeUid);
      return ProcStopResult.done(proc.id(), incarnation, List.of(), List.of(), List.of());
    }
  }
}
