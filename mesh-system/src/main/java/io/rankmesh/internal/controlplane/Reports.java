package io.rankmesh.internal.controlplane;

import static io.rankmesh.internal.controlplane.Command.NO_REPLY;

import akka.actor.typed.javadsl.ActorContext;
import io.rankmesh.internal.controlplane.Command.Greet;
import io.rankmesh.internal.controlplane.Command.HostAnnounced;
import io.rankmesh.internal.controlplane.core.Worlds;
import io.rankmesh.internal.controlplane.core.state.JoinRequest;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostNode;
import io.rankmesh.protocol.host.ProcStarts;
import io.rankmesh.protocol.system.HostReport;
import io.rankmesh.protocol.system.JoinLocalReply;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.protocol.time.Timers;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcStart;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/**
 * Passes what the cluster, hosts and procs report to {@link Worlds}. Reports are handled even
 * during a takeover, because they restore the state.
 */
final class Reports {
  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final Duration greetingInterval;
  private final InstantSource clock;
  private final WorldStore.StoredState term;
  private final Worlds worlds;
  private final EffectRunner effects;

  Reports(
      ActorContext<Command> context,
      Timers<Command> timers,
      ControlPlaneSetup setup,
      WorldStore.StoredState term,
      Worlds worlds,
      EffectRunner effects) {
    this.context = context;
    this.timers = timers;
    this.greetingInterval = setup.settings().greetingInterval();
    this.clock = setup.clock();
    this.term = term;
    this.worlds = worlds;
    this.effects = effects;
  }

  /** Handles a report. Returns the reply, which is sent once the consequences are stored. */
  Runnable handle(SystemMessage message) {
    if (message instanceof SystemMessage.Join join) {
      return onJoin(join);
    } else if (message instanceof SystemMessage.JoinLocal join) {
      return onJoinLocal(join);
    } else if (message instanceof SystemMessage.ReportSupervision report) {
      worlds
          .reported(report.state(), clock.instant())
          .ifPresent(refusal -> context.getLog().warn("{}", refusal));
      return () -> report.replyTo().tell(new Ack());
    } else if (message instanceof SystemMessage.ReportUnreachable report) {
      worlds.unreachableReported(report.proc());
      return NO_REPLY;
    }
    return onReport((HostReport) message);
  }

  private Runnable onReport(HostReport report) {
    Instant now = clock.instant();
    if (report instanceof HostReport.ProcLoading one) {
      worlds.procLoading(one.proc(), one.start(), one.hostNode(), one.progress(), now);
    } else if (report instanceof HostReport.ProcStarted one) {
      worlds.procStarted(one.proc(), one.start(), one.hostNode(), one.pid());
    } else if (report instanceof HostReport.ProcsStarted many) {
      many.procs().stream()
          .forEach(p -> worlds.procStarted(p.proc(), p.start(), many.hostNode(), many.pid()));
    } else if (report instanceof HostReport.ProcResponsiveness one) {
      worlds.procResponsiveness(one.proc(), one.start(), one.isResponsive(), now);
    } else if (report instanceof HostReport.ProcWarning one) {
      worlds.procWarning(one.proc(), one.start(), one.warning());
    } else if (report instanceof HostReport.ProcExited one) {
      worlds.procExited(one.proc(), one.start(), one.exit(), now);
    } else if (report instanceof HostReport.ProcsExited many) {
      many.procs().stream().forEach(p -> worlds.procExited(p.proc(), p.start(), many.exit(), now));
    } else if (report instanceof HostReport.AckRequested important) {
      onReport(important.report());
      return () -> important.replyTo().tell(new Ack());
    } else if (report instanceof HostReport.ProcsStopped stopped) {
      stopped.each().forEach(worlds::procStopped);
      return () -> stopped.replyTo().tell(new Ack());
    } else {
      throw new IllegalArgumentException("no handler for " + report);
    }
    return NO_REPLY;
  }

  private Runnable onJoin(SystemMessage.Join join) {
    JoinReply reply =
        worlds.join(
            new JoinRequest(
                join.proc(),
                join.incarnation(),
                join.node(),
                join.member(),
                join.pid(),
                effects.addressOf(join.agent()),
                join.labels(),
                join.lifecycle()),
            clock.instant());
    return () -> join.replyTo().tell(reply);
  }

  /** Joins each proc as if it had sent its own request, and replies to the host. */
  private Runnable onJoinLocal(SystemMessage.JoinLocal join) {
    List<Integer> joined = new ArrayList<>();
    List<Integer> refused = new ArrayList<>();
    List<Refusal> refusals = new ArrayList<>();
    int index = 0;
    for (ProcStart proc : join.procs().stream().toList()) {
      JoinReply reply =
          worlds.join(
              new JoinRequest(
                  proc.proc(),
                  new Incarnation(proc.start(), join.nodeUid()),
                  join.node(),
                  join.pid(),
                  join.agent(proc, index++),
                  join.labels(),
                  ProcLifecycle.MANAGED_BY_SYSTEM),
              clock.instant());
      if (reply instanceof JoinReply.Refused no) {
        refused.add(proc.proc().rank().value());
        refusals.add(no.refusal());
      } else {
        joined.add(proc.proc().rank().value());
      }
    }
    JoinLocalReply reply =
        new JoinLocalReply(
            some(join, joined), term.epoch(), some(join, refused), refusals.stream().findFirst());
    return () -> join.replyTo().tell(reply);
  }

  private static ProcStarts some(SystemMessage.JoinLocal join, List<Integer> ranks) {
    return new ProcStarts(join.procs().world(), RankSet.of(ranks), join.procs().start());
  }

  void onMember(MembershipEvent event) {
    if (event instanceof MembershipEvent.HostUp up) {
      worlds.hostHasVersion(up.node(), up.version());
      timers.startTimerWithFixedDelay(up.node(), new Greet(up), Duration.ZERO, greetingInterval);
    } else if (event instanceof MembershipEvent.Members members) {
      worlds.nodesPresent(members.nodes(), clock.instant());
    } else if (event instanceof MembershipEvent.NodeUnreachable unreachable) {
      worlds.nodeUnreachable(unreachable.node(), clock.instant());
    } else if (event instanceof MembershipEvent.NodeReachable reachable) {
      worlds.nodeReachable(reachable.node(), clock.instant());
    } else if (event instanceof MembershipEvent.NodeRemoved removed) {
      timers.cancel(removed.node());
      worlds.nodeRemoved(removed.node(), clock.instant());
    }
  }

  /**
   * Repeated until the host replies, because a node can be up before its HostAgent has started, and
   * because a request can be lost.
   */
  void onGreet(Greet greet) {
    effects
        .host(greet.host().agent())
        .tell(
            new HostMessage.Announce(
                term.epoch(),
                term.executionId(),
                context.messageAdapter(HostNode.class, HostAnnounced::new)));
  }

  /** Ignores a repeated announcement, and that of a node that was removed in the meantime. */
  void onHost(HostNode host) {
    if (!timers.isTimerActive(host.clusterNode())) {
      return;
    }
    timers.cancel(host.clusterNode());
    worlds
        .hostArrived(host, clock.instant())
        .ifPresent(refusal -> context.getLog().error("{}", refusal));
  }
}
