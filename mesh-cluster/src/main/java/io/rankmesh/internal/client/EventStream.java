package io.rankmesh.internal.client;

import akka.Done;
import akka.actor.DeadLetterSuppression;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.client.WorldSubscription.Update;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.internal.time.WallClock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Passes the state of worlds to a consumer, then their events, each at most once. Stops when it is
 * closed, when the first state does not arrive, or when its {@link WorldSubscription} has ended.
 */
public final class EventStream {
  private final Timers<Command> timers;
  private final WorldSubscription<Command> subscription;
  private final Duration stateTimeout;
  private final Consumer<WorldEvent> consumer;
  private final CompletableFuture<Done> terminated;
  private boolean hasState;

  public sealed interface Command extends DeadLetterSuppression {}

  /** Cancels the subscription. */
  public record Close() implements Command {}

  private record Received(WorldSubscription.Message message) implements Command {}

  private record Ended(Throwable failure) implements Command {}

  private record TimedOut(Instant since) implements Command {}

  private EventStream(
      Timers<Command> timers,
      WorldSubscription<Command> subscription,
      Duration stateTimeout,
      Consumer<WorldEvent> consumer,
      CompletableFuture<Done> terminated) {
    this.timers = timers;
    this.subscription = subscription;
    this.stateTimeout = stateTimeout;
    this.consumer = consumer;
    this.terminated = terminated;
  }

  /** Creates the behavior. Completes or fails {@code terminated} when the stream terminates. */
  static Behavior<Command> create(
      ControlPlaneClient client,
      SnapshotFilter filter,
      Consumer<WorldEvent> consumer,
      CompletableFuture<Done> terminated) {
    Duration stateTimeout = client.settings().controlPlaneTimeout();
    return Behaviors.setup(
        context ->
            Timers.withTimers(
                timers -> {
                  WorldSubscription<Command> subscription =
                      new WorldSubscription<>(context, timers, client, filter, Received::new);
                  subscription
                      .whenEnded()
                      .whenComplete((done, failure) -> context.getSelf().tell(new Ended(failure)));
                  return new EventStream(timers, subscription, stateTimeout, consumer, terminated)
                      .start();
                }));
  }

  private Behavior<Command> start() {
    startTimeout();
    return Behaviors.receive(Command.class)
        .onMessage(Received.class, received -> onMessage(received.message()))
        .onMessage(TimedOut.class, this::onTimedOut)
        .onMessage(
            Ended.class,
            ended -> ended.failure() == null ? Behaviors.stopped() : fail(ended.failure()))
        .onMessage(Close.class, close -> Behaviors.stopped())
        .onSignal(PostStop.class, stopped -> onStopped())
        .build();
  }

  private void startTimeout() {
    timers.startSingleTimer(TimedOut.class, new TimedOut(WallClock.now()), stateTimeout);
  }

  /** Changes that precede the first state are skipped, because that state includes them. */
  private Behavior<Command> onMessage(WorldSubscription.Message message) {
    Optional<Update> update = subscription.on(message);
    hasState |= update.flatMap(Update::state).isPresent();
    if (hasState) {
      timers.cancel(TimedOut.class);
    } else if (message instanceof WorldSubscription.Progressed) {
      startTimeout();
    }
    return update.filter(any -> hasState).map(this::onUpdate).orElse(Behaviors.same());
  }

  private Behavior<Command> onTimedOut(TimedOut over) {
    return fail(ControlPlaneClient.silent("a subscription to events", over.since(), stateTimeout));
  }

  private Behavior<Command> onUpdate(Update update) {
    try {
      update.events().forEach(consumer);
      return Behaviors.same();
    } catch (Throwable e) {
      return fail(Throwables.readable(e));
    }
  }

  private Behavior<Command> fail(Throwable why) {
    terminated.completeExceptionally(why);
    return Behaviors.stopped();
  }

  private Behavior<Command> onStopped() {
    terminated.complete(Done.getInstance());
    return Behaviors.same();
  }
}
