package io.rankmesh.internal.client;

import akka.Done;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.client.WorldSubscription.Update;
import io.rankmesh.protocol.time.Timers;
import io.rankmesh.protocol.time.WallClock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Passes the state of worlds to a consumer, then their events, each at most once. Stops when it is
 * closed or the control plane does not reply.
 */
public final class EventStream {
  /**
   * Number of unanswered renewals after which the control plane is considered lost. Until then it
   * may be failing over to another node.
   */
  private static final int SILENT_RENEWALS = 6;

  private final Timers<Command> timers;
  private final WorldSubscription<Command> subscription;
  private final Duration maxSilence;
  private final Consumer<WorldEvent> consumer;
  private final CompletableFuture<Done> terminated;
  private boolean hasState;

  public sealed interface Command {}

  /** Cancels the subscription. */
  public record Close() implements Command {}

  private record Received(WorldSubscription.Message message) implements Command {}

  private record TimedOut(Instant since) implements Command {}

  private EventStream(
      Timers<Command> timers,
      WorldSubscription<Command> subscription,
      Duration maxSilence,
      Consumer<WorldEvent> consumer,
      CompletableFuture<Done> terminated) {
    this.timers = timers;
    this.subscription = subscription;
    this.maxSilence = maxSilence;
    this.consumer = consumer;
    this.terminated = terminated;
  }

  /** Creates the behavior. Completes or fails {@code terminated} when the stream terminates. */
  static Behavior<Command> create(
      ControlPlaneClient client,
      SnapshotFilter filter,
      Consumer<WorldEvent> consumer,
      CompletableFuture<Done> terminated) {
    Duration maxSilence = client.settings().subscriptionRenewal().multipliedBy(SILENT_RENEWALS);
    return Behaviors.setup(
        context ->
            Timers.withTimers(
                timers -> {
                  WorldSubscription<Command> subscription =
                      new WorldSubscription<>(context, timers, client, filter, Received::new);
                  return new EventStream(timers, subscription, maxSilence, consumer, terminated)
                      .start();
                }));
  }

  private Behavior<Command> start() {
    startTimeout();
    return Behaviors.receive(Command.class)
        .onMessage(Received.class, received -> onMessage(received.message()))
        .onMessage(TimedOut.class, this::onTimedOut)
        .onMessage(Close.class, close -> Behaviors.stopped())
        .onSignal(PostStop.class, stopped -> onStopped())
        .build();
  }

  private void startTimeout() {
    timers.startSingleTimer(TimedOut.class, new TimedOut(WallClock.now()), maxSilence);
  }

  /** Changes that precede the first state are skipped, because that state includes them. */
  private Behavior<Command> onMessage(WorldSubscription.Message message) {
    Optional<Update> update = subscription.on(message);
    hasState |= update.flatMap(Update::state).isPresent();
    if (isProgress(message)) {
      startTimeout();
    }
    return update.filter(any -> hasState).map(this::onUpdate).orElse(Behaviors.same());
  }

  /** Before the first state, a mere reply to a renewal is no progress. */
  private boolean isProgress(WorldSubscription.Message message) {
    return hasState
        ? !(message instanceof WorldSubscription.Renew)
        : message instanceof WorldSubscription.Progressed;
  }

  private Behavior<Command> onTimedOut(TimedOut over) {
    String what = (hasState ? "the renewal of " : "") + "a subscription to events";
    return fail(ControlPlaneClient.silent(what, over.since(), maxSilence));
  }

  private Behavior<Command> onUpdate(Update update) {
    List<? extends WorldEvent> events =
        update.isNewRun()
            ? List.of(new WorldEvent.Current(update.state().orElseThrow()))
            : update.changes();
    try {
      events.forEach(consumer);
      return Behaviors.same();
    } catch (RuntimeException e) {
      return fail(e);
    }
  }

  private Behavior<Command> fail(RuntimeException why) {
    terminated.completeExceptionally(why);
    return Behaviors.stopped();
  }

  private Behavior<Command> onStopped() {
    terminated.complete(Done.getInstance());
    return Behaviors.same();
  }
}
