package io.rankmesh.protocol.system;

import akka.actor.typed.ActorRef;
import akka.annotation.InternalApi;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.protocol.Change.Generation;
import io.rankmesh.internal.protocol.Change.Progress;
import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.internal.protocol.HistoryQuery;
import io.rankmesh.internal.protocol.HistoryReply;
import io.rankmesh.internal.protocol.JoinLocalReply;
import io.rankmesh.internal.protocol.Notification;
import io.rankmesh.internal.protocol.Notification.ReplyInTransit;
import io.rankmesh.internal.protocol.Notification.ReplyReturned;
import io.rankmesh.internal.protocol.Timeouts;
import io.rankmesh.internal.protocol.WorldComparison;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.protocol.proc.MailboxAdminMessage;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * All messages that SystemActor, {@code system[0].root}, handles. Those of hyperactor's {@code
 * system_actor.rs} come first.
 *
 * <p>A repeated {@link Snapshot}, {@link Stop}, {@link Backup}, {@link ReadHistory} or {@link
 * QuerySupervision} may get a {@link ReplyInTransit} or a {@link ReplyReturned}.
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
   * until hosts and procs have reported. Every other message is a report from a host or proc, and
   * is handled at once.
   */
  sealed interface Request extends SystemMessage {}

  /**
   * A request that a client repeats until it has a reply. A {@link Notification.ProvisionalReply}
   * may come first.
   */
  sealed interface Call extends Request {
    ActorRef<?> replyTo();
  }

  // The messages of the original, in its order

  /**
   * Registers a proc with the control plane. The proc's agent sends this message and repeats it
   * until it receives a {@link JoinReply}. A repetition with the same incarnation changes nothing.
   * A newer incarnation replaces the older one.
   *
   * @param node address of the proc's node
   * @param clusterNode the node of the cluster that the proc depends on: its own node or, if that
   *     is outside the cluster, the node of its host
   * @param pid operating system process id of the proc
   * @param hasHost whether a host has started the proc. It can then only join an existing world.
   */
  @JsonTypeName("system.join")
  record Join(
      ProcId proc,
      Incarnation incarnation,
      String node,
      ClusterNode clusterNode,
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
          proc, incarnation, node, clusterNode, pid, labels, lifecycle, hasHost, agent, recipient);
    }
  }

  /**
   * Creates a world, or completes one that procs joined before its creation. A client sends this
   * message and repeats it until it receives an {@link UpsertWorldReply}. A request for a world
   * that already exists or has terminated is refused.
   */
  @JsonTypeName("system.upsert-world")
  record UpsertWorld(WorldRequest request, ActorRef<UpsertWorldReply> replyTo) implements Call {}

  /**
   * Requests the state of the matching worlds. Clients send this message and repeat it until they
   * receive a reply. The reply is a {@link SystemSnapshot}.
   */
  @JsonTypeName("system.snapshot")
  record Snapshot(SnapshotFilter filter, ActorRef<SystemSnapshot> replyTo) implements Call {}

  /**
   * Stops some worlds, or the whole system. Clients send this message and repeat it until they
   * receive a {@link StopReply}. The reply is sent when every proc has been notified or, with
   * {@code awaitOutcome}, when the outcome is known. Until then, each repetition gets {@link
   * StopReply.Stopping}.
   *
   * @param gracePeriod replaces the grace periods of the worlds
   */
  @JsonTypeName("system.stop")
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
   * Reports the state of a proc. The proc's agent sends this message when actors have failed, and
   * repeats it until it receives an {@link Ack}. The control plane also acknowledges reports of
   * procs that it does not supervise; they change nothing.
   */
  @JsonTypeName("system.report-supervision")
  record ReportSupervision(ProcSupervisionState state, ActorRef<Ack> replyTo)
      implements SystemMessage {}

  /**
   * Requests the health of a world's procs. The reply is a {@link WorldSupervisionReply}. Each
   * repetition gets a reply.
   */
  @JsonTypeName("system.query-supervision")
  record QuerySupervision(WorldId world, ActorRef<WorldSupervisionReply> replyTo) implements Call {}

  /**
   * Reports that an envelope was returned because the proc was unreachable. Each proc that loses
   * its route to another one sends this message once. There is no reply. The control plane then
   * checks the proc.
   */
  @JsonTypeName("system.report-unreachable")
  record ReportUnreachable(ProcId proc) implements SystemMessage {}

  // Extensions for hosts and procs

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
   * @hidden
   */
  @InternalApi
  @JsonTypeName("system.join-local")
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
   * Requests the address of a proc. A proc sends this message when it has an envelope for a proc
   * whose address it does not know, and repeats it while the envelope waits. The reply is {@link
   * MailboxAdminMessage.UpdateAddress} or {@link MailboxAdminMessage.NoSuchProc}. Each repetition
   * gets a reply.
   *
   * @param asker the proc that is notified when the address changes, unless it is in the world
   *     {@code user}. If the asker's world has stopped, the asker gets no address in a later world
   *     of the same name.
   */
  @JsonTypeName("system.resolve")
  record Resolve(ProcIncarnation asker, ProcId proc, ActorRef<ProcMessage> replyTo)
      implements Request {}

  /**
   * Reports that an actor has committed a checkpoint. Its proc sends this message once. There is no
   * reply. If the message is lost, so is the {@link WorldEvent.Checkpointed}.
   *
   * @hidden
   */
  @InternalApi
  @JsonTypeName("system.report-checkpoint")
  record ReportCheckpoint(ProcIncarnation proc, String checkpoint) implements SystemMessage {}

  // Extensions for clients

  /**
   * Compares a request with the existing world of its name, and changes nothing. A client sends
   * this message and repeats it until it receives a {@link WorldComparison}.
   *
   * @hidden
   */
  @InternalApi
  @JsonTypeName("system.compare-world")
  record CompareWorld(WorldRequest request, ActorRef<WorldComparison> replyTo) implements Call {}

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
   *     each {@link Notification.ForRecorder}, except that a {@link ReadHistory} goes only to the
   *     recorder on the node that runs the control plane.
   * @param request any number, which the bookmark repeats
   * @param known the version of the subscriber's copy, if it has one. A state replaces a copy of a
   *     later epoch only after a write has shown that its control plane is still in charge.
   * @hidden
   */
  @InternalApi
  @JsonTypeName("system.subscribe")
  record Subscribe(
      SnapshotFilter filter,
      boolean isRecorder,
      long request,
      Optional<WorldUpdate.Version> known,
      ActorRef<Notification> subscriber)
      implements Request {}

  /**
   * Ends the events of a subscription. A client sends this message once, when the subscriber has
   * stopped. There is no reply. If it is lost, the subscription expires.
   *
   * @hidden
   */
  @InternalApi
  @JsonTypeName("system.unsubscribe")
  record Unsubscribe(ActorRef<Notification> subscriber) implements Request {}

  /**
   * Edits the desired state. A client sends this message and repeats it until it receives a {@link
   * ChangeReply}. A repetition changes nothing and gets the same generation, even after a takeover.
   *
   * @param id unique, and shared by all repetitions
   * @hidden
   */
  @InternalApi
  @JsonTypeName("system.apply-change")
  record ApplyChange(String id, Change change, ActorRef<ChangeReply> replyTo) implements Call {}

  /**
   * Requests the {@link Progress} of an accepted change. A client polls with this message. It
   * changes nothing, and each repetition gets a reply.
   *
   * @hidden
   */
  @InternalApi
  @JsonTypeName("system.get-progress")
  record GetProgress(Generation generation, ActorRef<Progress> replyTo) implements Call {}

  /**
   * Reads the records of all worlds for a backup. A client sends this message and repeats it until
   * it receives {@link Records}. The reply follows a write, so it has every accepted change.
   *
   * @hidden
   */
  @InternalApi
  @JsonTypeName("system.backup")
  record Backup(ActorRef<Records> replyTo) implements Call {}

  /**
   * The reply to {@link Backup}.
   *
   * @param mesh the id of the mesh
   * @param worlds the serialized record of each world
   * @hidden
   */
  @InternalApi
  @JsonTypeName("system.records")
  record Records(String mesh, Epoch epoch, List<Payload> worlds) implements ProtocolMessage {}

  // Extensions for the history of worlds

  /**
   * Reads the history of worlds. A client sends this message and repeats it until it receives a
   * {@link HistoryReply}. The control plane forwards it to the recorder of its node, after all
   * earlier events, and the recorder replies. The message is dropped if that recorder has not
   * subscribed yet.
   *
   * @hidden
   */
  @InternalApi
  @JsonTypeName("system.read-history")
  record ReadHistory(HistoryQuery query, ActorRef<HistoryReply> replyTo)
      implements Call, Notification.ForRecorder {}

  /**
   * Reports how a job in a world has ended. A client sends this message once, and there is no
   * reply. The control plane records a failure and forwards the message to all recorders, unless
   * the world is being stopped or has terminated. If it is lost, the history lacks the result.
   *
   * @param failure why the job has failed; empty if it has succeeded
   * @hidden
   */
  @InternalApi
  @JsonTypeName("system.report-result")
  record ReportResult(WorldRef world, WorldProblems failure)
      implements Request, Notification.ForRecorder {}

  /**
   * Changes the outcome of a finished world from stopped to failed. A client sends this message
   * once, and there is no reply. The control plane only forwards it to all recorders.
   *
   * @hidden
   */
  @InternalApi
  @JsonTypeName("system.mark-failed")
  record MarkFailed(String id, WorldCause cause) implements Request, Notification.ForRecorder {}
}
