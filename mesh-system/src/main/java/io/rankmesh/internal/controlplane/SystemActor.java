package io.rankmesh.internal.controlplane;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.ReceiveBuilder;
import akka.actor.typed.javadsl.StashBuffer;
import akka.pattern.Patterns;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.controlplane.Command.CreatorProbed;
import io.rankmesh.internal.controlplane.Command.DeadlineExpired;
import io.rankmesh.internal.controlplane.Command.EventReturned;
import io.rankmesh.internal.controlplane.Command.Greet;
import io.rankmesh.internal.controlplane.Command.HostAnnounced;
import io.rankmesh.internal.controlplane.Command.HostStopped;
import io.rankmesh.internal.controlplane.Command.Loaded;
import io.rankmesh.internal.controlplane.Command.MembershipChanged;
import io.rankmesh.internal.controlplane.Command.PortReplied;
import io.rankmesh.internal.controlplane.Command.ProcStopped;
import io.rankmesh.internal.controlplane.Command.Received;
import io.rankmesh.internal.controlplane.Command.RestoreTimeout;
import io.rankmesh.internal.controlplane.Command.SpawnReplied;
import io.rankmesh.internal.controlplane.Command.StopTimedOut;
import io.rankmesh.internal.controlplane.Command.Stored;
import io.rankmesh.internal.controlplane.Command.SubscriptionExpired;
import io.rankmesh.internal.controlplane.Command.TerminateAcknowledged;
import io.rankmesh.internal.controlplane.Command.TerminateTimedOut;
import io.rankmesh.internal.controlplane.Command.Unusable;
import io.rankmesh.internal.controlplane.core.DurableCommits;
import io.rankmesh.internal.controlplane.core.Worlds;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.JoinRequest;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostNode;
import io.rankmesh.protocol.host.ProcStarts;
import io.rankmesh.protocol.host.SpawnProcReply;
import io.rankmesh.protocol.system.DrainReply;
import io.rankmesh.protocol.system.HostReport;
import io.rankmesh.protocol.system.JoinLocalReply;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.ReplyInTransit;
import io.rankmesh.protocol.system.ReplyReturned;
import io.rankmesh.protocol.system.ResizeReply;
import io.rankmesh.protocol.system.RestartReply;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.protocol.system.WorldRecord;
import io.rankmesh.protocol.time.Timers;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcStart;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/**
 * The actor of the control plane, {@code system[0].root}.
 *
 * <p>This actor makes no decisions: it passes each input to {@link Worlds}. {@link DurableCommits}
 * stores the changes, then runs the effects with {@link EffectRunner} and sends the reply.
 *
 * <p>The actor begins by loading the state that the previous control plane has stored. Messages are
 * stashed until then. User requests also wait until hosts and procs have reported.
 */
public final class SystemActor {
  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final StashBuffer<Command> waiting;
  private final ControlPlaneSetup setup;
  private final WorldStore.StoredState previous;
  private final Worlds worlds;
  private final Subscriptions subscriptions;
  private final EffectRunner effects;
  private final DurableCommits commits;
  private final StopRequests stopRequests = new StopRequests(this::reply);
  private boolean isRestoring;

  private SystemActor(
      ActorContext<Command> context,
      Timers<Command> timers,
      StashBuffer<Command> waiting,
      ControlPlaneSetup setup,
      WorldStore.StoredState previous) {
    this.context = context;
    this.timers = timers;
    this.waiting = waiting;
    this.setup = setup;
    this.previous = previous;
    this.worlds = new Worlds(previous.epoch(), setup.settings().limits());
    this.subscriptions = new Subscriptions(context.getSelf(), timers, setup);
    this.effects = new EffectRunner(context, timers, setup, previous.epoch(), subscriptions);
    this.commits = new DurableCommits(worlds, this::store, effects::run);
  }

  /**
   * Creates the behaviour of the control plane. If a message causes an exception, the actor logs
   * the exception, skips the message and keeps its state.
   */
  public static Behavior<SystemMessage> create(ControlPlaneSetup setup) {
    Behavior<Command> behavior =
        Behaviors.setup(
            context ->
                Timers.withTimers(
                    timers ->
                        Behaviors.withStash(
                            setup.settings().waitingRequests(),
                            waiting -> loading(context, timers, waiting, setup))));
    return Behaviors.transformMessages(
        SystemMessage.class,
        Behaviors.supervise(behavior).onFailure(SupervisorStrategy.resume()),
        cases -> cases.matchAny(Received::new));
  }

  private static Behavior<Command> loading(
      ActorContext<Command> context,
      Timers<Command> timers,
      StashBuffer<Command> waiting,
      ControlPlaneSetup setup) {
    Duration retry = setup.settings().limits().retry();
    context.pipeToSelf(
        Patterns.retry(
            setup.store()::takeOver,
            Integer.MAX_VALUE,
            retry,
            retry,
            0,
            error -> !(cause(error) instanceof WorldStore.OtherSystem),
            context.getSystem()),
        (state, error) -> error == null ? new Loaded(state) : new Unusable(cause(error)));
    return ReceiveBuilder.<Command>create()
        .onMessage(
            Unusable.class,
            unusable -> {
              setup.onFailure().accept(unusable.reason());
              return Behaviors.ignore();
            })
        .onMessage(
            Loaded.class,
            loaded ->
                waiting.unstashAll(
                    new SystemActor(context, timers, waiting, setup, loaded.state()).start()))
        .onAnyMessage(
            message -> {
              waiting.stash(message);
              return Behaviors.same();
            })
        .build();
  }

  private static Throwable cause(Throwable error) {
    return error instanceof CompletionException && error.getCause() != null
        ? error.getCause()
        : error;
  }

  private Behavior<Command> start() {
    context.getLog().info("system: the control plane has started, epoch {}", previous.epoch());
    worlds.restore(previous.worlds(), now());
    isRestoring = !worlds.isRestored();
    timers.startSingleTimer(new RestoreTimeout(), setup.settings().restoreTime());
    setup
        .membership()
        .subscribe(
            context.messageAdapter(MembershipEvent.class, MembershipChanged::new),
            worlds.hostNodes());
    commit(() -> {});
    return running();
  }

  private Behavior<Command> running() {
    return ReceiveBuilder.<Command>create()
        .onMessage(Received.class, received -> mustWait(received.message()), this::onEarlyRequest)
        .onMessage(Received.class, received -> onReceived(received.message()))
        .onMessage(MembershipChanged.class, changed -> onMember(changed.event()))
        .onMessage(Greet.class, this::onGreet)
        .onMessage(HostAnnounced.class, announced -> onHost(announced.host()))
        .onMessage(SpawnReplied.class, this::onSpawnReplied)
        .onMessage(PortReplied.class, this::onPortReplied)
        .onMessage(ProcStopped.class, stopped -> handle(() -> worlds.procStopped(stopped.result())))
        .onMessage(
            HostStopped.class, s -> handle(() -> worlds.hostStopped(s.world(), s.result(), now())))
        .onMessage(StopTimedOut.class, this::onHostSilent)
        .onMessage(TerminateAcknowledged.class, replied -> Behaviors.same())
        .onMessage(
            TerminateTimedOut.class, silent -> handle(() -> worlds.terminateTimedOut(silent.end())))
        .onMessage(
            DeadlineExpired.class,
            expired -> handle(() -> worlds.deadlineExpired(expired.deadline(), now())))
        .onMessage(RestoreTimeout.class, over -> onRestoreTimeout())
        .onMessage(SubscriptionExpired.class, this::onSubscriptionExpired)
        .onMessage(CreatorProbed.class, this::onCreatorProbed)
        .onMessage(EventReturned.class, this::onEventReturned)
        .onMessage(Stored.class, this::onStored)
        .build();
  }

  private Behavior<Command> onReceived(SystemMessage message) {
    if (message instanceof SystemMessage.Join join) {
      return onJoin(join);
    } else if (message instanceof SystemMessage.JoinLocal join) {
      return onJoinLocal(join);
    } else if (message instanceof HostReport report) {
      return onReport(report);
    } else if (message instanceof SystemMessage.UpsertWorld request) {
      return onUpsert(request);
    } else if (message instanceof SystemMessage.Stop request) {
      return onStop(request);
    } else if (message instanceof SystemMessage.RestartRanks request) {
      return onRestart(request);
    } else if (message instanceof SystemMessage.DrainHost request) {
      return onDrain(request);
    } else if (message instanceof SystemMessage.ResizeWorld request) {
      return onResize(request);
    } else if (message instanceof SystemMessage.Snapshot request) {
      return onSnapshot(request);
    } else if (message instanceof SystemMessage.Subscribe request) {
      return onSubscribe(request);
    } else if (message instanceof SystemMessage.Unsubscribe request) {
      return commit(() -> subscriptions.remove(request.subscriber()));
    } else if (message instanceof SystemMessage.Resolve request) {
      return onResolve(request);
    } else if (message instanceof SystemMessage.QuerySupervision request) {
      return onQuerySupervision(request);
    } else if (message instanceof SystemMessage.ReportUnreachable report) {
      return handle(() -> worlds.unreachableReported(report.proc()));
    } else if (message instanceof SystemMessage.ReportSupervision report) {
      return onReportSupervision(report);
    }
    return Behaviors.unhandled();
  }

  private Instant now() {
    return setup.clock().instant();
  }

  // Commits

  /** Handles an input that has no reply. */
  private Behavior<Command> handle(Runnable input) {
    input.run();
    return commit(() -> {});
  }

  private Behavior<Command> commit(Runnable reply) {
    commits.submit(reply, now());
    return next();
  }

  /** Sends a reply that grows with the size of a world, unless an earlier one is in transit. */
  private <T> void reply(ActorRef<T> replyTo, T reply) {
    if (setup.transport().isSendingTo(replyTo)) {
      replyInTransit(replyTo);
    } else {
      setup
          .transport()
          .send(replyTo, reply)
          .whenComplete(
              (done, failure) -> {
                if (failure != null) {
                  replyTo
                      .unsafeUpcast()
                      .tell(new ReplyReturned(String.valueOf(failure.getMessage())));
                }
              });
    }
  }

  private static void replyInTransit(ActorRef<?> replyTo) {
    replyTo.unsafeUpcast().tell(new ReplyInTransit());
  }

  private void store(List<WorldRecord> records) {
    context.pipeToSelf(
        setup.store().save(previous.epoch(), records),
        (done, error) -> new Stored(Optional.ofNullable(error)));
  }

  /**
   * Stops handling messages on failure, because another control plane has probably taken over. The
   * usual reason is that the cluster has removed this node, and the node has not noticed yet.
   */
  private Behavior<Command> onStored(Stored stored) {
    if (stored.error().isPresent()) {
      String error = stored.error().get().toString();
      context
          .getLog()
          .error("system: {}; this control plane and its node are shutting down", error);
      setup.onFailure().accept(stored.error().get());
      return Behaviors.ignore();
    }
    commits.saved();
    return next();
  }

  /**
   * Returns the behaviour after an input, and handles delayed requests if they can now be served.
   */
  private Behavior<Command> next() {
    if (isRestoring && worlds.isRestored()) {
      isRestoring = false;
      context.getLog().info("system: takeover complete");
      waiting.forEach(context.getSelf()::tell);
      waiting.clear();
    }
    return effects.hasTerminated()
        ? Behaviors.stopped(setup.onTerminated()::run)
        : Behaviors.same();
  }

  // Takeover

  /**
   * Returns whether the request needs the restored state. All other messages help to restore it.
   */
  private boolean mustWait(SystemMessage message) {
    return isRestoring
        && (message instanceof SystemMessage.UpsertWorld
            || message instanceof SystemMessage.Snapshot
            || message instanceof SystemMessage.Stop
            || message instanceof SystemMessage.RestartRanks
            || message instanceof SystemMessage.DrainHost
            || message instanceof SystemMessage.ResizeWorld
            || message instanceof SystemMessage.Subscribe
            || message instanceof SystemMessage.Unsubscribe
            || message instanceof SystemMessage.Resolve
            || message instanceof SystemMessage.QuerySupervision);
  }

  private Behavior<Command> onEarlyRequest(Received request) {
    waiting.stash(request);
    return Behaviors.same();
  }

  private Behavior<Command> onRestoreTimeout() {
    if (isRestoring) {
      context.getLog().warn("system: not all hosts and procs have reported after the takeover");
      worlds.restoreTimedOut(now());
    }
    return commit(() -> {});
  }

  // Nodes and hosts

  private Behavior<Command> onMember(MembershipEvent event) {
    if (event instanceof MembershipEvent.HostUp up) {
      worlds.hostHasVersion(up.node(), up.version());
      timers.startTimerWithFixedDelay(
          up.node(), new Greet(up), Duration.ZERO, setup.settings().greetingInterval());
    } else if (event instanceof MembershipEvent.Members members) {
      worlds.nodesPresent(members.nodes(), now());
    } else if (event instanceof MembershipEvent.NodeUnreachable unreachable) {
      worlds.nodeUnreachable(unreachable.node(), now());
    } else if (event instanceof MembershipEvent.NodeReachable reachable) {
      worlds.nodeReachable(reachable.node(), now());
    } else if (event instanceof MembershipEvent.NodeRemoved removed) {
      timers.cancel(removed.node());
      worlds.nodeRemoved(removed.node(), now());
    }
    return commit(() -> {});
  }

  /**
   * Repeated until the host replies, because a node can be up before its HostAgent has started, and
   * because a request can be lost.
   */
  private Behavior<Command> onGreet(Greet greet) {
    effects
        .host(greet.host().agent())
        .tell(
            new HostMessage.Announce(
                previous.epoch(),
                previous.executionId(),
                context.messageAdapter(HostNode.class, HostAnnounced::new)));
    return Behaviors.same();
  }

  /** Ignores a repeated announcement, and that of a node that was removed in the meantime. */
  private Behavior<Command> onHost(HostNode host) {
    if (!timers.isTimerActive(host.clusterNode())) {
      return Behaviors.same();
    }
    timers.cancel(host.clusterNode());
    worlds.hostArrived(host, now()).ifPresent(refusal -> context.getLog().error("{}", refusal));
    return commit(() -> {});
  }

  private Behavior<Command> onSpawnReplied(SpawnReplied replied) {
    if (replied.reply().isEmpty()) {
      worlds.spawnTimedOut(replied.spawn());
    } else if (replied.reply().get() instanceof SpawnProcReply.Refused refused) {
      worlds.spawnRefused(replied.spawn(), refused.refusal(), now());
    }
    return commit(() -> {});
  }

  private Behavior<Command> onPortReplied(PortReplied replied) {
    replied
        .reply()
        .ifPresentOrElse(
            reply -> worlds.portReplied(replied.find(), reply, now()),
            () -> worlds.portTimedOut(replied.find()));
    return commit(() -> {});
  }

  private Behavior<Command> onReport(HostReport report) {
    if (report instanceof HostReport.ProcLoading one) {
      worlds.procLoading(one.proc(), one.start(), one.hostNode(), one.progress(), now());
    } else if (report instanceof HostReport.ProcStarted one) {
      worlds.procStarted(one.proc(), one.start(), one.hostNode(), one.pid());
    } else if (report instanceof HostReport.ProcsStarted many) {
      many.procs().stream()
          .forEach(p -> worlds.procStarted(p.proc(), p.start(), many.hostNode(), many.pid()));
    } else if (report instanceof HostReport.ProcResponsiveness one) {
      worlds.procResponsiveness(one.proc(), one.start(), one.isResponsive(), now());
    } else if (report instanceof HostReport.ProcWarning one) {
      worlds.procWarning(one.proc(), one.start(), one.warning());
    } else if (report instanceof HostReport.ProcExited one) {
      worlds.procExited(one.proc(), one.start(), one.exit(), now());
    } else if (report instanceof HostReport.ProcsExited many) {
      many.procs().stream()
          .forEach(p -> worlds.procExited(p.proc(), p.start(), many.exit(), now()));
    } else if (report instanceof HostReport.AckRequested important) {
      onReport(important.report());
      return commit(() -> important.replyTo().tell(new Ack()));
    } else if (report instanceof HostReport.ProcsStopped stopped) {
      stopped.each().forEach(worlds::procStopped);
      return commit(() -> stopped.replyTo().tell(new Ack()));
    }
    return commit(() -> {});
  }

  // Procs

  private Behavior<Command> onJoin(SystemMessage.Join join) {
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
            now());
    return commit(() -> join.replyTo().tell(reply));
  }

  /** Joins each proc as if it had sent its own request, and replies to the host. */
  private Behavior<Command> onJoinLocal(SystemMessage.JoinLocal join) {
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
              now());
      if (reply instanceof JoinReply.Refused no) {
        refused.add(proc.proc().rank().value());
        refusals.add(no.refusal());
      } else {
        joined.add(proc.proc().rank().value());
      }
    }
    JoinLocalReply reply =
        new JoinLocalReply(
            some(join, joined),
            previous.epoch(),
            some(join, refused),
            refusals.stream().findFirst());
    return commit(() -> join.replyTo().tell(reply));
  }

  private static ProcStarts some(SystemMessage.JoinLocal join, List<Integer> ranks) {
    return new ProcStarts(join.procs().world(), RankSet.of(ranks), join.procs().start());
  }

  private Behavior<Command> onResolve(SystemMessage.Resolve request) {
    return handle(
        () ->
            worlds.resolve(request.asker(), request.proc(), effects.addressOf(request.replyTo())));
  }

  private Behavior<Command> onReportSupervision(SystemMessage.ReportSupervision report) {
    worlds
        .reported(report.state(), now())
        .ifPresent(refusal -> context.getLog().warn("{}", refusal));
    return commit(() -> report.replyTo().tell(new Ack()));
  }

  // Users

  private Behavior<Command> onUpsert(SystemMessage.UpsertWorld upsert) {
    UpsertWorldReply reply = worlds.upsert(upsert.request(), now());
    return commit(() -> upsert.replyTo().tell(reply));
  }

  private Behavior<Command> onRestart(SystemMessage.RestartRanks request) {
    RestartReply reply =
        worlds.restart(
            request.world(), request.ranks(), request.newestStart(), request.move(), now());
    return commit(() -> request.replyTo().tell(reply));
  }

  private Behavior<Command> onDrain(SystemMessage.DrainHost request) {
    DrainReply reply = worlds.drain(request.node(), request.step(), now());
    return commit(() -> request.replyTo().tell(reply));
  }

  private Behavior<Command> onResize(SystemMessage.ResizeWorld request) {
    ResizeReply reply = worlds.resize(request.world(), request.before(), request.size(), now());
    return commit(() -> request.replyTo().tell(reply));
  }

  private Behavior<Command> onSnapshot(SystemMessage.Snapshot request) {
    if (setup.transport().isSendingTo(request.replyTo())) { // saves taking the snapshot
      replyInTransit(request.replyTo());
      return Behaviors.same();
    }
    SystemSnapshot snapshot = snapshot(request.filter());
    return commit(() -> reply(request.replyTo(), snapshot));
  }

  private Behavior<Command> onSubscribe(SystemMessage.Subscribe request) {
    if (subscriptions.contains(request)) {
      subscriptions.renew(request.subscriber());
      return Behaviors.same();
    }
    SystemSnapshot current = snapshot(request.filter());
    return commit(() -> subscriptions.add(request, current));
  }

  private SystemSnapshot snapshot(SnapshotFilter filter) {
    return new SystemSnapshot(
        worlds.snapshot(filter),
        worlds.idleHosts(filter),
        previous.executionId(),
        previous.epoch().value(),
        filter.equals(SnapshotFilter.all())
            ? Optional.of(setup.membership().nodes())
            : Optional.empty());
  }

  private Behavior<Command> onSubscriptionExpired(SubscriptionExpired expired) {
    ActorRef<WorldEvent> subscriber = expired.subscriber();
    subscriptions.expire(subscriber, worlds.hasOwner(effects.addressOf(subscriber)));
    return Behaviors.same();
  }

  private Behavior<Command> onCreatorProbed(CreatorProbed probed) {
    ProcAddress creator = effects.addressOf(probed.creator());
    subscriptions.onProbed(probed).ifPresent(how -> worlds.ownerLost(creator, how));
    return commit(() -> {});
  }

  private Behavior<Command> onEventReturned(EventReturned returned) {
    if (subscriptions.interrupt(returned.subscriber())) {
      context
          .getLog()
          .warn(
              "system: an event did not reach a subscriber on {}: {}. It receives the current"
                  + " state when it renews its subscription",
              returned.subscriber().path().address(),
              returned.why().getMessage());
    }
    return Behaviors.same();
  }

  private Behavior<Command> onQuerySupervision(SystemMessage.QuerySupervision query) {
    reply(query.replyTo(), worlds.supervision(query.world()));
    return Behaviors.same();
  }

  // Stops

  private Behavior<Command> onStop(SystemMessage.Stop stop) {
    return commit(stopRequests.handle(stop, worlds));
  }

  private Behavior<Command> onHostSilent(StopTimedOut silent) {
    context.getLog().warn("system: no reply to {}", silent.stop());
    if (silent.stop() instanceof Effect.StopWorldOnHost stop) {
      worlds.stopTimedOut(stop);
    } else if (silent.stop() instanceof Effect.StopHost stop) {
      worlds.stopTimedOut(stop);
    }
    return commit(() -> {});
  }
}
