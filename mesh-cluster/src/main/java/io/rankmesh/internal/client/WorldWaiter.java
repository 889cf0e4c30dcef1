package io.rankmesh.internal.client;

import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.MeshException;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.client.Verdict.Failed;
import io.rankmesh.internal.client.Verdict.Failing;
import io.rankmesh.internal.client.Verdict.Outdated;
import io.rankmesh.internal.client.Verdict.Pending;
import io.rankmesh.internal.client.Verdict.Reached;
import io.rankmesh.internal.client.WaitLimits.Timeout;
import io.rankmesh.internal.client.WorldSubscription.Update;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldId.WorldRef;
import io.rankmesh.topology.WorldId.WorldUid;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Waits until a {@link Goal} is reached or has failed. The actor reads the state from the control
 * plane after each relevant change of the world, and periodically in case a change gets lost. It
 * stops when the result is complete, so cancelling the result ends the wait.
 *
 * <ul>
 *   <li>One read is in progress at a time. {@link RetriedRequest} retransmits it, and fails it if
 *       the control plane stays silent. The goal decides whether the wait outlasts that.
 *   <li>A state that was requested before a relevant change is dropped, and read again.
 *   <li>A deadline fails nothing by itself: the next state decides. So a goal that was reached in
 *       time never times out, and the error can list what is missing.
 * </ul>
 *
 * @param <S> the state
 * @param <T> the result
 */
final class WorldWaiter<S, T> {
  /** Without events, the delay between reads is this part of the time so far. */
  private static final int READS_PER_ELAPSED_TIME = 10;

  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final ClientSettings settings;
  private final Wait<S, T> wait;
  private final Goal<S, T> goal;
  private final long startedAtNanos = AwakeClock.nanos();
  private Supplier<Duration> readDelay = this::growingDelay;
  private Optional<WorldSubscription<Command>> subscription = Optional.empty();
  private Optional<WorldRef> worldToOwn = Optional.empty();
  private Optional<List<String>> remaining = Optional.empty();
  private Optional<Timeout> expired = Optional.empty();
  private Optional<String> failing = Optional.empty();
  private boolean isReading;
  private boolean isReadOutdated;

  /**
   * One wait.
   *
   * @param read requests the state
   * @param result fails with {@link MeshException} if the goal is not reached
   */
  record Wait<S, T>(
      ControlPlaneClient client,
      Goal<S, T> goal,
      Supplier<CompletableFuture<S>> read,
      CompletableFuture<T> result) {
    Wait(ControlPlaneClient client, Goal<S, T> goal, Supplier<CompletableFuture<S>> read) {
      this(client, goal, read, client.pending());
    }
  }

  private sealed interface Command extends DeadLetterSuppression {}

  private record Requested(Throwable failure) implements Command {}

  private record Received(WorldSubscription.Message message) implements Command {}

  private record Changed(List<WorldEvent.Change> changes) implements Command {}

  private record MeshShutDown() implements Command {}

  private record ReadDue() implements Command {}

  private record StateRead(Object state, Throwable failure) implements Command {}

  private record Expired(Timeout timeout) implements Command {}

  private record ReportsOverdue() implements Command {}

  private record ResultCompleted() implements Command {}

  private WorldWaiter(ActorContext<Command> context, Timers<Command> timers, Wait<S, T> wait) {
    this.context = context;
    this.timers = timers;
    this.settings = wait.client().settings();
    this.wait = wait;
    this.goal = wait.goal();
  }

  /** Waits for a state that no event announces. */
  static <S, T> CompletableFuture<T> poll(Wait<S, T> wait) {
    return start(wait, WorldWaiter::readAndWait);
  }

  /** Waits with a subscription to the events of a world. */
  static <S, T> CompletableFuture<T> follow(SnapshotFilter world, Wait<S, T> wait) {
    return start(
        wait,
        waiter -> {
          waiter.subscribe(world);
          return waiter.readAndWait();
        });
  }

  /** Waits with the news of a world's watch, which updates the placement before it sends them. */
  static <S, T> CompletableFuture<T> follow(WorldClient world, Wait<S, T> wait) {
    return start(
        wait,
        waiter -> {
          waiter.listen(world);
          return waiter.readAndWait();
        });
  }

  /**
   * Returns a behavior that subscribes to a world, requests it, and then waits. If the world stops
   * with its creator, the actor then becomes its {@link WorldOwner}.
   *
   * @param request requests the world for an owner. It fails if the world is refused.
   */
  static <S, T> Behavior<?> ofNewWorld(
      WorldSpec spec,
      WorldUid uid,
      Function<Optional<ActorRef<WorldEvent>>, CompletableFuture<?>> request,
      Wait<S, T> wait) {
    return create(wait, waiter -> waiter.requesting(spec, uid, request));
  }

  private static <S, T> CompletableFuture<T> start(
      Wait<S, T> wait, Function<WorldWaiter<S, T>, Behavior<Command>> begin) {
    wait.client().start(create(wait, begin), "wait");
    return wait.result();
  }

  private static <S, T> Behavior<Command> create(
      Wait<S, T> wait, Function<WorldWaiter<S, T>, Behavior<Command>> begin) {
    return Behaviors.setup(
        context ->
            Timers.withTimers(
                timers -> {
                  WorldWaiter<S, T> waiter = new WorldWaiter<>(context, timers, wait);
                  wait.result()
                      .whenComplete(
                          (any, failure) -> context.getSelf().tell(new ResultCompleted()));
                  waiter.startDeadlines();
                  return begin.apply(waiter);
                }));
  }

  // Changes

  private ActorRef<WorldEvent> subscribe(SnapshotFilter filter) {
    subscription =
        Optional.of(new WorldSubscription<>(context, timers, wait.client(), filter, Received::new));
    ActorRef<Command> self = context.getSelf();
    subscription.get().whenEnded().thenRun(() -> self.tell(new MeshShutDown()));
    readDelay = settings::subscriptionRenewal;
    return subscription.get().subscriber();
  }

  private void listen(WorldClient world) {
    ActorRef<WorldWatch.Command> watch = world.watch().watch();
    context.watchWith(watch, new Changed(List.of(new WorldEvent.Stopped(world.id()))));
    watch.tell(
        new WorldWatch.Listen(
            context.messageAdapter(WorldWatch.News.class, news -> new Changed(news.changes()))));
    readDelay = settings::retryInterval;
  }

  private List<WorldEvent.Change> changes(Received received) {
    Optional<Update> update = subscription.flatMap(its -> its.on(received.message()));
    if (update.filter(Update::endsAWorld).isPresent()) {
      worldToOwn = Optional.empty();
    }
    return update.map(Update::changes).orElse(List.of());
  }

  // The request for a new world

  private Behavior<Command> requesting(
      WorldSpec spec,
      WorldUid uid,
      Function<Optional<ActorRef<WorldEvent>>, CompletableFuture<?>> request) {
    WorldRef world = new WorldRef(spec.id(), uid);
    ActorRef<WorldEvent> subscriber = subscribe(SnapshotFilter.world(world));
    worldToOwn = Optional.of(world).filter(any -> spec.stopsOnCreatorExit());
    Instant sentAt = WallClock.now();
    request
        .apply(worldToOwn.map(any -> subscriber))
        .whenComplete((any, failure) -> context.getSelf().tell(new Requested(failure)));
    List<WorldEvent.Change> early = new ArrayList<>();
    return Behaviors.receive(Command.class)
        .onMessage(Received.class, received -> onEarlyChanges(changes(received), early))
        .onMessage(Requested.class, requested -> onRequested(requested, spec, uid, early))
        .onMessage(Expired.class, over -> onFailure(spec.id(), sentAt, over.timeout()))
        .onMessage(ResultCompleted.class, completed -> Behaviors.stopped())
        .build();
  }

  private static Behavior<Command> onEarlyChanges(
      List<WorldEvent.Change> changes, List<WorldEvent.Change> early) {
    early.addAll(changes);
    return Behaviors.same();
  }

  /** The reply may overtake the event, so it tells the goal of the creation. */
  private Behavior<Command> onRequested(
      Requested requested, WorldSpec spec, WorldUid uid, List<WorldEvent.Change> early) {
    if (requested.failure() != null) {
      return fail(Throwables.message(requested.failure()));
    }
    early.add(0, new WorldEvent.Created(spec.id(), uid, spec.shape()));
    scheduleRead();
    return onChanges(early).orElseGet(this::waiting);
  }

  private Behavior<Command> onFailure(WorldId world, Instant sentAt, Timeout timeout) {
    String what = "reply to the request to create it";
    return fail(
        "world " + world + ": " + ControlPlaneClient.silence(what, sentAt, timeout.after()));
  }

  // The wait. A step returns the next behavior if it has ended the wait.

  private Behavior<Command> readAndWait() {
    read();
    return waiting();
  }

  private Behavior<Command> waiting() {
    return Behaviors.receive(Command.class)
        .onMessage(
            Received.class, received -> onChanges(changes(received)).orElse(Behaviors.same()))
        .onMessage(Changed.class, changed -> onChanges(changed.changes()).orElse(Behaviors.same()))
        .onMessage(MeshShutDown.class, over -> fail("system: the mesh was shut down"))
        .onMessage(ReadDue.class, due -> read())
        .onMessage(StateRead.class, state -> onRead(state).orElse(Behaviors.same()))
        .onMessage(Expired.class, this::onExpired)
        .onMessage(ReportsOverdue.class, overdue -> fail(failing.orElseThrow()))
        .onMessage(ResultCompleted.class, completed -> Behaviors.stopped())
        .build();
  }

  private Optional<Behavior<Command>> onChanges(List<WorldEvent.Change> changes) {
    if (!changes.isEmpty()) {
      restartIdleDeadline();
    }
    boolean isOutdated = false;
    for (WorldEvent.Change change : changes) {
      Verdict<T> verdict = goal.onChange(change, WallClock.now());
      Optional<Behavior<Command>> end = apply(verdict);
      if (end.isPresent()) {
        return end;
      }
      isOutdated |= verdict instanceof Outdated;
    }
    if (isOutdated) {
      isReadOutdated = isReading;
      read();
    }
    return Optional.empty();
  }

  private Behavior<Command> read() {
    if (!isReading) {
      isReading = true;
      wait.read()
          .get()
          .whenComplete((state, failure) -> context.getSelf().tell(new StateRead(state, failure)));
    }
    return Behaviors.same();
  }

  private Optional<Behavior<Command>> onRead(StateRead reply) {
    isReading = false;
    if (isReadOutdated) {
      isReadOutdated = false;
      read();
      return Optional.empty();
    }
    scheduleRead();
    if (reply.failure() != null) {
      String cause = Throwables.message(reply.failure());
      return apply(goal.onReadFailure(cause, expired, WallClock.now()))
          .or(() -> expired.map(any -> fail(cause)));
    }
    @SuppressWarnings("unchecked") // it is the result of wait.read()
    S state = (S) reply.state();
    return apply(goal.onState(state, WallClock.now()))
        .or(() -> expired.map(timeout -> fail(goal.timedOut(timeout, state))));
  }

  private Optional<Behavior<Command>> apply(Verdict<T> verdict) {
    if (verdict instanceof Reached<T> reached) {
      return Optional.of(succeed(reached.result()));
    } else if (verdict instanceof Failed<T> failed) {
      return Optional.of(fail(failed.error()));
    } else if (verdict instanceof Failing<T> doomed) {
      if (failing.isEmpty()) {
        timers.startSingleTimer(new ReportsOverdue(), settings.lateReportTimeout());
      }
      failing = Optional.of(doomed.error());
    } else if (verdict instanceof Pending<T> pending) {
      if (remaining.filter(before -> !before.equals(pending.remaining())).isPresent()) {
        restartIdleDeadline();
      }
      remaining = Optional.of(pending.remaining());
    }
    return Optional.empty();
  }

  // Timers

  private void scheduleRead() {
    timers.startSingleTimer(new ReadDue(), readDelay.get());
  }

  private Duration growingDelay() {
    Duration delay = AwakeClock.since(startedAtNanos).dividedBy(READS_PER_ELAPSED_TIME);
    return Collections.min(List.of(delay, settings.retryInterval()));
  }

  private void startDeadlines() {
    goal.limits().total().ifPresent(total -> expireAfter(new Timeout(total, false)));
    restartIdleDeadline();
  }

  private void restartIdleDeadline() {
    expired = expired.filter(timeout -> !timeout.isIdle());
    goal.limits().idle().ifPresent(idle -> expireAfter(new Timeout(idle, true)));
  }

  private void expireAfter(Timeout timeout) {
    timers.startSingleTimer(new Expired(timeout), timeout.after());
  }

  /** Progress revokes only the idle deadline, so that never replaces the total one. */
  private Behavior<Command> onExpired(Expired over) {
    if (expired.isEmpty() || !over.timeout().isIdle()) {
      expired = Optional.of(over.timeout());
    }
    return read();
  }

  // The end

  /** Owns the world before it notifies the creator, which may shut down immediately. */
  private Behavior<Command> succeed(T result) {
    Behavior<Command> next = worldToOwn.map(this::owning).orElse(Behaviors.stopped());
    wait.result().complete(result);
    return next;
  }

  private Behavior<Command> owning(WorldRef world) {
    return WorldOwner.own(
        wait.client(),
        world,
        subscription.orElseThrow(),
        command ->
            command instanceof Received received
                ? Optional.of(received.message())
                : Optional.empty());
  }

  private Behavior<Command> fail(String error) {
    wait.result().completeExceptionally(new MeshException(error));
    return Behaviors.stopped();
  }
}
