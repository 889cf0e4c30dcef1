package io.rankmesh.internal.client;

import akka.Done;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.MeshException;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.client.WorldSubscription.Update;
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

  private final WorldSubscription<Command> subscription;
  private final Duration maxSilence;
  private final Consumer<WorldEvent> consumer;
  private final CompletableFuture<Done> terminated;
  private boolean hasState;

  public sealed interface Command {}

  /** Cancels the subscription. */
  public record Close() implements Command {}

  private record Received(WorldSubscription.Message message) implements Command {}

  /** The control plane sends the state once. If that is lost, it still replies to renewals. */
  private record StateOverdue(Instant since) implements Command {}

  private EventStream(
      WorldSubscription<Command> subscription,
      Duration maxSilence,
      Consumer<WorldEvent> consumer,
      CompletableFuture<Done> terminated) {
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
            Behaviors.withTimers(
                timers -> {
                  timers.startSingleTimer(new StateOverdue(Instant.now()), maxSilence);
                  WorldSubscription<Command> subscription =
                      new WorldSubscription<>(context, timers, client, filter, Received::new);
                  return new EventStream(subscription, maxSilence, consumer, terminated).behavior();
                }));
  }

  private Behavior<Command> behavior() {
    return Behaviors.receive(Command.class)
        .onMessage(Received.class, received -> onMessage(received.message()))
        .onMessage(StateOverdue.class, this::onStateOverdue)
        .onMessage(Close.class, close -> Behaviors.stopped())
        .onSignal(PostStop.class, stopped -> onStopped())
        .build();
  }

  /** Renewals are periodic, so they also detect an unresponsive control plane. */
  private Behavior<Command> onMessage(WorldSubscription.Message message) {
    Optional<Update> update = subscription.on(message);
    Instant since = subscription.lastMessage();
    if (since.plus(maxSilence).isBefore(Instant.now())) {
      String what = "the renewal of a subscription to events";
      return fail(ControlPlaneClient.silent(what, since, maxSilence));
    }
    return update.map(this::onUpdate).orElse(Behaviors.same());
  }

  private Behavior<Command> onStateOverdue(StateOverdue overdue) {
    return hasState
        ? Behaviors.same()
        : fail(ControlPlaneClient.silent("a subscription to events", overdue.since(), maxSilence));
  }

  private Behavior<Command> onUpdate(Update update) {
    hasState |= update.state().isPresent();
    if (!hasState || !update.isComplete()) {
      return fail(new MeshException("system: part of the state of the worlds was lost; try again"));
    }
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
