package io.rankmesh.protocol.host;

import akka.actor.typed.ActorRef;
import akka.annotation.InternalApi;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.Signal;
import io.rankmesh.internal.diagnostics.HostProcs;
import io.rankmesh.internal.diagnostics.MeshLinks.NodeLinks;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.internal.diagnostics.WorldUsage.Usage;
import io.rankmesh.internal.protocol.FindPortReply;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.HostResources;
import io.rankmesh.internal.protocol.OutputBatch;
import io.rankmesh.internal.protocol.OutputSelection;
import io.rankmesh.internal.protocol.Timeouts;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.OfEpoch;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.Rank;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import io.rankmesh.topology.WorldUid;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** All messages that a HostAgent handles. */
public sealed interface HostMessage extends ProtocolMessage {
  /**
   * Asks a host to identify itself and to list its procs. The control plane sends this message to
   * each host in the cluster, at short intervals until the first {@link Announcement}, and at
   * longer ones from then on.
   *
   * <p>The host does not reply to a message with an older epoch. When a host first sees a newer
   * epoch, in this message or in any other command, it makes its joined procs rejoin.
   *
   * <p>Epochs are comparable only within a mesh. A host that is polled by another mesh than before
   * stops all its procs, and ignores all commands until they have exited. It still replies, so that
   * the new mesh knows which procs are left.
   *
   * @param executionId the id of the mesh
   * @hidden
   */
  @InternalApi
  @JsonTypeName("host.announce")
  record Announce(Epoch epoch, String executionId, ActorRef<Announcement> replyTo)
      implements HostMessage, OfEpoch {}

  /**
   * Reply to {@link Announce}. The control plane stops each listed proc that is not part of its
   * desired state. A host sends it again whenever the state of one of its services changes.
   *
   * @param procs the incarnations that have not exited, and blocked members of services
   * @param fault why the host can't start processes; empty if it can
   * @param services the state of each service that the host has declared
   * @param awaitsDownedHosts whether hosts that were downed before this mesh first polled the
   *     sender may still run ranks. A new mesh has no record of them.
   * @param isStopped whether the host has been shut down, and only still reports its blocked
   *     members
   * @hidden
   */
  @InternalApi
  @JsonTypeName("host.announcement")
  record Announcement(
      HostNode host,
      List<ProcIncarnations> procs,
      Optional<String> fault,
      HostResources resources,
      Map<WorldId, ServiceReport> services,
      boolean awaitsDownedHosts,
      boolean isStopped)
      implements ProtocolMessage {}

  /**
   * Tells a host what to do for its services, in place of any earlier plan. The control plane sends
   * this message when the plan changes, and after each {@link Announcement}, which makes up for a
   * loss.
   *
   * @param number rises when the control plane wants the host to confirm its state. The host then
   *     sends an announcement that names this number.
   * @param arriving the ranks that are about to start on the host. It prepares these, and discards
   *     any other unused value.
   * @param obsolete the shards whose files the host should delete
   * @param deleteBeforeNanos until when the host may begin the deletions of each service, by its
   *     own {@link System#nanoTime}; empty from a control plane whose version sets no limit
   * @param ready the services that no longer keep the host from becoming ready
   * @hidden
   */
  @InternalApi
  @JsonTypeName("host.service-plan")
  record ServicePlan(
      Epoch epoch,
      long number,
      Map<WorldId, RankSet> arriving,
      Map<WorldId, Set<Integer>> obsolete,
      Optional<Map<WorldId, Long>> deleteBeforeNanos,
      Set<WorldId> ready)
      implements HostMessage, OfEpoch {

    /**
     * Returns whether this plan is still fresh enough for a deletion to begin. It may have waited
     * for the store, in the network, or for the end of a pause of the host.
     */
    public boolean allowsDeletion(WorldId service, long nowNanos) {
      return deleteBeforeNanos
          .map(limits -> nowNanos - limits.getOrDefault(service, nowNanos) < 0)
          .orElse(true);
    }
  }

  /**
   * Notifies a host that the control plane does not use it, for example because another host has
   * the same name. The control plane sends this message once, after the host's first announcement.
   * There is no reply.
   */
  @JsonTypeName("host.refused")
  record Refused(Epoch epoch, Refusal refusal) implements HostMessage, OfEpoch {}

  /**
   * Starts procs. The control plane sends this message and repeats it until the host replies. The
   * host replies immediately with {@link SpawnProcReply}, and reports the progress of each proc to
   * the control plane.
   *
   * <p>A repetition never starts a proc twice, even if the proc has exited. The host then reports
   * again that the proc is running, or how it exited.
   *
   * <p>A newer incarnation of a proc replaces an older one: the host stops the old proc, and starts
   * the new one when the old one has exited. If a stop arrives before that, the host reports the
   * new incarnation as not started.
   *
   * @param procs the procs to start; refused if they belong to a world of hosts
   * @param uid the unique id of the world
   * @param shape shape of the world; its size is passed to the procs as the size of the world
   * @param procsPerHost how many ranks of the world a host may get, even if they arrive one by one
   * @param group what programs are told about their world; empty for procs that are not {@link
   *     Environment.Exec}
   * @param isLeased whether the ranks can be restarted elsewhere, and so may run only while the
   *     host holds its lease
   * @param gracePeriod how long a proc may take to stop before it is killed
   * @param outputReader the reader for which the host keeps all output of the procs
   * @param plannedRestarts the ranks whose previous incarnation was stopped on request
   */
  @JsonTypeName("host.spawn-proc")
  record SpawnProc(
      Epoch epoch,
      Environment environment,
      ProcIncarnations procs,
      WorldUid uid,
      Shape shape,
      int procsPerHost,
      Optional<ProcessGroup> group,
      boolean isLeased,
      Duration gracePeriod,
      Optional<String> outputReader,
      RankSet plannedRestarts,
      ActorRef<SpawnProcReply> replyTo)
      implements HostMessage, OfEpoch {
    public SpawnProc {
      Timeouts.check(gracePeriod);
      int end = procs.ranks().end();
      if (end > 0 && !shape.contains(new Rank(end - 1))) {
        throw new IllegalArgumentException(
            procs.world().proc(end - 1) + " is not a proc of " + procs.world() + " " + shape);
      }
    }
  }

  /**
   * Requests a TCP port that no process uses on this host. The control plane sends this message
   * before it starts the programs of a world, and repeats it until the host replies. A repetition
   * gets the same port.
   *
   * @hidden
   */
  @InternalApi
  @JsonTypeName("host.find-port")
  record FindPort(Epoch epoch, WorldId world, ActorRef<FindPortReply> replyTo)
      implements HostMessage, OfEpoch {}

  /**
   * Notifies the host that a proc has joined the mesh. The proc's agent sends this message and
   * repeats it until it receives an {@link Ack}. The host acknowledges unknown procs too, and
   * ignores them. If the proc has joined a control plane that has since been replaced, the host
   * makes it rejoin.
   *
   * @param epoch epoch of the control plane that the proc has joined
   */
  @JsonTypeName("host.proc-ready")
  record ProcReady(
      ProcIncarnation proc, Epoch epoch, ActorRef<ProcMessage> agent, ActorRef<Ack> replyTo)
      implements HostMessage {}

  /**
   * Requests the state of the links from this host's node to other nodes. Sent by clients; the
   * reply is {@link NodeLinks}.
   *
   * @hidden
   */
  @InternalApi
  @JsonTypeName("host.list-links")
  record ListLinks(ActorRef<NodeLinks> replyTo) implements HostMessage {}

  /**
   * Requests the procs of this host. Sent by clients; the reply is {@link HostProcs}.
   *
   * @hidden
   */
  @InternalApi
  @JsonTypeName("host.list-procs")
  record ListProcs(ActorRef<HostProcs> replyTo) implements HostMessage {}

  /**
   * Requests what the procs of a world on this host are doing. Sent by clients; the reply is {@link
   * WorldStacks}.
   *
   * @param ranks the ranks to report; those on other hosts are ignored
   * @param timeout how long the host waits for replies from processes
   * @param allFrames whether stacks include the frames of libraries; empty for no
   * @hidden
   */
  @InternalApi
  @JsonTypeName("host.read-stacks")
  record ReadStacks(
      WorldId world,
      RankSet ranks,
      Duration timeout,
      Optional<Boolean> allFrames,
      ActorRef<WorldStacks> replyTo)
      implements HostMessage {}

  /**
   * Kills the process of a proc in which a job hangs, without a grace period. The exit counts as a
   * failure. Sent once by the job's driver, without a reply; if it is lost, the job ends its
   * attempt after another timeout. Has no effect on another incarnation.
   *
   * @hidden
   */
  @InternalApi
  @JsonTypeName("host.kill-hung-proc")
  record KillHungProc(ProcIncarnation proc) implements HostMessage {}

  /**
   * Requests the resource usage of all procs on this host. Each control plane node sends this
   * message at intervals; the reply is {@link HostUsage}. If it is lost, a sample is missing.
   *
   * @param maxAge the host takes a new sample only if its latest one is older
   * @hidden
   */
  @InternalApi
  @JsonTypeName("host.read-usage")
  record ReadUsage(Duration maxAge, ActorRef<HostUsage> replyTo) implements HostMessage {}

  /**
   * Requests the next output of the host's procs, and acknowledges all earlier batches. A client
   * sends this message, and repeats it until it receives the {@link OutputBatch}. A repetition gets
   * the same batch; an older request is ignored.
   *
   * @param subscription unique id of the client's subscription to this host
   * @param sequence number of batches that the client has received
   * @param timeout how long the host waits for output before it replies with an empty batch
   * @hidden
   */
  @InternalApi
  @JsonTypeName("host.read-output")
  record ReadOutput(
      long subscription,
      OutputSelection selection,
      long sequence,
      Mode mode,
      Duration timeout,
      ActorRef<OutputBatch> replyTo)
      implements HostMessage {
    /**
     * What the client wants.
     *
     * @hidden
     */
    @JsonTypeName("host.read-output.mode")
    public enum Mode {
      /** The output of present and future procs. */
      FOLLOW,
      /** The rest of the output of the present procs. */
      FINISH,
      /**
       * Asks for no output for now, because the client's consumer has fallen behind. The host does
       * not reply.
       */
      PAUSE,
      /** Ends the subscription. The host does not reply. */
      CLOSE;

      public boolean expectsReply() {
        return this == FOLLOW || this == FINISH;
      }
    }
  }

  /**
   * Notifies a host that the creator of a world is gone. As soon as the reader is gone too, the
   * host treats the world's output as if it had no reader. The control plane sends this message
   * once; there is no reply. If it is lost, the host keeps the output for the reader as usual.
   *
   * @hidden
   */
  @InternalApi
  @JsonTypeName("host.abandon-output")
  record AbandonOutput(Epoch epoch, WorldId world, String reader) implements HostMessage, OfEpoch {}

  /**
   * Writes bytes to the standard input of a program whose environment has an input. A client sends
   * this message, and repeats it until it receives {@link InputWritten}. The host replies when the
   * program's pipe has accepted the bytes, and does not write repeated bytes again. It ignores the
   * message while it writes the bytes of another client. The array is not copied, so never modify
   * it.
   *
   * @param client unique id of the client's input
   * @param position number of bytes that the client has written before
   * @param bytes at most {@link #MAX_BYTES}; empty to close the input
   * @hidden
   */
  @InternalApi
  @JsonTypeName("host.write-input")
  record WriteInput(
      ProcIncarnation proc,
      String client,
      long position,
      byte[] bytes,
      ActorRef<InputWritten> replyTo)
      implements HostMessage {
    /** The capacity of a pipe on Linux. */
    public static final int MAX_BYTES = 64 * 1024;

    @Override
    public boolean equals(Object other) {
      return other instanceof WriteInput write
          && proc.equals(write.proc)
          && client.equals(write.client)
          && position == write.position
          && Arrays.equals(bytes, write.bytes)
          && replyTo.equals(write.replyTo);
    }

    @Override
    public int hashCode() {
      return 31 * proc.hashCode() + Long.hashCode(position);
    }
  }

  /**
   * Reply to {@link WriteInput}.
   *
   * @param isOpen false if the program has exited or closed its input
   * @hidden
   */
  @InternalApi
  @JsonTypeName("host.input-written")
  record InputWritten(boolean isOpen) implements ProtocolMessage {}

  /**
   * Stops the procs of a world. The host sends SIGTERM to programs, and kills the procs that are
   * still running when the grace period is over. It replies with {@link HostStopResult} when no
   * proc is left. The control plane repeats this message until the host replies; a repetition gets
   * the same kind of reply, but neither repeats a signal nor extends the grace period.
   *
   * @param newestIncarnation procs with a higher incarnation number belong to a later world of this
   *     name, and keep running
   */
  @JsonTypeName("host.stop-world")
  record StopWorld(
      Epoch epoch,
      WorldId world,
      long newestIncarnation,
      Duration gracePeriod,
      String reason,
      ActorRef<HostStopResult> replyTo)
      implements HostMessage, OfEpoch {
    public StopWorld {
      Timeouts.check(gracePeriod);
    }
  }

  /**
   * Stops a JVM proc that is not a member of the cluster. The host forwards this message as {@link
   * ProcMessage.Stop}, and reports the result as after {@link StopProcs}. The control plane then
   * needs no connection to each proc. If this message is lost, StopWorld terminates the proc later.
   *
   * @param agent the proc's agent
   */
  @JsonTypeName("host.stop-proc")
  record StopProc(
      Epoch epoch,
      ActorRef<ProcMessage> agent,
      Incarnation incarnation,
      Duration timeout,
      String reason)
      implements HostMessage, OfEpoch {
    public StopProc {
      Timeouts.check(timeout);
    }
  }

  /**
   * Stops procs inside the host's JVM; replaces one {@link
   * io.rankmesh.protocol.proc.ProcMessage.Stop} per proc. The host reports to the control plane how
   * each proc has stopped, with {@link io.rankmesh.protocol.system.HostReport.ProcsStopped}.
   * Unknown procs are omitted. If this message is lost, StopWorld terminates the procs later.
   */
  @JsonTypeName("host.stop-procs")
  record StopProcs(Epoch epoch, ProcIncarnations procs, Duration timeout, String reason)
      implements HostMessage, OfEpoch {
    public StopProcs {
      Timeouts.check(timeout);
    }
  }

  /**
   * Terminates procs that will be restarted, or are not part of the desired state. Each gets the
   * grace period of its world. The host replies with {@link Ack} and reports the exit of each proc.
   * The control plane repeats this message until the host replies. On a repetition, the host
   * reports again the procs that have exited.
   */
  @JsonTypeName("host.terminate-procs")
  record TerminateProcs(Epoch epoch, ProcIncarnations procs, ActorRef<Ack> replyTo)
      implements HostMessage, OfEpoch {}

  /**
   * Sends a signal to the running procs of a world. A client sends this message, and repeats it
   * until it receives an {@link Ack}. The host replies when it has sent the signal, and does not
   * send it again for a repetition.
   *
   * @param id unique id of the request
   * @param ranks ranks that the host does not run are ignored
   * @hidden
   */
  @InternalApi
  @JsonTypeName("host.signal-procs")
  record SignalProcs(String id, WorldRef world, RankSet ranks, Signal signal, ActorRef<Ack> replyTo)
      implements HostMessage {}

  /** Whether a {@link Stop} ends one host or the whole system. */
  @JsonTypeName("host.extent")
  enum Extent {
    /** The host stops, and the system keeps running. */
    HOST,
    /**
     * The whole system stops. The control plane still needs its nodes, and terminates them last.
     */
    SYSTEM
  }

  /**
   * Stops every proc on this host as StopWorld does, and then the host itself. The reply is {@link
   * HostStopResult}.
   *
   * @param gracePeriod replaces the grace periods of the worlds
   */
  @JsonTypeName("host.stop")
  record Stop(
      Epoch epoch,
      Extent extent,
      Optional<Duration> gracePeriod,
      String reason,
      ActorRef<HostStopResult> replyTo)
      implements HostMessage, OfEpoch {
    public Stop {
      gracePeriod.ifPresent(Timeouts::check);
    }
  }

  /** Reply to SpawnProc. */
  @JsonTypeName("host.spawn-proc-reply")
  sealed interface SpawnProcReply extends ProtocolMessage {
    WorldId world();

    /** The procs are being started, or were started by an earlier SpawnProc. */
    @JsonTypeName("host.spawn-proc-reply.starting")
    record Starting(WorldId world) implements SpawnProcReply {}

    /** The request was refused; no proc was started. */
    @JsonTypeName("host.spawn-proc-reply.refused")
    record Refused(WorldId world, Refusal refusal) implements SpawnProcReply {}
  }

  /**
   * Reply to {@link HostMessage.ReadUsage}.
   *
   * @param worlds the usage of the running ranks of each world. Local procs share one entry, and
   *     each also has its own entry for CPU and WAIT.
   * @hidden
   */
  @InternalApi
  @JsonTypeName("host.usage")
  record HostUsage(Map<WorldId, List<Usage>> worlds) implements ProtocolMessage {
    public HostUsage {
      worlds = Map.copyOf(worlds);
    }
  }
}
