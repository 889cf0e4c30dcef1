package io.rankmesh.protocol.system;

import akka.actor.typed.ActorRef;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.SystemSnapshot.EndedWorld;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldProblems.WorldCause;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.PendingRanks;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.internal.protocol.Timeouts;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.Epoch.OfEpoch;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.ProtocolMessage.Ack;
import io.rankmesh.protocol.ProtocolMessage.Refusal;
import io.rankmesh.protocol.host.HostMessage.ProcIncarnations;
import io.rankmesh.protocol.host.HostNode.ClusterNode;
import io.rankmesh.protocol.proc.MailboxAdminMessage;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.proc.ProcMessage.ActorSupervisionEvent;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.system.Change.ChangeReply;
import io.rankmesh.protocol.system.Change.Generation;
import io.rankmesh.protocol.system.Change.Progress;
import io.rankmesh.protocol.system.HistoryQuery.HistoryReply;
import io.rankmesh.protocol.system.SystemMessage.Notification.ReplyInTransit;
import io.rankmesh.protocol.system.SystemMessage.Notification.ReplyReturned;
import io.rankmesh.protocol.system.WorldRequest.ProcLifecycle;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcId.Incarnation;
import io.rankmesh.topology.ProcId.ProcAddress;
import io.rankmesh.topology.ProcId.ProcIncarnation;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldId.WorldRef;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * All messages that SystemActor, {@code system[0].root}, handles. A repeated {@link Snapshot},
 * {@link Stop}, {@link Backup}, {@link ReadHistory} or {@link QuerySupervision} may get a {@link
 * ReplyInTransit} or a {@link ReplyReturned}.
 */
public sealed interface SystemMessage extends ProtocolMessage
    permits SystemMessage.Request,
        SystemMessage.Join,
        SystemMessage.JoinLocal,
        SystemMessage.ReportUnreachable,
        SystemMessage.ReportCheckpoint,
        SystemMessage.ReportSupervision,
        HostReport {

  /**
   * A message that needs the control plane's complete state. After a takeover, a request waits
   * until hosts and procs have reported. Every other message is such a report, and does not wait.
   */
  sealed interface Request extends SystemMessage {}

  /**
   * A request that a client repeats until it has a reply. A {@link Notification.ProvisionalReply}
   * may come first.
   */
  sealed interface Call extends Request {
    ActorRef<?> replyTo();
  }

  /**
   * Registers a proc with the control plane. The proc's agent sends this message and repeats it
   * until it receives a {@link JoinReply}. A repetition with the same incarnation changes nothing.
   * A newer incarnation replaces the older one.
   *
   * @param node address of the proc's node
   * @param member the cluster member that the proc depends on: its own node or, if that is not a
   *     member, the node of its host
   * @param pid operating system process id of the proc
   * @param hasHost whether a host has started the proc. It can then only join an existing world.
   */
  record Join(
      ProcId proc,
      Incarnation incarnation,
      String node,
      ClusterNode member,
      long pid,
      Labels labels,
      ProcLifecycle lifecycle,
      boolean hasHost,
      ActorRef<ProcMessage> agent,
      ActorRef<JoinReply> replyTo)
      implements SystemMessage {
    /** Returns a copy with a different {@code replyTo}. */
    public Join withReplyTo(ActorRef<JoinReply> recipient) {
      return new Join(
          proc, incarnation, node, member, pid, labels, lifecycle, hasHost, agent, recipient);
    }
  }

  /**
   * Registers many procs inside one host's JVM; replaces one {@link Join} per proc. The host sends
   * this message, and repeats it as long as one of the procs repeats its Join. The reply is a
   * {@link JoinLocalReply}. A repetition has the same effect as a repeated Join.
   *
   * @param nodeUid the node uid in the procs' incarnations
   * @param node address of the host's cluster node
   * @param pid operating system process id of the host
   * @param labels labels of each proc
   * @param host address of the host's agent. The agent of each proc is its child {@link
   *     ProcIncarnation#agentName()}.
   * @param uids the Akka uids of the procs' agents, in rank order
   */
  record JoinLocal(
      ProcIncarnations procs,
      long nodeUid,
      String node,
      long pid,
      Labels labels,
      ProcAddress host,
      List<Integer> uids,
      ActorRef<JoinLocalReply> replyTo)
      implements SystemMessage {
    public JoinLocal {
      uids = List.copyOf(uids);
      if (uids.size() != procs.size()) {
        throw new IllegalArgumentException(
            uids.size() + " uids for " + procs.size() + " procs of " + procs.world());
      }
    }

    /**
     * Returns the address of a proc's agent; {@code index} is the position of the proc in rank
     * order.
     */
    public ProcAddress agent(ProcIncarnation proc, int index) {
      return new ProcAddress(host.reference() + "/" + proc.agentName() + "#" + uids.get(index));
    }
  }

  /**
   * Creates a world, or completes one that procs joined before its creation. A client sends this
   * message and repeats it until it receives an {@link UpsertWorldReply}. A request for a world
   * that already exists or has terminated is refused.
   */
  record UpsertWorld(WorldRequest request, ActorRef<UpsertWorldReply> replyTo) implements Call {}

  /**
   * Compares a request with the existing world of its name, and changes nothing. A client sends
   * this message and repeats it until it receives a {@link WorldComparison}.
   */
  record CompareWorld(WorldRequest request, ActorRef<WorldComparison> replyTo) implements Call {}

  /**
   * Requests the state of the matching worlds. Clients send this message and repeat it until they
   * receive a reply. The reply is a {@link SystemSnapshot}.
   */
  record Snapshot(SnapshotFilter filter, ActorRef<SystemSnapshot> replyTo) implements Call {}

  /**
   * Stops some worlds, or the whole system. Clients send this message and repeat it until they
   * receive a {@link StopReply}. The reply is sent when every proc has been notified or, with
   * {@code awaitOutcome}, when the outcome is known. Until then, each repetition gets {@link
   * StopReply.Stopping}.
   *
   * @param gracePeriod replaces the grace periods of the worlds
   */
  record Stop(
      StopScope scope,
      Optional<Duration> gracePeriod,
      boolean awaitOutcome,
      ActorRef<StopReply> replyTo)
      implements Call {
    public Stop {
      gracePeriod.ifPresent(Timeouts::check);
    }
  }

  /**
   * Edits the desired state. A client sends this message and repeats it until it receives a {@link
   * ChangeReply}. A repetition changes nothing and gets the same generation, even after a takeover.
   *
   * @param id unique, and shared by all repetitions
   */
  record ApplyChange(String id, Change change, ActorRef<ChangeReply> replyTo) implements Call {}

  /**
   * Requests the {@link Progress} of an accepted change. A client polls with this message. It
   * changes nothing, and each repetition gets a reply.
   */
  record GetProgress(Generation generation, ActorRef<Progress> replyTo) implements Call {}

  /**
   * Subscribes to the state of the matching worlds. The subscriber receives a {@link
   * WorldUpdate.State} and then its changes. Each Subscribe is also answered with a {@link
   * WorldUpdate.Bookmark}.
   *
   * <p>A subscription expires after {@code mesh.system.subscription-timeout}. The subscriber renews
   * it by repeating this message several times within that period. The subscriber need not be a
   * member of the cluster. A repetition with the same filter only renews the subscription. Another
   * filter replaces the old one, and the subscriber receives the current state again.
   *
   * <p>An update that can't be delivered ends the subscription. The next repetition then starts a
   * new one, whose state includes everything that the subscriber has missed.
   *
   * @param isRecorder whether the subscriber keeps the history of worlds. It then also receives
   *     each {@link Notification.ForRecorder}, but only on the node of the control plane a {@link
   *     ReadHistory}.
   * @param request any number, which the bookmark repeats
   * @param known the version of the subscriber's copy, if it has one. A state replaces a copy of a
   *     later epoch only after a write has shown that its control plane is still in charge.
   */
  record Subscribe(
      SnapshotFilter filter,
      boolean isRecorder,
      long request,
      Optional<WorldUpdate.Version> known,
      ActorRef<Notification> subscriber)
      implements Request {}

  /**
   * Reads the records of all worlds for a backup. A client sends this message and repeats it until
   * it receives {@link Records}. The reply follows a write, so it has every accepted change.
   */
  record Backup(ActorRef<Records> replyTo) implements Call {}

  /**
   * The reply to {@link Backup}.
   *
   * @param mesh the id of the mesh
   * @param worlds the serialized record of each world
   */
  record Records(String mesh, Epoch epoch, List<Payload> worlds) implements ProtocolMessage {}

  /**
   * Reads the history of worlds. A client sends this message and repeats it until it receives a
   * {@link HistoryReply}. The control plane forwards it to the recorder of its node, after all
   * earlier events, and the recorder replies. The message is dropped if that recorder has not
   * subscribed yet.
   */
  record ReadHistory(HistoryQuery query, ActorRef<HistoryReply> replyTo)
      implements Call, Notification.ForRecorder {}

  /**
   * Reports how a job in a world has ended. A client sends this message once, and there is no
   * reply. The control plane records a failure and forwards the message to all recorders, unless
   * the world is being stopped or has terminated. If it is lost, the history lacks the result.
   *
   * @param failure why the job has failed; empty if it has succeeded
   */
  record ReportResult(WorldRef world, WorldProblems failure)
      implements Request, Notification.ForRecorder {}

  /**
   * Changes the outcome of a finished world from stopped to failed. A client sends this message
   * once, and there is no reply. The control plane only forwards it to all recorders.
   */
  record MarkFailed(String id, WorldCause cause) implements Request, Notification.ForRecorder {}

  /**
   * Ends the events of a subscription. A client sends this message once, when the subscriber has
   * stopped. There is no reply. If it is lost, the subscription expires.
   */
  record Unsubscribe(ActorRef<Notification> subscriber) implements Request {}

  /**
   * Requests the address of a proc. A proc sends this message when it has an envelope for a proc
   * whose address it does not know, and repeats it while the envelope waits. The reply is {@link
   * MailboxAdminMessage.UpdateAddress} or {@link MailboxAdminMessage.NoSuchProc}. Each repetition
   * gets a reply.
   *
   * @param asker the proc that is notified when the address changes, unless it is in the world
   *     {@code user}. If the asker's world has stopped, the asker gets no address in a later world
   *     of the same name.
   */
  record Resolve(ProcIncarnation asker, ProcId proc, ActorRef<ProcMessage> replyTo)
      implements Request {}

  /**
   * Reports that an envelope was returned because the proc was unreachable. Each proc that loses
   * its route to another one sends this message once. There is no reply. The control plane then
   * checks the proc.
   */
  record ReportUnreachable(ProcId proc) implements SystemMessage {}

  /**
   * Reports that an actor has committed a checkpoint. Its proc sends this message once. There is no
   * reply. If the message is lost, so is the {@link WorldEvent.Checkpointed}.
   */
  record ReportCheckpoint(ProcIncarnation proc, String checkpoint) implements SystemMessage {}

  /**
   * Reports the state of a proc. The proc's agent sends this message when actors have failed, and
   * repeats it until it receives an {@link Ack}. The control plane also acknowledges reports of
   * procs that it does not supervise; they change nothing.
   */
  record ReportSupervision(ProcSupervisionState state, ActorRef<Ack> replyTo)
      implements SystemMessage {}

  /**
   * Requests the health of a world's procs. The reply is a {@link WorldSupervisionReply}. Each
   * repetition gets a reply.
   */
  record QuerySupervision(WorldId world, ActorRef<WorldSupervisionReply> replyTo) implements Call {}

  /**
   * Reply to Join. The proc ignores a reply whose epoch is older than the newest one it has seen.
   */
  sealed interface JoinReply extends ProtocolMessage, OfEpoch {
    /** The proc is registered. Commands carry this epoch or a later one. */
    record Joined(ProcId proc, Epoch epoch) implements JoinReply {}

    /**
     * The proc cannot join and should exit, for example because another proc has taken its name.
     */
    record Refused(Refusal refusal, Epoch epoch) implements JoinReply {}
  }

  /**
   * Reply to JoinLocal.
   *
   * @param joined the procs that were registered
   * @param epoch the epoch of the control plane. Commands carry this epoch or a later one.
   * @param refused the procs that cannot join and should exit
   * @param why the reason for the first refusal; empty when no proc was refused
   */
  record JoinLocalReply(
      ProcIncarnations joined, Epoch epoch, ProcIncarnations refused, Optional<Refusal> why)
      implements ProtocolMessage {}

  /** Reply to UpsertWorld. */
  sealed interface UpsertWorldReply extends ProtocolMessage {
    /** The world was created, and its procs are being started. */
    record Accepted(WorldId world) implements UpsertWorldReply {}

    /** The request was refused and changed nothing. */
    record Refused(Refusal refusal) implements UpsertWorldReply {}

    /**
     * The request was refused, because its name belongs to a world that stops with its creator. A
     * later request succeeds if that creator has died.
     *
     * @param silence time since the creator has renewed its subscription; empty if it is known to
     *     be gone
     */
    record NameTaken(Refusal refusal, Optional<Duration> silence) implements UpsertWorldReply {}
  }

  /** Reply to CompareWorld. */
  sealed interface WorldComparison extends ProtocolMessage {
    /** No world of this name has been created. */
    record Absent() implements WorldComparison {}

    /** The world is being stopped. Its name is free afterwards. */
    record Stopping() implements WorldComparison {}

    /** The world exists. It matches the request if there are no differences. */
    record Exists(List<String> differences) implements WorldComparison {
      public Exists {
        differences = List.copyOf(differences);
      }
    }
  }

  /** The scope of a Stop. */
  sealed interface StopScope {
    /** Stops the listed worlds, and ignores unknown ones. The system keeps running. */
    record Worlds(List<WorldRef> worlds) implements StopScope {
      public Worlds {
        worlds = List.copyOf(worlds);
      }
    }

    /** Stops every world except {@code user}, then all hosts, then the system itself. */
    record Everything() implements StopScope {}
  }

  /** Reply to Stop. */
  sealed interface StopReply extends ProtocolMessage {
    /** Every proc and host of these worlds has been notified. Unknown worlds are omitted. */
    record Stopping(List<WorldId> worlds) implements StopReply {}

    /** The worlds have terminated, or the stop has timed out. */
    record Stopped(ShutdownReport report) implements StopReply {}
  }

  /**
   * The health of one proc.
   *
   * @param failedActors one entry per failure; an actor that failed several times has several
   *     entries
   */
  record ProcSupervisionState(
      ProcId proc,
      Incarnation incarnation,
      ProcAddress address,
      ProcHealth health,
      List<ActorSupervisionEvent> failedActors) {
    /** Returns true if the proc has completed, or is alive and has no failed actors. */
    public boolean isHealthy() {
      return health instanceof ProcHealth.Completed
          || (health instanceof ProcHealth.Alive && failedActors.isEmpty());
    }
  }

  /** Reply to a query for the health of a world. */
  sealed interface WorldSupervisionReply extends ProtocolMessage {
    /** The world is not supervised because it is unknown or a world of hosts. */
    record NotSupervised(WorldId world) implements WorldSupervisionReply {}

    /**
     * The unhealthy procs of the world, in rank order. An empty list means that all procs are
     * healthy.
     */
    record Supervised(WorldId world, List<ProcSupervisionState> unhealthy)
        implements WorldSupervisionReply {}
  }

  /** What the control plane sends to a subscriber. */
  sealed interface Notification extends ProtocolMessage {

    /**
     * Tells a subscriber that the whole mesh has stopped on request. The control plane sends it
     * once, after its last event. If it is lost, the subscriber can't tell the shutdown from an
     * outage.
     */
    record MeshShutDown() implements Notification {}

    /** What only the subscribers receive that record the history of worlds. */
    sealed interface ForRecorder extends Notification {}

    /**
     * The state in which a world has ended. The control plane sends it once to each recorder, as
     * part of its subscription, just before the event that the world was stopped or evicted. If it
     * is lost, the recorder derives the state from the events.
     *
     * @param state the world when its stop began, with all failures that are known
     */
    record LastState(WorldSnapshot state) implements ForRecorder {}

    /**
     * Says why a reply has not arrived yet, as in SIP. Besides subscribers, the {@code replyTo} of
     * any {@link Call} may receive it, whatever the type of its final reply.
     */
    sealed interface ProvisionalReply extends Notification {
      /** Sends this message to the {@code replyTo} of a call. */
      default void sendTo(ActorRef<?> replyTo) {
        replyTo.unsafeUpcast().tell(this);
      }
    }

    /**
     * The control plane has received a {@link Call}, but can't serve it now. The client keeps
     * repeating the request, and reports the reason. An earlier repetition may still take effect.
     *
     * @param reason the cause and the remedy
     */
    record Unavailable(String reason) implements ProvisionalReply {}

    /**
     * The control plane sends this to the {@code replyTo} of a request, instead of the reply, while
     * an earlier message to that actor is in transit. A repeated request therefore does not repeat
     * a large reply, and the client learns that the transfer is progressing. If this message is
     * lost, the next repetition gets another one.
     */
    record ReplyInTransit() implements ProvisionalReply {}

    /**
     * The control plane sends this to the {@code replyTo} of a request whose reply could not be
     * delivered. It takes the same path as {@link ReplyInTransit}, so a client that is told of a
     * transfer is also told of its failure. If it is lost, the next failed reply causes another
     * one.
     *
     * @param reason why the reply was not delivered
     */
    record ReplyReturned(String reason) implements ProvisionalReply {}
  }

  /**
   * What the control plane sends in reply to {@link Subscribe}: the {@link State}, and then each
   * change of it, as in a list and watch of Kubernetes. If an update can't be delivered, the
   * subscription ends, and its next renewal gets the state again.
   */
  sealed interface WorldUpdate extends Notification {
    /** Returns the version of the subscriber's copy after this update. */
    Version version();

    /**
     * Identifies a state of the control plane.
     *
     * @param revision increases with each change of any world, and starts again in each epoch
     */
    record Version(long epoch, long revision) {}

    /**
     * The whole state of the matching worlds.
     *
     * @param isConfirmed whether it replaces the subscriber's state even if that has a later epoch;
     *     see {@link Subscribe}
     */
    record State(Version version, SystemSnapshot snapshot, boolean isConfirmed)
        implements WorldUpdate {}

    /** A change, which applies only to a copy that has the version {@code previous}. */
    record Next(Version previous, Version version, Delta delta) implements WorldUpdate {}

    /**
     * Answers a {@link Subscribe}, after all changes that preceded it.
     *
     * @param request the number in that Subscribe
     */
    record Bookmark(Version version, long request) implements WorldUpdate {}

    /** A change of one world. */
    sealed interface Delta {}

    /**
     * The new state of the ranks that the control plane has changed in one step. A rank that has
     * passed through several states is listed once for each. The states in {@code procs} precede
     * those in {@code pending}.
     *
     * @param procs the changed procs. Each lists only its new actor failures, with their full
     *     causes.
     * @param status the world without its hosts and ranks, if its status or problems have changed
     */
    record Changed(
        WorldRef world,
        List<ProcInfo> procs,
        List<PendingRanks> pending,
        Optional<WorldSnapshot> status)
        implements Delta {
      public Changed {
        procs = List.copyOf(procs);
        pending = List.copyOf(pending);
      }
    }

    /** A world was removed. This is the only change after its stop has begun. */
    record Removed(EndedWorld world) implements Delta {}

    /** An event that is not part of any state: a warning or a checkpoint. */
    record Notice(WorldEvent.Change event) implements Delta {}
  }
}
