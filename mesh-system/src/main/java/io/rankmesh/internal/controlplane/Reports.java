package io.rankmesh.internal.controlplane;

import static io.rankmesh.internal.controlplane.ControlPlaneCommand.NO_REPLY;

import akka.actor.typed.javadsl.ActorContext;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.HostAnnounced;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.PollHost;
import io.rankmesh.internal.controlplane.core.Supervision;
import io.rankmesh.internal.controlplane.core.Worlds;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.JoinRequest;
import io.rankmesh.internal.protocol.FindPortReply;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.JoinLocalReply;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.internal.wire.TypedSelection;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostMessage.SpawnProcReply;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.protocol.system.HostReport;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Passes what the cluster, hosts and procs report to {@link Worlds}. Reports are handled even
 * during a takeover, because they complete the state. A handler's {@link Runnable} sends the reply,
 * and runs once the changes are stored.
 */
public final class Reports {
  private final ActorContext<ControlPlaneCommand> context;
  private final Timers<ControlPlaneCommand> timers;
  private final ControlPlaneSetup setup;
  private final WorldStore.StoredState initialState;
  private final Worlds worlds;
  private final EffectRunner effects;

  /** The timer message that polls each host, for all hosts that are cluster members. */
  private final Map<ClusterNode, PollHost> polls = new HashMap<>();

  public Reports(
      ActorContext<ControlPlaneCommand> context,
      Timers<ControlPlaneCommand> timers,
      ControlPlaneSetup setup,
      WorldStore.StoredState initialState,
      Worlds worlds,
      EffectRunner effects) {
    this.context = context;
    this.timers = timers;
    this.setup = setup;
    this.initialState = initialState;
    this.worlds = worlds;
    this.effects = effects;
  }

  public Runnable onReportSupervision(SystemMessage.ReportSupervision report) {
    Optional<Refusal> ignored = worlds.procs().reported(report.state(), setup.now());
    ignored.ifPresent(refusal -> context.getLog().debug("{}", refusal));
    return () -> report.replyTo().tell(new Ack());
  }

  public Runnable onReportUnreachable(SystemMessage.ReportUnreachable report) {
    worlds.procs().unreachableReported(report.proc());
    return NO_REPLY;
  }

  public Runnable onReportCheckpoint(SystemMessage.ReportCheckpoint report) {
    worlds.procs().checkpointed(report.proc(), report.checkpoint());
    return NO_REPLY;
  }

  public Runnable onReport(HostReport report) {
    Instant now = setup.now();
    Supervision procs = worlds.procs();
    switch (report) {
      case HostReport.ProcLoading one ->
          procs.loading(one.proc(), one.incarnation(), one.progress());
      case HostReport.ProcStarted one -> {
        procs.started(one.proc(), one.incarnation(), one.hostNode(), one.pid());
        if (one.mustRejoin()) {
          worlds.mustRejoin(one.proc(), one.incarnation());
        }
      }
      case HostReport.ProcsStarted many ->
          many.procs().stream()
              .forEach(p -> procs.started(p.id(), p.incarnation(), many.hostNode(), many.pid()));
      case HostReport.ProcResponsiveness one ->
          procs.responsiveness(one.proc(), one.incarnation(), one.isResponsive(), now);
      case HostReport.ProcWarning one ->
          procs.warning(one.proc(), one.incarnation(), one.warning());
      case HostReport.ProcExited one ->
          procs.exited(one.proc(), one.incarnation(), one.exit(), now);
      case HostReport.ProcsExited many ->
          many.procs().stream()
              .forEach(p -> procs.exited(p.id(), p.incarnation(), many.exit(), now));
      case HostReport.AckRequested important -> {
        onReport(important.report());
        return () -> important.replyTo().tell(new Ack());
      }
      case HostReport.Leaving leaving -> {
        return worlds.hosts().reportsLeaving(leaving.node())
            ? () -> leaving.replyTo().tell(new Ack())
            : NO_REPLY;
      }
      case HostReport.AboutToLeave leaving -> {
        return worlds.hosts().aboutToLeave(leaving.node())
            ? () -> leaving.replyTo().tell(new Ack())
            : NO_REPLY;
      }
      case HostReport.ProcsStopped stopped -> {
        stopped.each().forEach(worlds::procStopped);
        return () -> stopped.replyTo().tell(new Ack());
      }
    }
    return NO_REPLY;
  }

  public Runnable onJoin(SystemMessage.Join join) {
    JoinRequest request =
        new JoinRequest(
            join.proc(),
            join.incarnation(),
            join.node(),
            join.clusterNode(),
            join.pid(),
            effects.addressOf(join.agent()),
            join.labels(),
            join.lifecycle());
    Instant now = setup.now();
    JoinReply reply =
        join.hasHost()
            ? worlds.joinFromHost(List.of(request), now).getFirst()
            : worlds.join(request, now);
    return () -> join.replyTo().tell(reply);
  }

  /** Joins each proc as if it had sent its own request, and replies to the host. */
  public Runnable onJoinLocal(SystemMessage.JoinLocal join) {
    List<JoinRequest> requests = new ArrayList<>();
    for (ProcIncarnation proc : join.procs().stream().toList()) {
      requests.add(
          new JoinRequest(
              proc.id(),
              new Incarnation(proc.incarnation(), join.nodeUid()),
              join.node(),
              join.pid(),
              join.agent(proc, requests.size()),
              join.labels(),
              ProcLifecycle.MANAGED_BY_SYSTEM));
    }
    List<JoinReply> replies = worlds.joinFromHost(requests, setup.now());
    List<Integer> joined = new ArrayList<>();
    SortedMap<Integer, Refusal> refused = new TreeMap<>();
    for (int i = 0; i < requests.size(); i++) {
      int rank = requests.get(i).proc().rank().value();
      if (replies.get(i) instanceof JoinReply.Refused no) {
        refused.put(rank, no.refusal());
      } else {
        joined.add(rank);
      }
    }
    JoinLocalReply reply =
        new JoinLocalReply(
            some(join, joined),
            initialState.epoch(),
            some(join, refused.keySet()),
            refused.values().stream().findFirst());
    return () -> join.replyTo().tell(reply);
  }

  private static ProcIncarnations some(SystemMessage.JoinLocal join, Collection<Integer> ranks) {
    return new ProcIncarnations(
        join.procs().world(), RankSet.of(ranks), join.procs().incarnation());
  }

  public void onHostReplied(ControlPlaneCommand.HostReplied replied) {
    Effect.HostRequest request = replied.request();
    switch (request) {
      case Effect.FindPort find ->
          worlds.procs().portReplied(find, (FindPortReply) replied.reply(), setup.now());
      case Effect.StopRequest stop ->
          worlds.hosts().stopped(stop, (HostStopResult) replied.reply(), setup.now());
      case Effect.SpawnProcs spawn when replied.reply() instanceof SpawnProcReply.Refused refused ->
          worlds.procs().refused(spawn.procs(), refused.refusal(), setup.now());
      default -> {}
    }
  }

  public void onHostTimedOut(ControlPlaneCommand.HostTimedOut timeout) {
    if (timeout.request() instanceof Effect.StopRequest) {
      context.getLog().debug("system: no reply to {}", timeout.request());
    } else {
      worlds.timedOut(timeout.request());
    }
  }

  /** Passes a cluster event to the core, and polls each host for as long as it is a member. */
  public void onMember(MembershipEvent event) {
    if (event instanceof MembershipEvent.HostUp up) {
      Duration interval = setup.settings().announceInterval();
      polls.put(up.node(), new PollHost(up));
      timers.startTimerWithFixedDelay(up.node(), new PollHost(up), Duration.ZERO, interval);
    } else if (event instanceof MembershipEvent.NodeRemoved removed) {
      polls.remove(removed.node());
      timers.cancel(removed.node());
    }
    apply(event, worlds, setup.now());
  }

  /** Passes a cluster event to the core. */
  public static void apply(MembershipEvent event, Worlds worlds, Instant now) {
    switch (event) {
      case MembershipEvent.HostJoining joining -> {
        worlds.hosts().expect(joining.node());
        worlds.services().moves().postpone();
      }
      case MembershipEvent.HostUp up -> {
        worlds.hosts().expect(up.node());
        worlds.services().expect(up.node());
        worlds.services().moves().postpone();
        worlds.hosts().hasVersion(up.node(), new AppVersion(up.version()));
      }
      case MembershipEvent.NodeLeaving leaving -> worlds.hosts().leaving(leaving.node());
      case MembershipEvent.Nodes all -> worlds.hosts().present(all.nodes(), now);
      case MembershipEvent.NodeUnreachable unreachable ->
          worlds.hosts().unreachable(unreachable.node(), now);
      case MembershipEvent.NodeReachable reachable ->
          worlds.hosts().reachable(reachable.node(), now);
      case MembershipEvent.LocalProcsLost lost -> worlds.hosts().localProcsLost(lost.node(), now);
      case MembershipEvent.NodeRemoved removed -> worlds.hosts().removed(removed.node(), now);
    }
  }

  /**
   * Asks a host to announce itself and its procs. The poll repeats as long as the host is a member.
   * Its procs are therefore compared with the desired state after any outage, even one that the
   * failure detector has missed.
   */
  public void onPollHost(PollHost poll) {
    new TypedSelection<HostMessage>(context.getSystem(), poll.host().agent().reference())
        .tell(
            new HostMessage.Announce(
                initialState.epoch(),
                initialState.executionId(),
                context.messageAdapter(HostMessage.Announcement.class, HostAnnounced::new)));
  }

  /**
   * Passes a host's announcement to the core, and polls that host less often from now on. Ignores
   * the announcement of a node that was removed in the meantime. A host that has been shut down
   * gets no ranks, but its blocked members keep their services from starting.
   */
  public void onHost(HostMessage.Announcement announcement) {
    HostNode host = announcement.host();
    PollHost poll = polls.get(host.clusterNode());
    if (poll != null) {
      timers.startTimerWithFixedDelay(
          host.clusterNode(), poll, setup.settings().hostReportInterval());
      if (!announcement.isStopped()) {
        worlds.hosts().reported(host, announcement.procs(), setup.now());
        worlds.hosts().hasFault(host, announcement.fault());
      }
      worlds.services().announced(announcement);
    }
  }
}
