package io.rankmesh.internal.supervision;

import static io.rankmesh.FailurePolicy.FAIL_MESH;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.FailurePolicy;
import io.rankmesh.MemberFailure;
import io.rankmesh.MemberReplacement;
import io.rankmesh.MeshException;
import io.rankmesh.MeshFailure;
import io.rankmesh.Ownership;
import io.rankmesh.Restarts;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.client.WorldWatch;
import io.rankmesh.internal.proc.core.ActorLedger;
import io.rankmesh.internal.supervision.MeshSupervision.MeshMember;
import io.rankmesh.protocol.Timeouts;
import io.rankmesh.protocol.time.Timers;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Supervises one actor mesh on its owner's node. Renews the leases of the members, receives their
 * failures and applies the owner's {@link FailurePolicy}.
 *
 * <p>Stops when the actor mesh terminates. If the mesh has failed, the actor first logs the {@link
 * MeshFailure} and passes it to the owner. An actor that watches it and does not handle {@code
 * Terminated} then fails with a {@code DeathPactException}, which escalates the failure.
 */
public final class MeshSupervisor {
  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final Logger log;
  private final WorldWatch.Handle world;
  private final ActorRef<WorldWatch.News> changes;
  private final CompletableFuture<MeshFailure> failure;
  private final CompletableFuture<Done> terminated;
  private final MeshSupervision mesh;
  private final List<Consumer<MemberFailure>> failureListeners = new ArrayList<>();
  private final List<Consumer<MemberReplacement>> restartListeners = new ArrayList<>();
  private final Successors successors = new Successors();
  private final Map<ProcId, CompletableFuture<MeshMember>> restarts = new HashMap<>();
  private final List<CompletableFuture<List<MemberFailure>>> queries = new ArrayList<>();
  private Settings settings;
  private boolean mayRestart; // once the owner has had time to add its initializer
  private boolean hasStopped;

  /** Messages of the supervisor. */
  public sealed interface Command {}

  /**
   * The supervisor of an actor mesh that this node owns.
   *
   * @param ref stops when the actor mesh terminates, for any reason
   * @param failure completes when the actor mesh fails, and never if it stops gracefully; fails if
   *     the ActorSystem terminates first
   * @param terminated completes when the supervisor has stopped
   */
  public record Handle(
      ActorRef<Command> ref,
      CompletableFuture<MeshFailure> failure,
      CompletableFuture<Done> terminated) {
    /**
     * Calls the listener once per member failure, starting with past failures. The listener must
     * not block.
     */
    public void onFailure(Consumer<MemberFailure> listener) {
      ref.tell(new ListenToFailures(listener));
    }

    /** Calls the listener for each successor from now on, as an initializer that can't fail. */
    public void onReplaced(Consumer<MemberReplacement> listener) {
      ref.tell(new ListenToReplacements(listener));
    }

    /** Runs the initializer for each successor from now on. */
    public void initializeWith(Successors.Initializer initializer) {
      ref.tell(new AddInitializer(initializer));
    }

    /** Calls a listener that initializes nothing for each successor. It must not block. */
    public void onRestarted(Consumer<MemberReplacement> listener) {
      ref.tell(new ListenToRestarts(listener));
    }

    /**
     * Returns the failures of the members that are down, once the supervisor has handled all that
     * its watch knows. The list is empty if the supervisor has terminated.
     */
    public CompletableFuture<List<MemberFailure>> failures(WorldWatch.Handle world) {
      CompletableFuture<List<MemberFailure>> result = new CompletableFuture<>();
      CompletableFuture<Done> flushed = new CompletableFuture<>();
      flushed.thenRun(() -> ref.tell(new GetFailures(result)));
      world.watch().tell(new WorldWatch.Flush(flushed));
      return CompletableFuture.anyOf(result, terminated).thenApply(any -> result.getNow(List.of()));
    }

    /**
     * Notifies the supervisor that {@code stop} stops the whole mesh gracefully. The supervisor
     * then no longer renews the leases.
     */
    public <T> CompletableFuture<T> stopsBy(CompletableFuture<T> stop) {
      ref.tell(new Stops(() -> stop));
      return stop;
    }

    /**
     * Extends the mesh to more procs of its world.
     *
     * @param settings those of the whole mesh, without members
     * @param procs all procs of the mesh
     * @param start starts the members on the given procs, or none of them
     * @param result completes when the new members are supervised; fails if they do not start or
     *     the mesh has terminated
     */
    CompletableFuture<Done> resize(
        Settings settings,
        List<ProcId> procs,
        Function<List<ProcId>, CompletableFuture<List<MeshMember>>> start,
        CompletableFuture<Done> result) {
      terminated.thenRun(() -> result.completeExceptionally(meshHasTerminated(settings)));
      ref.tell(new Resize(settings, procs, start, result));
      return result;
    }
  }

  record ListenToFailures(Consumer<MemberFailure> listener) implements Command {}

  record ListenToReplacements(Consumer<MemberReplacement> listener) implements Command {}

  private record AddInitializer(Successors.Initializer initializer) implements Command {}

  private record ListenToRestarts(Consumer<MemberReplacement> listener) implements Command {}

  private record MayRestart() implements Command {}

  private record Initialized(MeshMember member, Throwable failure) implements Command {}

  private record Opened(MeshMember member, Throwable failure) implements Command {}

  /**
   * A stop of the mesh has been requested. Members that terminate because of the stop have not
   * failed.
   */
  record Stops(Supplier<CompletableFuture<?>> stop) implements Command {}

  private record Resize(
      Settings settings,
      List<ProcId> procs,
      Function<List<ProcId>, CompletableFuture<List<MeshMember>>> start,
      CompletableFuture<Done> result)
      implements Command {}

  private record Extended(Resize resize, List<MeshMember> members, Throwable failure)
      implements Command {}

  private record GetFailures(CompletableFuture<List<MemberFailure>> result) implements Command {}

  private record Renew() implements Command {}

  private record Changed(WorldWatch.News news) implements Command {}

  private record Restarted(ProcId proc, MeshMember member, Throwable failure) implements Command {}

  private record BackoffElapsed(ProcId proc) implements Command {}

  private record StopIsSlow() implements Command {}

  private record WatchTerminated() implements Command {}

  private record Stopped(Optional<Throwable> failure) implements Command {}

  private MeshSupervisor(
      ActorContext<Command> context,
      Timers<Command> timers,
      Settings settings,
      CompletableFuture<MeshFailure> failure,
      CompletableFuture<Done> terminated) {
    context.setLoggerName(MeshSupervisor.class);
    this.context = context;
    this.timers = timers;
    this.log = context.getLog();
    this.settings = settings;
    this.world = settings.world();
    this.changes = context.messageAdapter(WorldWatch.News.class, Changed::new);
    this.failure = failure;
    this.terminated = terminated;
    this.mesh =
        new MeshSupervision(
            settings.mesh(),
            settings.ownership().policy(),
            settings.lease(),
            settings.members(),
            settings.restarts(),
            System::nanoTime);
  }

  /** Starts the supervisor of an actor mesh whose members are all running. */
  static Handle start(ControlPlaneClient client, Settings settings) {
    CompletableFuture<MeshFailure> failure = new CompletableFuture<>();
    CompletableFuture<Done> terminated = new CompletableFuture<>();
    return new Handle(
        client.start(create(settings, failure, terminated), "supervisor"), failure, terminated);
  }

  /**
   * Creates the behavior. Completes {@code failure} when the mesh fails, and never if it stops
   * gracefully. Completes {@code terminated} in any case.
   */
  static Behavior<Command> create(
      Settings settings,
      CompletableFuture<MeshFailure> failure,
      CompletableFuture<Done> terminated) {
    return Behaviors.setup(
        context ->
            Timers.withTimers(
                timers ->
                    new MeshSupervisor(context, timers, settings, failure, terminated).start()));
  }

  private Behavior<Command> start() {
    if (world.termination().isDone()) {
      context.getSelf().tell(new WatchTerminated());
    }
    context.watchWith(world.watch(), new WatchTerminated());
    listen();
    settings
        .ownership()
        .owner()
        .ifPresent(owner -> context.watchWith(owner, new Stops(this::stopWithOwner)));
    timers.startTimerWithFixedDelay(Renew.class, new Renew(), Duration.ZERO, settings.renewal());
    timers.startSingleTimer(new MayRestart(), settings.retry().dividedBy(4));
    return Behaviors.receive(Command.class)
        .onMessage(Renew.class, renew -> onRenew())
        .onMessage(Changed.class, changed -> onFailures(mesh.changed(changed.news().changes())))
        .onMessage(Restarted.class, this::onRestarted)
        .onMessage(BackoffElapsed.class, elapsed -> onFailures(mesh.backoffElapsed(elapsed.proc())))
        .onMessage(ListenToFailures.class, listen -> onListen(listen.listener()))
        .onMessage(ListenToReplacements.class, listen -> onListenToReplacements(listen.listener()))
        .onMessage(AddInitializer.class, add -> onAddInitializer(add.initializer()))
        .onMessage(ListenToRestarts.class, listen -> onListenToRestarts(listen.listener()))
        .onMessage(MayRestart.class, timer -> onMayRestart())
        .onMessage(Initialized.class, this::onInitialized)
        .onMessage(Opened.class, this::onOpened)
        .onMessage(GetFailures.class, this::onGetFailures)
        .onMessage(Resize.class, this::onResize)
        .onMessage(Extended.class, this::onExtended)
        .onMessage(Stops.class, this::onStops)
        .onMessage(StopIsSlow.class, slow -> onStopIsSlow())
        .onMessage(Stopped.class, this::onStopped)
        .onMessage(WatchTerminated.class, signal -> onWatchTerminated())
        .onSignal(PostStop.class, stopped -> onPostStop())
        .build();
  }

  /** Subscribes to changes of the world. The first ones are those that have already occurred. */
  private void listen() {
    world.watch().tell(new WorldWatch.Listen(changes, WorldEvent.Change.class));
  }

  private Behavior<Command> onRenew() {
    if (mesh.isKeptAlive()) {
      mesh.renewed(System.nanoTime())
          .ifPresent(
              late ->
                  log.warn(
                      "{}: the leases were not renewed for {} ms, which is longer than a lease;"
                          + " members may have stopped",
                      settings.mesh(),
                      late.toMillis()));
      settings.renew().accept(settings.lease());
    }
    return Behaviors.same();
  }

  private Behavior<Command> onFailures(List<MemberFailure> failures) {
    failures.forEach(failure -> failureListeners.forEach(one -> call(one, failure)));
    MeshSupervision.Next next = mesh.afterFailures();
    if (next == MeshSupervision.Next.STOP_REST) {
      timers.startSingleTimer(new StopIsSlow(), settings.retry());
      await(settings.stop().get());
    } else if (next == MeshSupervision.Next.CONTINUE
        && failureListeners.isEmpty()
        && settings.ownership().policy() != FAIL_MESH) {
      failures.forEach(failure -> log.error("{}", failure));
    }
    if (mayRestart) {
      mesh.takeDue().forEach(this::restart);
    }
    answerQueries();
    return then(next);
  }

  /** An exception from a listener does not affect the mesh. */
  private <T> void call(Consumer<T> listener, T event) {
    try {
      listener.accept(event);
    } catch (RuntimeException e) {
      log.error("{}: a listener threw an exception for {}", settings.mesh(), event, e);
    }
  }

  private void restart(ProcId proc) {
    CompletableFuture<MeshMember> restart = settings.restart().apply(proc);
    restarts.put(proc, restart);
    context.pipeToSelf(restart, (member, failure) -> new Restarted(proc, member, failure));
  }

  /** A member that was started while the actor mesh was stopping is stopped by {@link #await}. */
  private Behavior<Command> onRestarted(Restarted restarted) {
    restarts.remove(restarted.proc());
    if (!mesh.isKeptAlive() || !mesh.hasMember(restarted.proc())) {
      return Behaviors.same();
    }
    if (restarted.failure() != null) {
      return onRestartFailed(restarted.proc(), restarted.failure());
    }
    MemberReplacement replacement = mesh.replacement(restarted.proc());
    log.info("{}", replacement);
    restartListeners.forEach(listener -> call(listener, replacement));
    context.pipeToSelf(
        successors.initialize(replacement, restarted.member(), settings.successors()),
        (done, failure) -> new Initialized(restarted.member(), failure));
    return onFailures(mesh.restarted(restarted.member()));
  }

  private Behavior<Command> onInitialized(Initialized initialized) {
    MeshMember member = initialized.member();
    if (initialized.failure() == null && mesh.isRunning(member)) {
      context.pipeToSelf(
          settings.successors().open().apply(member.actor().owner().rank().value()),
          (ack, failure) -> new Opened(member, failure));
    }
    return onOpened(new Opened(member, initialized.failure()));
  }

  /** A successor that stays closed is replaced like one that did not start. */
  private Behavior<Command> onOpened(Opened opened) {
    return opened.failure() != null && mesh.isRunning(opened.member())
        ? onRestartFailed(opened.member().actor().owner(), opened.failure())
        : Behaviors.same();
  }

  private Behavior<Command> onRestartFailed(ProcId proc, Throwable failure) {
    timers.startSingleTimer(new BackoffElapsed(proc), settings.retry());
    Optional<String> error =
        Optional.of(reason(failure)).filter(why -> !why.contains(ActorLedger.STOPPING));
    return onFailures(mesh.restartFailed(proc, error));
  }

  private static String reason(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof MeshException ? cause.getMessage() : cause.toString();
  }

  private Behavior<Command> onListen(Consumer<MemberFailure> listener) {
    failureListeners.add(listener);
    mesh.failures().forEach(failure -> call(listener, failure));
    return Behaviors.same();
  }

  private Behavior<Command> onListenToReplacements(Consumer<MemberReplacement> listener) {
    return onAddInitializer(
        (replacement, initialization) -> {
          call(listener, replacement);
          return CompletableFuture.completedFuture(Done.getInstance());
        });
  }

  private Behavior<Command> onAddInitializer(Successors.Initializer initializer) {
    successors.add(initializer);
    return onMayRestart();
  }

  private Behavior<Command> onMayRestart() {
    mayRestart = true;
    mesh.takeDue().forEach(this::restart);
    return Behaviors.same();
  }

  private Behavior<Command> onListenToRestarts(Consumer<MemberReplacement> listener) {
    restartListeners.add(listener);
    return Behaviors.same();
  }

  private Behavior<Command> onGetFailures(GetFailures get) {
    queries.add(get.result());
    answerQueries();
    return Behaviors.same();
  }

  private void answerQueries() {
    if (!queries.isEmpty() && !mesh.isReplacingOnRequest()) {
      queries.forEach(query -> query.complete(mesh.failures()));
      queries.clear();
    }
  }

  private Behavior<Command> onResize(Resize resize) {
    if (mesh.isKeptAlive()) {
      context.pipeToSelf(
          resize.start().apply(mesh.without(resize.procs())),
          (members, failure) -> new Extended(resize, members, failure));
    } else {
      resize.result().completeExceptionally(meshHasTerminated(settings));
    }
    return Behaviors.same();
  }

  /** Members that have started while the mesh was being stopped are stopped, too. */
  private Behavior<Command> onExtended(Extended extended) {
    Resize resize = extended.resize();
    if (extended.failure() != null) {
      resize.result().completeExceptionally(extended.failure());
    } else if (mesh.isKeptAlive()) {
      settings = resize.settings();
      mesh.add(extended.members());
      listen();
      resize.result().complete(Done.getInstance());
    } else {
      resize.settings().stop().get();
      resize.result().completeExceptionally(meshHasTerminated(settings));
    }
    return Behaviors.same();
  }

  private static MeshException meshHasTerminated(Settings settings) {
    return new MeshException(settings.mesh() + ": the actor mesh has terminated; spawn it again");
  }

  private CompletableFuture<?> stopWithOwner() {
    log.info("{}: the owner has terminated; stopping the actor mesh", settings.mesh());
    return settings.stop().get();
  }

  private Behavior<Command> onStops(Stops stops) {
    if (mesh.stopping()) {
      await(stops.stop().get());
    }
    return Behaviors.same();
  }

  /** Waits until the mesh has stopped, including members whose restart finishes after the stop. */
  private void await(CompletableFuture<?> stop) {
    timers.cancel(new Renew());
    CompletableFuture<?> all = stop;
    if (!restarts.isEmpty()) {
      all =
          CompletableFuture.allOf(restarts.values().toArray(new CompletableFuture<?>[0]))
              .handle((started, failure) -> stop)
              .thenCompose(first -> first.handle((stopped, failure) -> settings.stop().get()))
              .thenCompose(again -> again.thenApply(stopped -> null));
    }
    context.pipeToSelf(all, (x, failure) -> new Stopped(Optional.ofNullable(failure)));
  }

  /**
   * The failure of the mesh is reported when its members have stopped. That can take long, because
   * the stop waits behind earlier messages to them.
   */
  private Behavior<Command> onStopIsSlow() {
    log.warn("{}: still stopping its members after {}", settings.mesh(), mesh.failures().get(0));
    return Behaviors.same();
  }

  private Behavior<Command> onStopped(Stopped stopped) {
    stopped
        .failure()
        .ifPresent(
            failed ->
                log.warn(
                    "{}: the stop failed; remaining members stop when their leases expire: {}",
                    settings.mesh(),
                    failed.toString()));
    return then(mesh.afterStop());
  }

  /** If the actor mesh has not stopped, the ActorSystem is terminating. */
  private Behavior<Command> onPostStop() {
    terminated.complete(Done.getInstance());
    if (!hasStopped) {
      failure.completeExceptionally(
          new MeshException(settings.mesh() + ": the ActorSystem of its owner was terminated"));
    }
    return Behaviors.same();
  }

  /** If the world has not terminated, the watch itself has failed or this node is shutting down. */
  private Behavior<Command> onWatchTerminated() {
    if (!world.termination().isDone()) {
      return mesh.stopping() ? Behaviors.stopped() : Behaviors.same();
    }
    mesh.worldTerminated(world.termination().join())
        .forEach(failure -> failureListeners.forEach(listener -> call(listener, failure)));
    return then(mesh.afterStop());
  }

  private Behavior<Command> then(MeshSupervision.Next next) {
    return switch (next) {
      case CONTINUE, STOP_REST -> Behaviors.same();
      case STOPPED -> {
        hasStopped = true;
        yield Behaviors.stopped();
      }
      case FAIL -> {
        MeshFailure failed = mesh.failure();
        log.error("{}", failed.getMessage());
        failure.complete(failed);
        settings.ownership().owner().ifPresent(owner -> owner.tell(failed));
        yield Behaviors.stopped();
      }
    };
  }

  /**
   * The mesh that a {@link MeshSupervisor} supervises, and the settings for it.
   *
   * @param mesh world and name of the mesh, {@code train.trainer}, for log and error messages
   * @param restarts how often a member is replaced, if the policy replaces members
   * @param lease how long members keep running after each renewal
   * @param retry delay before the next attempt after a member could not be replaced, and before a
   *     slow stop is logged
   * @param renew renews the leases of all members for the given time; must neither block nor throw
   * @param stop stops all members and completes when all reachable ones have stopped; must neither
   *     block nor throw
   * @param restart restarts the member on the given proc; must neither block nor throw
   */
  record Settings(
      String mesh,
      Collection<MeshMember> members,
      Ownership ownership,
      Restarts restarts,
      Duration lease,
      Duration retry,
      WorldWatch.Handle world,
      Consumer<Duration> renew,
      Supplier<CompletableFuture<?>> stop,
      Function<ProcId, CompletableFuture<MeshMember>> restart,
      Successors.Calls successors) {
    /**
     * Returns the interval between renewals: a third of the lease, so that two renewals can be lost
     * before a member becomes an orphan.
     */
    Duration renewal() {
      Duration third = Timeouts.limited(lease.dividedBy(3));
      return third.compareTo(Duration.ofMillis(1)) < 0 ? Duration.ofMillis(1) : third;
    }
  }
}
