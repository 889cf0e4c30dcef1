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
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.client.WorldWatch;
import io.rankmesh.protocol.Timeouts;
import io.rankmesh.protocol.time.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Supervises one actor mesh on its owner's node. Renews the leases of the members, receives their
 * failures and applies the owner's {@link FailurePolicy}. {@link MeshSupervision} decides, and
 * {@link MemberRestarts} replaces members.
 *
 * <p>Stops when the actor mesh terminates. If the mesh has failed, the actor first logs the {@link
 * MeshFailure} and passes it to the owner. An actor that watches it and does not handle {@code
 * Terminated} then fails with a {@code DeathPactException}, which escalates it.
 */
public final class MeshSupervisor {
  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final Logger log;
  private final Settings settings;
  private final WorldWatch.Handle world;
  private final ActorRef<WorldWatch.News> changes;
  private final CompletableFuture<MeshFailure> failure;
  private final CompletableFuture<Done> terminated;
  private final MeshSupervision mesh;
  private final MemberRestarts restarts;
  private final List<Consumer<MemberFailure>> failureListeners = new ArrayList<>();
  private final List<CompletableFuture<List<MemberFailure>>> queries = new ArrayList<>();
  private final MemberCalls calls;
  private final Consumer<Duration> renewal;
  private long renewedAtNanos = System.nanoTime();
  private boolean hasStopped;

  /** Messages of the supervisor. */
  public sealed interface Command {}

  record ListenToFailures(Consumer<MemberFailure> listener) implements Command {}

  record ListenToReplacements(Consumer<MemberReplacement> listener) implements Command {}

  record GetFailures(CompletableFuture<List<MemberFailure>> result) implements Command {}

  /**
   * A stop of the mesh has been requested. Members that terminate because of it have not failed.
   */
  record Stops(Supplier<CompletableFuture<?>> stop) implements Command {}

  /** The continuation of a request or timer. It returns the new failures of members. */
  record Step(Supplier<List<MemberFailure>> action) implements Command {
    static Step of(Runnable action) {
      return new Step(
          () -> {
            action.run();
            return List.of();
          });
    }
  }

  private record Changed(WorldWatch.News news) implements Command {}

  private record Renew() implements Command {}

  private record Stopped() implements Command {}

  private record WatchTerminated() implements Command {}

  /**
   * The mesh that a supervisor supervises, and the settings for it.
   *
   * @param mesh world and name of the mesh, {@code train.trainer}, for log and error messages
   * @param restarts how often a member is replaced, if the policy replaces members
   * @param lease how long members keep running after each renewal
   * @param retry delay before another attempt to replace a member, and before a slow stop is logged
   */
  record Settings(
      String mesh,
      Collection<MeshMember> members,
      Ownership ownership,
      Restarts restarts,
      Duration lease,
      Duration retry,
      WorldWatch.Handle world,
      MemberCalls calls) {
    /** Returns a third of the lease, so that two renewals can be lost. */
    Duration renewal() {
      Duration third = Timeouts.limited(lease.dividedBy(3));
      return third.compareTo(Duration.ofMillis(1)) < 0 ? Duration.ofMillis(1) : third;
    }
  }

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
    this.calls = settings.calls();
    this.renewal = calls.renewal();
    FailurePolicy policy = settings.ownership().policy();
    this.mesh =
        new MeshSupervision(
            settings.mesh(), policy, settings.members(), settings.restarts(), System::nanoTime);
    this.restarts = new MemberRestarts(context, timers, mesh, settings);
  }

  static SupervisorHandle start(ControlPlaneClient client, Settings settings) {
    CompletableFuture<MeshFailure> failure = new CompletableFuture<>();
    CompletableFuture<Done> terminated = new CompletableFuture<>();
    return new SupervisorHandle(
        client.start(create(settings, failure, terminated), "supervisor"), failure, terminated);
  }

  /** Creates the behavior. It completes the futures as {@link SupervisorHandle} describes. */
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
    world.watch().tell(new WorldWatch.Listen(changes));
    settings
        .ownership()
        .owner()
        .ifPresent(owner -> context.watchWith(owner, new Stops(this::stopWithOwner)));
    timers.startTimerWithFixedDelay(Renew.class, new Renew(), Duration.ZERO, settings.renewal());
    return Behaviors.receive(Command.class)
        .onMessage(Renew.class, renew -> onRenew())
        .onMessage(Changed.class, changed -> advance(mesh.changed(changed.news().changes())))
        .onMessage(Step.class, step -> advance(step.action().get()))
        .onMessage(ListenToFailures.class, listen -> onListen(listen.listener()))
        .onMessage(ListenToReplacements.class, listen -> onListenToReplacements(listen.listener()))
        .onMessage(GetFailures.class, this::onGetFailures)
        .onMessage(Stops.class, this::onStops)
        .onMessage(Stopped.class, stopped -> then(mesh.afterStop()))
        .onMessage(WatchTerminated.class, signal -> onWatchTerminated())
        .onSignal(PostStop.class, stopped -> onPostStop())
        .build();
  }

  private Behavior<Command> onRenew() {
    Duration gap = Duration.ofNanos(System.nanoTime() - renewedAtNanos);
    renewedAtNanos += gap.toNanos();
    if (gap.compareTo(settings.lease()) > 0) {
      log.warn(
          "{}: the leases were not renewed for {} ms, which is longer than a lease; members may have stopped",
          settings.mesh(),
          gap.toMillis());
    }
    renewal.accept(settings.lease());
    return Behaviors.same();
  }

  /** Reports new failures, and takes the next step. */
  private Behavior<Command> advance(List<MemberFailure> failures) {
    report(failures);
    MeshSupervision.Next next = mesh.afterFailures();
    if (next == MeshSupervision.Next.STOP_REST) {
      MemberFailure first = mesh.failures().get(0);
      timers.startSingleTimer(
          Step.of(
              () -> log.warn("{}: still stopping its members after {}", settings.mesh(), first)),
          settings.retry());
      await(calls.stop());
    } else if (next == MeshSupervision.Next.CONTINUE
        && failureListeners.isEmpty()
        && settings.ownership().policy() != FAIL_MESH) {
      failures.forEach(failure -> log.error("{}", failure));
    }
    restarts.advance();
    if (!queries.isEmpty() && !mesh.isReplacingOnRequest()) {
      queries.forEach(query -> query.complete(mesh.failures()));
      queries.clear();
    }
    return then(next);
  }

  private void report(List<MemberFailure> failures) {
    failures.forEach(failure -> failureListeners.forEach(listener -> call(listener, failure)));
  }

  /** An exception from a listener does not affect the mesh. */
  private <T> void call(Consumer<T> listener, T event) {
    try {
      listener.accept(event);
    } catch (RuntimeException e) {
      log.error("{}: a listener threw an exception for {}", settings.mesh(), event, e);
    }
  }

  private Behavior<Command> onListen(Consumer<MemberFailure> listener) {
    failureListeners.add(listener);
    mesh.failures().forEach(failure -> call(listener, failure));
    return Behaviors.same();
  }

  private Behavior<Command> onListenToReplacements(Consumer<MemberReplacement> listener) {
    restarts.addListener(replacement -> call(listener, replacement));
    return advance(List.of());
  }

  private Behavior<Command> onGetFailures(GetFailures get) {
    queries.add(get.result());
    return advance(List.of());
  }

  private CompletableFuture<?> stopWithOwner() {
    log.info("{}: the owner has terminated; stopping the actor mesh", settings.mesh());
    return calls.stop();
  }

  private Behavior<Command> onStops(Stops stops) {
    if (mesh.stopping()) {
      await(stops.stop().get());
    }
    return Behaviors.same();
  }

  /**
   * Waits until the mesh has stopped, including members whose restart finishes after the stop. That
   * can take long, because the stop waits behind earlier messages to the members.
   */
  private void await(CompletableFuture<?> stop) {
    timers.cancel(Renew.class);
    CompletableFuture<?> stopped = stop;
    if (!restarts.inProgress().isEmpty()) {
      stopped =
          CompletableFuture.allOf(restarts.inProgress().toArray(CompletableFuture<?>[]::new))
              .handle((started, failure) -> stop)
              .thenCompose(first -> first.handle((any, failure) -> calls.stop()))
              .thenCompose(again -> again.thenApply(any -> null));
    }
    restarts.then(stopped, any -> onStopEnded(), this::onStopFailed);
  }

  private List<MemberFailure> onStopFailed(Throwable failed) {
    log.warn(
        "{}: the stop failed; remaining members stop when their leases expire: {}",
        settings.mesh(),
        failed.toString());
    return onStopEnded();
  }

  private List<MemberFailure> onStopEnded() {
    context.getSelf().tell(new Stopped());
    return List.of();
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
    report(mesh.worldTerminated(world.termination().join()));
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
}
