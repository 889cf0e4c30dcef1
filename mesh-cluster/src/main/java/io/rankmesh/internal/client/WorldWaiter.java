package io.rankmesh.internal.client;

import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.MeshException;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.client.WaitLimits.Timeout;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.internal.time.WallClock;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Waits until a {@link Goal} is reached or has failed. The actor stops when the result is complete,
 * so cancelling the result ends the wait.
 *
 * <p>The wait begins with a read from the control plane, so that the goal never judges a state from
 * before the call. When a deadline expires, the actor reads the state once more before it fails the
 * wait. So a goal that was reached in time never times out, and the error can list what is missing.
 *
 * @param <S> the state
 * @param <T> the result
 */
final class WorldWaiter<S, T> {
  /** The delay between two polls is the time waited so far, divided by this number. */
  private static final int POLLS_PER_ELAPSED_TIME = 10;

  private final ActorRef<Command> self;
  private final Timers<Command> timers;
  private final ClientSettings settings;
  private final Goal<S, T> goal;
  private final Source<S> source;
  private final CompletableFuture<T> result;
  private final long startedAtNanos = AwakeClock.nanos();
  private Optional<Object> progress = Optional.empty();
  private Optional<Timeout> expired = Optional.empty();
  private Optional<String> failing = Optional.empty();
  private Optional<S> judged = Optional.empty();
  private boolean isReading;
  private boolean hasRead;

  /**
   * How the waiter obtains the state that its {@link Goal} checks.
   *
   * @param read requests the state from the control plane
   * @param watch announces changes; empty if the state must be polled
   * @param latest returns the newest state, given the last one that was read
   */
  private record Source<S>(
      Supplier<CompletableFuture<S>> read, Optional<WorldWatch> watch, UnaryOperator<S> latest) {}

  private sealed interface Command extends DeadLetterSuppression {}

  private record Changed(Object state) implements Command {}

  private record ReadDue() implements Command {}

  private record StateRead(Object state, Throwable failure) implements Command {}

  private record Expired(Timeout timeout) implements Command {}

  private record ReportsOverdue() implements Command {}

  private record ResultCompleted() implements Command {}

  private WorldWaiter(
      ActorRef<Command> self,
      Timers<Command> timers,
      ClientSettings settings,
      Goal<S, T> goal,
      Source<S> source,
      CompletableFuture<T> result) {
    this.self = self;
    this.timers = timers;
    this.settings = settings;
    this.goal = goal;
    this.source = source;
    this.result = result;
  }

  /** Waits for a state of a world. Fails with {@link MeshException} if the goal fails. */
  static <T> CompletableFuture<T> follow(WorldWatch world, Goal<CachedWorld, T> goal) {
    return start(
        world.client(), goal, new Source<>(world::sync, Optional.of(world), read -> world.state()));
  }

  /**
   * Waits for a goal by calling {@code read} repeatedly. Used for state that no {@link WorldWatch}
   * has.
   */
  static <S, T> CompletableFuture<T> poll(
      ControlPlaneClient client, Goal<S, T> goal, Supplier<CompletableFuture<S>> read) {
    return start(client, goal, new Source<>(read, Optional.empty(), UnaryOperator.identity()));
  }

  private static <S, T> CompletableFuture<T> start(
      ControlPlaneClient client, Goal<S, T> goal, Source<S> source) {
    CompletableFuture<T> result = client.pending();
    client.start(
        Behaviors.<Command>setup(context ->
            Timers.withTimers(timers ->
                new WorldWaiter<>(
                        context.getSelf(), timers, client.settings(), goal, source, result)
                    .waiting())),
        "wait");
    return result;
  }

  private Behavior<Command> waiting() {
    WorldWatch.Listener listener = change -> self.tell(new Changed(change.after()));
    source.watch().ifPresent(watch -> watch.add(listener));
    Futures.always(
        result,
        () -> {
          source.watch().ifPresent(watch -> watch.remove(listener));
          self.tell(new ResultCompleted());
        });
    goal.limits().total().ifPresent(total -> expireAfter(new Timeout(total, false)));
    restartIdleDeadline();
    read();
    return Behaviors.receive(Command.class)
        .onMessage(Changed.class, this::onChanged)
        .onMessage(ReadDue.class, due -> read())
        .onMessage(StateRead.class, this::onRead)
        .onMessage(Expired.class, this::onExpired)
        .onMessage(ReportsOverdue.class, overdue -> fail(failing.orElseThrow()))
        .onMessage(ResultCompleted.class, completed -> Behaviors.stopped())
        .build();
  }

  /**
   * Passes the latest state to the goal, unless the goal has seen it already. A burst of changes
   * thus costs little.
   */
  private Behavior<Command> onChanged(Changed changed) {
    boolean isJudged = judged.filter(last -> last.equals(source.latest().apply(last))).isPresent();
    return hasRead && !isJudged ? judge(changed.state()) : Behaviors.same();
  }

  private Behavior<Command> read() {
    if (!isReading) {
      isReading = true;
      source
          .read()
          .get()
          .whenComplete((state, failure) -> self.tell(new StateRead(state, failure)));
    }
    return Behaviors.same();
  }

  private Behavior<Command> onRead(StateRead reply) {
    isReading = false;
    hasRead = true;
    timers.startSingleTimer(new ReadDue(), readDelay());
    if (reply.failure() == null) {
      return judge(reply.state());
    }
    String cause = Throwables.message(reply.failure());
    return goal.onReadFailure(cause, expired).map(this::fail).orElseGet(Behaviors::same);
  }

  /**
   * Returns the delay until the waiter next requests the state from the control plane. It does so
   * even if a {@link WorldWatch} pushes updates, so that the goal can log a long wait.
   */
  private Duration readDelay() {
    Duration polling = AwakeClock.since(startedAtNanos).dividedBy(POLLS_PER_ELAPSED_TIME);
    return source.watch().isPresent()
        ? settings.subscriptionRenewal()
        : Collections.min(List.of(polling, settings.retryInterval()));
  }

  private Behavior<Command> judge(Object known) {
    @SuppressWarnings("unchecked") // it comes from the source
    S state = source.latest().apply((S) known);
    judged = Optional.of(state);
    Verdict<T> verdict = goal.judge(state, WallClock.now());
    switch (verdict) {
      case Verdict.Reached<T> reached -> {
        result.complete(reached.result());
        return Behaviors.stopped();
      }
      case Verdict.Failed<T> failed -> {
        return fail(failed.error());
      }
      case Verdict.Failing<T> doomed -> {
        if (failing.isEmpty()) {
          timers.startSingleTimer(new ReportsOverdue(), settings.lateReportTimeout());
        }
        failing = Optional.of(doomed.error());
      }
      case Verdict.Pending<T> pending -> {
        if (progress.filter(before -> !before.equals(pending.progress())).isPresent()) {
          restartIdleDeadline();
        }
        progress = Optional.of(pending.progress());
      }
    }
    return expired.isPresent() ? fail(goal.timedOut(expired.get(), state)) : Behaviors.same();
  }

  private void restartIdleDeadline() {
    expired = expired.filter(timeout -> !timeout.isIdle());
    goal.limits().idle().ifPresent(idle -> expireAfter(new Timeout(idle, true)));
  }

  private void expireAfter(Timeout timeout) {
    timers.startSingleTimer(new Expired(timeout), timeout.after());
  }

  /**
   * Records an expired deadline, and reads the state once more before failing the wait. The total
   * timeout takes precedence over the idle timeout, which progress can still reset.
   */
  private Behavior<Command> onExpired(Expired over) {
    if (expired.isEmpty() || !over.timeout().isIdle()) {
      expired = Optional.of(over.timeout());
    }
    return read();
  }

  private Behavior<Command> fail(String error) {
    result.completeExceptionally(new MeshException(error));
    return Behaviors.stopped();
  }
}
