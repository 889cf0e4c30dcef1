package io.rankmesh.system;

import static io.rankmesh.internal.controlplane.ControlPlaneCommand.NO_REPLY;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.ReceiveBuilder;
import akka.actor.typed.javadsl.StashBuffer;
import akka.annotation.InternalApi;
import io.rankmesh.internal.controlplane.ControlPlaneCommand;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.CreatorProbed;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.DeadlineExpired;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.HostAnnounced;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.HostReplied;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.HostTimedOut;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.Load;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.LoadFailed;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.Loaded;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.MembershipChanged;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.PollHost;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.ProcStopped;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.Received;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.Stored;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.SubscriptionExpired;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.TakeoverTimeout;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.UpdateReturned;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.WriteOverdue;
import io.rankmesh.internal.controlplane.ControlPlaneSetup;
import io.rankmesh.internal.controlplane.EffectRunner;
import io.rankmesh.internal.controlplane.EpochSupervisor;
import io.rankmesh.internal.controlplane.MembershipEvent;
import io.rankmesh.internal.controlplane.Reports;
import io.rankmesh.internal.controlplane.Requests;
import io.rankmesh.internal.controlplane.Subscriptions;
import io.rankmesh.internal.controlplane.WorldStore;
import io.rankmesh.internal.controlplane.core.DurableCommits;
import io.rankmesh.internal.controlplane.core.Worlds;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.internal.wire.PayloadCodec;
import io.rankmesh.protocol.system.HostReport;
import io.rankmesh.protocol.system.SystemMessage;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor of the control plane, {@code system[0].root}, ported from hyperactor's {@code
 * system_actor.rs}. It runs {@link Worlds} for one epoch.
 *
 * <ol>
 *   <li><b>Loading.</b> The actor begins the epoch and loads the stored state. All messages wait.
 *   <li><b>Taking over.</b> {@link Requests} wait until hosts and procs have sent their {@link
 *       Reports}.
 *   <li><b>Running.</b> After each input, {@link DurableCommits} stores the changes, then runs the
 *       effects with {@link EffectRunner} and sends the reply.
 * </ol>
 *
 * <p>The epoch ends when the mesh has stopped, when a write fails because a newer epoch has begun,
 * or with an exception. After an exception, {@link EpochSupervisor} begins the next epoch.
 *
 * <table>
 *   <caption>The messages of the original</caption>
 *   <tr><th>original<th>message<th>handler
 *   <tr><td>{@code SystemMessage::Join} of a proc
 *       <td>{@link SystemMessage.Join}<td>{@link Reports#onJoin}
 *   <tr><td>{@code SystemMessage::Join} of a host
 *       <td>{@link HostAnnounced}, after it has joined the cluster<td>{@link Reports#onHost}
 *   <tr><td>{@code SystemMessage::UpsertWorld}
 *       <td>{@link SystemMessage.UpsertWorld}<td>{@link Requests#onUpsertWorld}
 *   <tr><td>{@code SystemMessage::Snapshot}
 *       <td>{@link SystemMessage.Snapshot}<td>{@link Requests#onSnapshot}
 *   <tr><td>{@code SystemMessage::Stop}
 *       <td>{@link SystemMessage.Stop}<td>{@link Requests#onStop}
 *   <tr><td>{@code ProcSupervisionMessage::Update}
 *       <td>{@link SystemMessage.ReportSupervision}<td>{@link Reports#onReportSupervision}
 *   <tr><td>{@code WorldSupervisionMessage::State}
 *       <td>{@link SystemMessage.QuerySupervision} †<td>{@link Requests#onQuerySupervision}
 *   <tr><td>{@code MaintainWorldHealth}, expired heartbeats
 *       <td>{@link MembershipChanged}<td>{@link Reports#onMember}
 *   <tr><td>{@code MaintainWorldHealth}, eviction
 *       <td>{@link DeadlineExpired}<td>{@link #onDeadlineExpired}
 *   <tr><td>{@code ProcStopResult}
 *       <td>{@link ProcStopped}, or a report of the host<td>{@link #onProcStopped}
 *   <tr><td>{@code SystemStopMessage}
 *       <td>{@link DeadlineExpired}<td>{@link #onDeadlineExpired}
 *   <tr><td>{@code handle_undeliverable_message}
 *       <td>{@link SystemMessage.ReportUnreachable}<td>{@link Reports#onReportUnreachable}
 * </table>
 *
 * <p>† The mesh itself does not send this message; only applications and tests do.
 *
 * <p>{@link Requests#onExtension} and {@link Reports#onReport} handle most of the messages that the
 * original does not have.
 */
public final class SystemActor {
  private static final Logger LOG = LoggerFactory.getLogger(SystemActor.class);

  private final ActorContext<ControlPlaneCommand> context;
  private final Timers<ControlPlaneCommand> timers;
  private final StashBuffer<ControlPlaneCommand> waiting;
  private final ControlPlaneSetup setup;
  private final ActorRef<EpochSupervisor.Poisoned> supervisor;
  private final WorldStore.StoredState previous;
  private final Worlds worlds;
  private final Subscriptions subscriptions;
  private final EffectRunner effects;
  private final DurableCommits commits;
  private final Reports reports;
  private final Requests requests;
  private boolean isTakingOver = true;

  private SystemActor(
      ActorContext<ControlPlaneCommand> context,
      Timers<ControlPlaneCommand> timers,
      StashBuffer<ControlPlaneCommand> waiting,
      ControlPlaneSetup setup,
      ActorRef<EpochSupervisor.Poisoned> supervisor,
      WorldStore.StoredState previous) {
    this.context = context;
    this.timers = timers;
    this.waiting = waiting;
    this.setup = setup;
    this.supervisor = supervisor;
    this.previous = previous;
    this.worlds = new Worlds(previous.epoch(), setup.settings().limits());
    this.subscriptions = new Subscriptions(context.getSelf(), timers, setup);
    this.effects = new EffectRunner(context, timers, setup, previous.epoch(), subscriptions);
    this.commits = new DurableCommits(worlds, this::store, effects::run, effects::log);
    this.reports = new Reports(context, timers, setup, previous, worlds, effects);
    this.requests =
        new Requests(
            setup,
            previous,
            worlds,
            commits,
            effects,
            subscriptions,
            new PayloadCodec(context.getSystem()));
  }

  /**
   * Creates the behaviour of the control plane.
   *
   * @hidden
   */
  @InternalApi
  public static Behavior<SystemMessage> create(ControlPlaneSetup setup) {
    return EpochSupervisor.create(setup, supervisor -> epoch(setup, supervisor));
  }

  private static Behavior<ControlPlaneCommand> epoch(
      ControlPlaneSetup setup, ActorRef<EpochSupervisor.Poisoned> supervisor) {
    return Behaviors.setup(context ->
        Timers.withTimers(timers ->
            Behaviors.withStash(
                setup.settings().waitingRequests(),
                waiting -> loading(context, timers, waiting, setup, supervisor))));
  }

  private static Behavior<ControlPlaneCommand> loading(
      ActorContext<ControlPlaneCommand> context,
      Timers<ControlPlaneCommand> timers,
      StashBuffer<ControlPlaneCommand> waiting,
      ControlPlaneSetup setup,
      ActorRef<EpochSupervisor.Poisoned> supervisor) {
    timers.startSingleTimer(new WriteOverdue(), setup.settings().limits().slowWrite());
    load(context, setup);
    return ReceiveBuilder.<ControlPlaneCommand>create()
        .onMessage(
            Loaded.class,
            loaded ->
                waiting.unstashAll(
                    new SystemActor(context, timers, waiting, setup, supervisor, loaded.state())
                        .start()))
        .onMessage(
            Received.class,
            received -> {
              if (received.message() instanceof SystemMessage.Call call
                  && !timers.isTimerActive(new WriteOverdue())) {
                Requests.replyUnavailable(call);
              }
              return stash(waiting, received);
            })
        .onMessage(
            LoadFailed.class,
            failed -> {
              timers.startSingleTimer(new Load(), setup.settings().limits().retry());
              return Behaviors.same();
            })
        .onMessage(Load.class, again -> load(context, setup))
        .onMessage(WriteOverdue.class, overdue -> Behaviors.same())
        .build();
  }

  private static Behavior<ControlPlaneCommand> load(
      ActorContext<ControlPlaneCommand> context, ControlPlaneSetup setup) {
    context.pipeToSelf(
        setup.store().takeOver(),
        (state, error) -> error == null ? new Loaded(state) : new LoadFailed());
    return Behaviors.same();
  }

  /**
   * Stashes a message until the takeover is complete. Drops the message if the stash is full; any
   * takeover can lose messages.
   */
  private static Behavior<ControlPlaneCommand> stash(
      StashBuffer<ControlPlaneCommand> waiting, Received received) {
    if (!waiting.isFull() && waiting.stash(received).isFull()) {
      LOG.warn(
          "system: {} messages wait for the takeover, and further ones are dropped; raise"
              + " mesh.system.advanced.max-waiting-requests",
          waiting.size());
    }
    return Behaviors.same();
  }

  private Behavior<ControlPlaneCommand> start() {
    context.getLog().info("system: the control plane has started, epoch {}", previous.epoch());
    timers.cancel(new WriteOverdue());
    worlds.load(previous.worlds(), setup.now());
    commits.stored().loaded();
    timers.startSingleTimer(new TakeoverTimeout(), setup.settings().takeoverTimeout());
    setup
        .membership()
        .subscribe(
            context.messageAdapter(MembershipEvent.class, MembershipChanged::new),
            worlds.hosts().nodes());
    commit(NO_REPLY);
    return running();
  }

  private Behavior<ControlPlaneCommand> running() {
    return ReceiveBuilder.<ControlPlaneCommand>create()
        .onMessage(Received.class, this::onReceived)
        .onMessage(ProcStopped.class, this::onProcStopped)
        .onMessage(HostReplied.class, m -> handle(() -> reports.onHostReplied(m)))
        .onMessage(HostTimedOut.class, m -> handle(() -> reports.onHostTimedOut(m)))
        .onMessage(DeadlineExpired.class, this::onDeadlineExpired)
        .onMessage(MembershipChanged.class, m -> handle(() -> reports.onMember(m.event())))
        .onMessage(PollHost.class, m -> handle(() -> reports.onPollHost(m)))
        .onMessage(HostAnnounced.class, m -> handle(() -> reports.onHost(m.announcement())))
        .onMessage(SubscriptionExpired.class, m -> handle(() -> requests.onSubscriptionExpired(m)))
        .onMessage(CreatorProbed.class, m -> handle(() -> requests.onCreatorProbed(m)))
        .onMessage(UpdateReturned.class, m -> handle(() -> subscriptions.onReturned(m)))
        .onMessage(TakeoverTimeout.class, m -> handle(this::onTakeoverTimeout))
        .onMessage(Stored.class, this::onStored)
        .onMessage(WriteOverdue.class, m -> handle(commits::overdue))
        .build();
  }

  private Behavior<ControlPlaneCommand> onReceived(Received received) {
    try {
      if (!(received.message() instanceof SystemMessage.Request request)) {
        return commit(dispatch(received.message()));
      }
      if (isTakingOver) {
        return stash(waiting, received);
      }
      if (commits.isOverdue() && requests.readsOnlyCommitted(request)) {
        commits.bypass(dispatch(request), setup.now());
        return Behaviors.same();
      }
      return commits.isOverdue() && requests.reject(request)
          ? Behaviors.same()
          : commitRequest(dispatch(request));
    } catch (RuntimeException e) {
      supervisor.tell(new EpochSupervisor.Poisoned(received.message(), e));
      throw e;
    }
  }

  /**
   * Calls the handler of a message. Returns the action that sends the reply, which runs once the
   * state that the reply shows is stored.
   */
  private Runnable dispatch(SystemMessage message) {
    return switch (message) {
      case SystemMessage.Join join -> reports.onJoin(join);
      case SystemMessage.UpsertWorld upsert -> requests.onUpsertWorld(upsert);
      case SystemMessage.Snapshot snapshot -> requests.onSnapshot(snapshot);
      case SystemMessage.Stop stop -> requests.onStop(stop);
      case SystemMessage.ReportSupervision report -> reports.onReportSupervision(report);
      case SystemMessage.QuerySupervision query -> requests.onQuerySupervision(query);
      case SystemMessage.ReportUnreachable report -> reports.onReportUnreachable(report);
      // hyperactor's system_actor.rs has none of the following.
      case SystemMessage.Request request -> requests.onExtension(request);
      case SystemMessage.JoinLocal join -> reports.onJoinLocal(join);
      case SystemMessage.ReportCheckpoint report -> reports.onReportCheckpoint(report);
      case HostReport report -> reports.onReport(report);
    };
  }

  private Behavior<ControlPlaneCommand> onProcStopped(ProcStopped stopped) {
    worlds.procStopped(stopped.result());
    return commit(NO_REPLY);
  }

  /**
   * Evicts a world that has stayed unhealthy, takes the next step of a stop, or retries a command.
   */
  private Behavior<ControlPlaneCommand> onDeadlineExpired(DeadlineExpired expired) {
    commits.expired(expired.start(), setup.now());
    return commit(NO_REPLY);
  }

  private void onTakeoverTimeout() {
    if (isTakingOver) {
      context.getLog().info("system: not all hosts and procs have reported yet after the takeover");
      worlds.takeoverTimedOut(setup.now());
    }
  }

  /** Handles an input that has no reply. */
  private Behavior<ControlPlaneCommand> handle(Runnable input) {
    input.run();
    return commit(NO_REPLY);
  }

  private Behavior<ControlPlaneCommand> commit(Runnable reply) {
    commits.submit(reply, setup.now());
    return next();
  }

  private Behavior<ControlPlaneCommand> commitRequest(Runnable reply) {
    commits.submitRequest(reply, setup.now());
    return next();
  }

  private void store(List<WorldRecord> records) {
    timers.startSingleTimer(new WriteOverdue(), setup.settings().limits().slowWrite());
    context.pipeToSelf(
        setup.store().save(previous.epoch(), records),
        (done, error) -> new Stored(Optional.ofNullable(error)));
  }

  /**
   * Handles the result of a write. After a successful one, runs the effects and replies that waited
   * for it. After a failure, ignores all further messages, because another control plane has
   * probably taken over. The usual reason is that the cluster has removed this node, and the node
   * has not noticed yet.
   */
  private Behavior<ControlPlaneCommand> onStored(Stored stored) {
    if (stored.error().isPresent()) {
      String error = stored.error().get().toString();
      context
          .getLog()
          .error("system: {}; this control plane and its node are shutting down", error);
      setup.onFailure().accept(stored.error().get());
      return Behaviors.ignore();
    }
    timers.cancel(new WriteOverdue());
    commits.saved();
    return next();
  }

  /**
   * Returns the behaviour after an input. Releases the stashed requests once the takeover is over.
   */
  private Behavior<ControlPlaneCommand> next() {
    if (isTakingOver && worlds.hasTakenOver()) {
      isTakingOver = false;
      context.getLog().info("system: the control plane is ready");
      waiting.forEach(context.getSelf()::tell);
      waiting.clear();
    }
    return effects.hasTerminated()
        ? Behaviors.stopped(setup.onTerminated()::run)
        : Behaviors.same();
  }
}
