package io.rankmesh.internal.supervision;

import static io.rankmesh.FailurePolicy.FAIL_MESH;
import static java.util.Objects.requireNonNull;

import akka.actor.DeadLetterSuppression;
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
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.ask.ProcUnavailableException;
import io.rankmesh.internal.cache.WorldDiff;
import io.rankmesh.internal.client.UnfinishedWork;
import io.rankmesh.internal.client.WorldWatch;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.concurrent.SerialExecutor;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.protocol.Timeouts;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Supervises one actor mesh on its owner's node. Sends keepalives to the members, receives their
 * failures and applies the owner's {@link FailurePolicy}. {@link MeshSupervision} decides.
 *
 * <p>Stops when the actor mesh terminates. If the mesh has failed, the actor first logs the {@link
 * MeshFailure} and passes it to the owner. An actor that watches it and does not handle {@code
 * Terminated} then fails with a {@code DeathPactException}, which escalates it.
 */
public final class MeshSupervisor {
  private final ActorContext<Command> context;
  private final ActorRef<Command> self;
  private final Timers<Command> timers;
  private final Logger log;
  private final Settings settings;
  private final WorldWatch.Listener listener;
  private final CompletableFuture<MeshFailure> failure;
  private final CompletableFuture<List<MemberFailure>> terminated;
  private final MeshSupervision mesh;
  private final Map<ProcId, CompletableFuture<MeshMember>> restarts =
      new HashMap<>(); // in progress
  private final Optional<Consumer<MemberFailure>> failureListener;

  /** Calls the listeners in order, and completes the futures that must wait for those calls. */
  private final Executor callbacks;

  private final List<CompletableFuture<List<MemberFailure>>> queries = new ArrayList<>();
  private final MemberCalls calls;

  private long keepaliveAtNanos = System.nanoTime();

  /** Messages of the supervisor. */
  public sealed interface Command extends DeadLetterSuppression {}

  record GetFailures(CompletableFuture<List<MemberFailure>> result) implements Command {}

  /**
   * A stop of the mesh has been requested. Members that terminate because of it have not failed.
   */
  record Stops(CompletableFuture<?> stop) implements Command {}

  private record RestartEnded(ProcId proc) implements Command {}

  private record BackoffElapsed(ProcId proc) implements Command {}

  private record OwnerTerminated() implements Command {}

  private record StopIsSlow(MemberFailure first) implements Command {}

  private record Changed(WorldDiff diff) implements Command {}

  private record SendKeepalive() implements Command {}

  private record Stopped(Optional<Throwable> error) implements Command {}

  /**
   * The mesh that a supervisor supervises, and the settings for it.
   *
   * @param mesh world and name of the mesh, {@code train.trainer}, for log and error messages
   * @param restarts how often a member is replaced, if the policy replaces members
   * @param ownerTimeout how long members keep running after each keepalive
   * @param retry delay before another attempt to replace a member, and before a slow stop is logged
   */
  record Settings(
      String mesh,
      Collection<MeshMember> members,
      Ownership ownership,
      Restarts restarts,
      Duration ownerTimeout,
      Duration retry,
      WorldWatch world,
      MemberCalls calls) {
    /** Returns a third of the owner timeout, so that two keepalives can be lost. */
    Duration keepaliveInterval() {
      Duration third = Timeouts.limited(ownerTimeout.dividedBy(3));
      return third.compareTo(Duration.ofMillis(1)) < 0 ? Duration.ofMillis(1) : third;
    }
  }

  private MeshSupervisor(
      ActorContext<Command> context,
      Timers<Command> timers,
      Settings settings,
      MeshSupervision mesh,
      Executor threads,
      CompletableFuture<MeshFailure> failure,
      CompletableFuture<List<MemberFailure>> terminated) {
    context.setLoggerName(MeshSupervisor.class);
    this.context = context;
    this.timers = timers;
    this.log = context.getLog();
    this.settings = settings;
    this.self = context.getSelf();
    this.listener = diff -> self.tell(new Changed(diff));
    this.failure = failure;
    this.terminated = terminated;
    this.calls = settings.calls();
    this.callbacks = new SerialExecutor(threads);
    this.failureListener = settings.ownership().failureListener();
    this.mesh = mesh;
  }

  static SupervisorHandle start(MemberSpawner spawner, Settings settings) {
    CompletableFuture<MeshFailure> failure = new CompletableFuture<>();
    CompletableFuture<List<MemberFailure>> terminated = new CompletableFuture<>();
    UnfinishedWork work = UnfinishedWork.get(spawner.world().controlPlaneClient().system());
    // The actor creates the listeners' queue, so that they get the ActorSystem's class loader.
    Behavior<Command> behavior = create(settings, work::newHandlerQueue, failure, terminated);
    ActorRef<Command> ref = spawner.world().controlPlaneClient().start(behavior, "supervisor");
    return new SupervisorHandle(spawner, ref, failure, terminated);
  }

  /** Creates the behavior. It completes the futures as {@link SupervisorHandle} describes. */
  static Behavior<Command> create(
      Settings settings,
      Supplier<Executor> threads,
      CompletableFuture<MeshFailure> failure,
      CompletableFuture<List<MemberFailure>> terminated) {
    FailurePolicy policy = settings.ownership().policy();
    MeshSupervision mesh =
        new MeshSupervision(
            settings.mesh(),
            settings.world().state(),
            policy,
            settings.members(),
            settings.restarts(),
            System::nanoTime);
    if (policy == FailurePolicy.REPLACE_RANK) {
      // Register the members before the owner can send its first message, so that messages
      // wait for a member that is restarting.
      settings
          .members()
          .forEach(member -> settings.world().directory().register(member.actor(), mesh));
    }
    return Behaviors.setup(context ->
        Timers.withTimers(timers ->
            new MeshSupervisor(context, timers, settings, mesh, threads.get(), failure, terminated)
                .start()));
  }

  private Behavior<Command> start() {
    RankSet all =
        RankSet.of(settings.members().stream().mapToInt(member -> member.proc().rank().value()));
    settings.world().add(listener, all);
    settings
        .ownership()
        .owner()
        .ifPresent(owner -> context.watchWith(owner, new OwnerTerminated()));
    timers.startTimerWithFixedDelay(
        SendKeepalive.class, new SendKeepalive(), Duration.ZERO, settings.keepaliveInterval());
    return Behaviors.receive(Command.class)
        .onMessage(SendKeepalive.class, due -> onSendKeepalive())
        .onMessage(Changed.class, changed -> onChanged(changed.diff()))
        .onMessage(RestartEnded.class, ended -> onRestartEnded(ended.proc()))
        .onMessage(
            BackoffElapsed.class,
            elapsed -> advance(mesh.update(elapsed.proc(), SupervisedRank::backoffElapsed)))
        .onMessage(OwnerTerminated.class, signal -> onOwnerTerminated())
        .onMessage(StopIsSlow.class, slow -> onStopIsSlow(slow.first()))
        .onMessage(GetFailures.class, this::onGetFailures)
        .onMessage(Stops.class, this::onStops)
        .onMessage(Stopped.class, this::onStopped)
        .onSignal(PostStop.class, stopped -> onPostStop())
        .build();
  }

  private Behavior<Command> onSendKeepalive() {
    Duration gap = Duration.ofNanos(System.nanoTime() - keepaliveAtNanos);
    keepaliveAtNanos += gap.toNanos();
    if (gap.compareTo(settings.ownerTimeout()) > 0) {
      log.warn(
          "{}: no keepalive was sent for {} ms, which is longer than the owner timeout; members may have stopped",
          settings.mesh(),
          gap.toMillis());
    }
    calls.keepAlive(settings.ownerTimeout());
    return Behaviors.same();
  }

  /** Reports new failures, and takes the next step. */
  private Behavior<Command> advance(List<MemberFailure> failures) {
    report(failures);
    MeshSupervision.Next next = mesh.afterFailures();
    if (next == MeshSupervision.Next.STOP_REST) {
      MemberFailure first = mesh.failures().get(0);
      timers.startSingleTimer(new StopIsSlow(first), settings.retry());
      await(calls.stop());
    } else if (next == MeshSupervision.Next.CONTINUE
        && failureListener.isEmpty()
        && settings.ownership().policy() != FAIL_MESH) {
      failures.forEach(failure -> log.error("{}", failure));
    }
    mesh.takeDue().forEach(this::restart);
    if (!queries.isEmpty() && !mesh.isReplacingOnRequest()) {
      List<MemberFailure> current = List.copyOf(mesh.failures());
      queries.forEach(query -> callbacks.execute(() -> query.complete(current)));
      queries.clear();
    }
    return then(next);
  }

  private void restart(ProcId proc, long incarnation) {
    CompletableFuture<MeshMember> start = calls.restart(proc, incarnation);
    restarts.put(proc, start);
    Futures.always(start, () -> self.tell(new RestartEnded(proc)));
  }

  /** Records the outcome of a restart, unless the actor mesh is already stopping. */
  private Behavior<Command> onRestartEnded(ProcId proc) {
    CompletableFuture<MeshMember> start = requireNonNull(restarts.remove(proc));
    if (!mesh.isKeptAlive()) {
      return advance(List.of());
    }
    Throwable error = start.handle((successor, thrown) -> thrown).join();
    return error == null
        ? onRestarted(start.join())
        : onRestartFailed(proc, Throwables.unwrap(error));
  }

  private Behavior<Command> onRestartFailed(ProcId proc, Throwable error) {
    timers.startSingleTimer(proc, new BackoffElapsed(proc), settings.retry());
    Throwable cause = Throwables.readable(error);
    String why = cause instanceof MeshException ? Throwables.message(cause) : cause.toString();
    boolean isStopping =
        cause.getCause() instanceof ProcUnavailableException lost && lost.isStopping();
    return advance(mesh.restartFailed(proc, isStopping ? Optional.empty() : Optional.of(why)));
  }

  private Behavior<Command> onRestarted(MeshMember successor) {
    MemberReplacement replacement = mesh.replacement(successor.proc());
    log.info("{}", replacement);
    call(settings.ownership().replacementListener(), replacement);
    return advance(mesh.restarted(successor));
  }

  private Behavior<Command> onStopIsSlow(MemberFailure first) {
    if (!isExpected()) {
      log.warn("{}: still stopping its members after {}", settings.mesh(), first);
    }
    return Behaviors.same();
  }

  /**
   * Returns whether the failures need no warning in the log. That is so if the owner has a failure
   * listener, and either the policy is {@code FAIL_RANK} or all failures were planned stops.
   */
  private boolean isExpected() {
    boolean arePlanned =
        mesh.failures().stream()
            .allMatch(one -> one.proc().filter(ProcHealth::isStoppedOnRequest).isPresent());
    return failureListener.isPresent()
        && (arePlanned || settings.ownership().policy() == FailurePolicy.FAIL_RANK);
  }

  private void report(List<MemberFailure> failures) {
    failures.forEach(failure -> call(failureListener, failure));
  }

  private <T> void call(Optional<Consumer<T>> listener, T event) {
    listener.ifPresent(consumer -> callbacks.execute(() -> callNow(consumer, event)));
  }

  /** Calls a listener, and only logs its exception. */
  private <T> void callNow(Consumer<T> listener, T event) {
    try {
      listener.accept(event);
    } catch (Throwable e) {
      log.error(
          "{}: a listener threw an exception for {}",
          settings.mesh(),
          event,
          Throwables.readable(e));
    }
  }

  private Behavior<Command> onGetFailures(GetFailures get) {
    queries.add(get.result());
    return advance(List.of());
  }

  private Behavior<Command> onOwnerTerminated() {
    if (mesh.isKeptAlive()) {
      log.info("{}: the owner has terminated; stopping the actor mesh", settings.mesh());
      calls.stopGracefully(stop -> self.tell(new Stops(stop)));
    }
    return Behaviors.same();
  }

  private Behavior<Command> onStops(Stops stops) {
    if (mesh.stopping()) {
      await(stops.stop());
    }
    return Behaviors.same();
  }

  /**
   * Sends the messages that wait for members back to their senders, and waits until the actor mesh
   * has stopped, including members whose restart finishes after the stop. That can take long,
   * because the stop waits behind earlier messages to the members.
   */
  private void await(CompletableFuture<?> stop) {
    timers.cancel(SendKeepalive.class);
    returnWaitingMessages();
    CompletableFuture<?> stopped = stop;
    if (!restarts.isEmpty()) {
      stopped =
          Futures.attempt(
                  CompletableFuture.allOf(restarts.values().toArray(CompletableFuture<?>[]::new)))
              .thenCompose(started -> Futures.attempt(stop))
              .thenCompose(first -> calls.stop());
    }
    stopped.whenComplete(
        (any, error) -> self.tell(new Stopped(Optional.ofNullable(error).map(Throwables::unwrap))));
  }

  private void returnWaitingMessages() {
    String why =
        mesh.afterStop() == MeshSupervision.Next.FAIL
            ? "its actor mesh has ended after " + mesh.failure().first()
            : "its actor mesh was stopped";
    settings
        .members()
        .forEach(member -> settings.world().directory().unregister(member.actor(), mesh, why));
  }

  private Behavior<Command> onStopped(Stopped stopped) {
    stopped
        .error()
        .ifPresent(error ->
            log.warn(
                "{}: the stop failed; remaining members stop after the owner timeout: {}",
                settings.mesh(),
                error.toString()));
    return then(mesh.afterStop());
  }

  private Behavior<Command> onPostStop() {
    settings.world().remove(listener);
    returnWaitingMessages();
    List<MemberFailure> last = mesh.failures();
    callbacks.execute(() -> terminated.complete(last));
    return Behaviors.same();
  }

  private Behavior<Command> onChanged(WorldDiff diff) {
    List<MemberFailure> failures = mesh.observe(diff.after(), diff.ranks().stream());
    if (diff.after().end().isEmpty()) {
      return advance(failures);
    }
    report(failures);
    report(mesh.worldTerminated(diff.after().end().get()));
    return then(mesh.afterStop());
  }

  private Behavior<Command> then(MeshSupervision.Next next) {
    return switch (next) {
      case CONTINUE, STOP_REST -> Behaviors.same();
      case STOPPED -> Behaviors.stopped();
      case FAIL -> {
        MeshFailure failed = mesh.failure();
        if (isExpected()) {
          log.info("{}", failed.getMessage());
        } else {
          log.error("{}", failed.getMessage());
        }
        callbacks.execute(() -> failure.complete(failed));
        settings.ownership().owner().ifPresent(owner -> owner.tell(failed));
        yield Behaviors.stopped();
      }
    };
  }
}
