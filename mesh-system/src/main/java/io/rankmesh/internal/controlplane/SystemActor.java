package io.rankmesh.internal.controlplane;

import static io.rankmesh.internal.controlplane.Command.NO_REPLY;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.ReceiveBuilder;
import akka.actor.typed.javadsl.StashBuffer;
import akka.pattern.Patterns;
import io.rankmesh.internal.controlplane.Command.CreatorProbed;
import io.rankmesh.internal.controlplane.Command.DeadlineExpired;
import io.rankmesh.internal.controlplane.Command.EventReturned;
import io.rankmesh.internal.controlplane.Command.Greet;
import io.rankmesh.internal.controlplane.Command.HostAnnounced;
import io.rankmesh.internal.controlplane.Command.Loaded;
import io.rankmesh.internal.controlplane.Command.MembershipChanged;
import io.rankmesh.internal.controlplane.Command.Outcome;
import io.rankmesh.internal.controlplane.Command.Received;
import io.rankmesh.internal.controlplane.Command.RestoreTimeout;
import io.rankmesh.internal.controlplane.Command.Stored;
import io.rankmesh.internal.controlplane.Command.SubscriptionExpired;
import io.rankmesh.internal.controlplane.Command.Unusable;
import io.rankmesh.internal.controlplane.Command.WriteOverdue;
import io.rankmesh.internal.controlplane.core.DurableCommits;
import io.rankmesh.internal.controlplane.core.Worlds;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.protocol.system.WorldRecord;
import io.rankmesh.protocol.time.Timers;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor of the control plane, {@code system[0].root}: runs {@link Worlds} for one epoch.
 *
 * <ol>
 *   <li><b>Loading.</b> It begins the epoch and loads the stored state. All messages wait.
 *   <li><b>Restoring.</b> {@link Requests} wait until hosts and procs have sent their {@link
 *       Reports}.
 *   <li><b>Running.</b> After each input, {@link DurableCommits} stores the changes, then runs the
 *       effects with {@link EffectRunner} and sends the reply.
 * </ol>
 *
 * <p>The epoch ends when the mesh has stopped, when a write fails because a newer one has begun, or
 * with an exception, after which {@link Failover} begins the next one.
 */
public final class SystemActor {
  private static final Logger LOG = LoggerFactory.getLogger(SystemActor.class);

  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final StashBuffer<Command> waiting;
  private final ControlPlaneSetup setup;
  private final ActorRef<Failover.Poisoned> failover;
  private final WorldStore.StoredState previous;
  private final Worlds worlds;
  private final Subscriptions subscriptions;
  private final EffectRunner effects;
  private final DurableCommits commits;
  private final Reports reports;
  private final Requests requests;
  private boolean isRestoring;

  private SystemActor(
      ActorContext<Command> context,
      Timers<Command> timers,
      StashBuffer<Command> waiting,
      ControlPlaneSetup setup,
      ActorRef<Failover.Poisoned> failover,
      WorldStore.StoredState previous) {
    this.context = context;
    this.timers = timers;
    this.waiting = waiting;
    this.setup = setup;
    this.failover = failover;
    this.previous = previous;
    this.worlds = new Worlds(previous.epoch(), setup.settings().limits());
    this.subscriptions = new Subscriptions(context.getSelf(), timers, setup);
    this.effects = new EffectRunner(context, timers, setup, previous.epoch(), subscriptions);
    this.commits = new DurableCommits(worlds, this::store, effects::run);
    this.reports = new Reports(context, timers, setup, previous, worlds, effects, new HashMap<>());
    this.requests = new Requests(setup, previous, worlds, commits, effects, subscriptions);
  }

  /** Creates the behaviour of the control plane. */
  public static Behavior<SystemMessage> create(ControlPlaneSetup setup) {
    return Failover.create(setup);
  }

  static Behavior<Command> epoch(ControlPlaneSetup setup, ActorRef<Failover.Poisoned> failover) {
    return Behaviors.setup(
        context ->
            Timers.withTimers(
                timers ->
                    Behaviors.withStash(
                        setup.settings().waitingRequests(),
                        waiting -> loading(context, timers, waiting, setup, failover))));
  }

  private static Behavior<Command> loading(
      ActorContext<Command> context,
      Timers<Command> timers,
      StashBuffer<Command> waiting,
      ControlPlaneSetup setup,
      ActorRef<Failover.Poisoned> failover) {
    timers.startSingleTimer(new WriteOverdue(), setup.settings().slowWriteThreshold());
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
                    new SystemActor(context, timers, waiting, setup, failover, loaded.state())
                        .start()))
        .onMessage(
            Received.class,
            received -> {
              if (received.message() instanceof SystemMessage.Call call
                  && !timers.isTimerActive(new WriteOverdue())) {
                Requests.defer(call);
              }
              return stash(waiting, received);
            })
        .onMessage(WriteOverdue.class, overdue -> Behaviors.same())
        .build();
  }

  /** A message that finds no room is lost, as in any failover. */
  private static Behavior<Command> stash(StashBuffer<Command> waiting, Received received) {
    if (!waiting.isFull() && waiting.stash(received).isFull()) {
      LOG.warn(
          "system: {} messages wait for the takeover, and further ones are dropped; raise"
              + " mesh.system.advanced.max-waiting-requests",
          waiting.size());
    }
    return Behaviors.same();
  }

  private static Throwable cause(Throwable error) {
    return error instanceof CompletionException && error.getCause() != null
        ? error.getCause()
        : error;
  }

  private Behavior<Command> start() {
    context.getLog().info("system: the control plane has started, epoch {}", previous.epoch());
    timers.cancel(new WriteOverdue());
    worlds.restore(previous.worlds(), setup.now());
    isRestoring = !worlds.isRestored();
    timers.startSingleTimer(new RestoreTimeout(), setup.settings().restoreTime());
    setup
        .membership()
        .subscribe(
            context.messageAdapter(MembershipEvent.class, MembershipChanged::new),
            worlds.hosts().nodes());
    commit(NO_REPLY);
    return running();
  }

  private Behavior<Command> running() {
    return ReceiveBuilder.<Command>create()
        .onMessage(Received.class, this::onReceived)
        .onMessage(Outcome.class, m -> handle(() -> m.input().accept(worlds, setup.now())))
        .onMessage(
            DeadlineExpired.class, m -> handle(() -> commits.expired(m.start(), setup.now())))
        .onMessage(MembershipChanged.class, m -> handle(() -> reports.onMember(m.event())))
        .onMessage(Greet.class, m -> handle(() -> reports.onGreet(m)))
        .onMessage(HostAnnounced.class, m -> handle(() -> reports.onHost(m.announcement())))
        .onMessage(SubscriptionExpired.class, m -> handle(() -> requests.onSubscriptionExpired(m)))
        .onMessage(CreatorProbed.class, m -> handle(() -> requests.onCreatorProbed(m)))
        .onMessage(EventReturned.class, m -> handle(() -> subscriptions.onReturned(m)))
        .onMessage(RestoreTimeout.class, m -> handle(this::onRestoreTimeout))
        .onMessage(Stored.class, this::onStored)
        .onMessage(WriteOverdue.class, m -> handle(commits::overdue))
        .build();
  }

  private Behavior<Command> onReceived(Received received) {
    try {
      if (!(received.message() instanceof SystemMessage.Request request)) {
        return commit(reports.handle(received.message()));
      }
      if (isRestoring) {
        return stash(waiting, received);
      }
      return commits.isOverdue() && requests.handleWhileOverdue(request)
          ? Behaviors.same()
          : commit(requests.handle(request));
    } catch (RuntimeException e) {
      failover.tell(new Failover.Poisoned(received.message(), e));
      throw e;
    }
  }

  private void onRestoreTimeout() {
    if (isRestoring) {
      context.getLog().warn("system: not all hosts and procs have reported after the takeover");
      worlds.restoreTimedOut();
    }
  }

  /** Handles an input that has no reply. */
  private Behavior<Command> handle(Runnable input) {
    input.run();
    return commit(NO_REPLY);
  }

  private Behavior<Command> commit(Runnable reply) {
    commits.submit(reply, setup.now());
    return next();
  }

  private void store(List<WorldRecord> records) {
    timers.startSingleTimer(new WriteOverdue(), setup.settings().slowWriteThreshold());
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
    timers.cancel(new WriteOverdue());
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
}
