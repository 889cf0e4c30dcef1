package io.rankmesh.internal.client;

import akka.Done;
import akka.actor.Cancellable;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.MeshException;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.Environment.Exec;
import io.rankmesh.admin.Environment.Ready;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.protocol.time.Timers;
import io.rankmesh.protocol.time.WallClock;
import io.rankmesh.rootcause.RootCauses;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Creates one world and waits until it is LIVE, or until all its programs have started. A world
 * that cannot become LIVE is stopped, and the error gives the reason.
 *
 * <p>The actor then stops, unless the world stops with its creator. In that case it keeps its
 * subscription until the world has terminated, because the control plane stops the world if the
 * subscription is no longer renewed.
 */
public final class WorldCreation {
  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final ControlPlaneClient client;
  private final WorldSpec spec;
  private final Duration idleTimeout;
  private final Optional<CompletableFuture<Done>> accepted;
  private final CompletableFuture<WorldSnapshot> result;
  private final WorldSubscription<Command> subscription;
  private final List<WorldEvent.Change> early = new ArrayList<>();
  private final List<RankFailure> losses = new ArrayList<>();
  private final Set<ProcId> started = new HashSet<>();
  private boolean programsHaveRun;
  private List<String> missing = List.of();

  public sealed interface Command {}

  private record Upserted(UpsertWorldReply reply, Throwable failure) implements Command {}

  private record Received(WorldSubscription.Message message) implements Command {}

  private record SnapshotReceived(SystemSnapshot snapshot, Throwable failure) implements Command {}

  private record CheckProgress() implements Command {}

  private record Checked(SystemSnapshot snapshot, Throwable failure) implements Command {}

  private record TimedOut(String why) implements Command {}

  private record CausesOverdue() implements Command {}

  private WorldCreation(
      ActorContext<Command> context,
      Timers<Command> timers,
      ControlPlaneClient client,
      WorldSpec spec,
      Optional<CompletableFuture<Done>> accepted,
      CompletableFuture<WorldSnapshot> result) {
    this.accepted = accepted;
    this.context = context;
    this.timers = timers;
    this.client = client;
    this.spec = spec;
    this.idleTimeout = spec.timeout().orElse(client.settings().createWorldTimeout());
    this.result = result;
    this.subscription =
        new WorldSubscription<>(
            context, timers, client, SnapshotFilter.world(spec.id()), Received::new);
  }

  /** Creates the behavior. Completes {@code result} with the LIVE world, or fails it. */
  public static Behavior<Command> create(
      ControlPlaneClient client, WorldSpec spec, CompletableFuture<WorldSnapshot> result) {
    return create(client, spec, Optional.empty(), result);
  }

  /**
   * Creates a behavior that does not wait until the world is LIVE. Completes {@code accepted} when
   * the control plane has accepted the world, or fails it.
   */
  public static Behavior<Command> request(
      ControlPlaneClient client, WorldSpec spec, CompletableFuture<Done> accepted) {
    CompletableFuture<WorldSnapshot> live = new CompletableFuture<>();
    live.whenComplete((never, failure) -> accepted.completeExceptionally(failure));
    return create(client, spec, Optional.of(accepted), live);
  }

  private static Behavior<Command> create(
      ControlPlaneClient client,
      WorldSpec spec,
      Optional<CompletableFuture<Done>> accepted,
      CompletableFuture<WorldSnapshot> result) {
    return Behaviors.setup(
        context ->
            Timers.withTimers(
                timers ->
                    new WorldCreation(context, timers, client, spec, accepted, result).start()));
  }

  private Behavior<Command> start() {
    Duration total =
        spec.timeout().orElse(idleTimeout.multipliedBy(ClientSettings.TOTAL_TO_IDLE_TIMEOUT));
    timers.startSingleTimer(
        "total", new TimedOut("not live after " + total.toMillis() + " ms"), total);
    awaitProgress();
    Instant since = WallClock.now();
    Optional<ActorRef<WorldEvent>> owner =
        Optional.of(subscription.subscriber()).filter(any -> spec.stopsWithCreator());
    context.pipeToSelf(client.upsert(spec, owner), Upserted::new);
    return Behaviors.receive(Command.class)
        .onMessage(Upserted.class, this::onUpserted)
        .onMessage(Received.class, this::onEarlyMessage)
        .onMessage(TimedOut.class, over -> onNoReply(since))
        .build();
  }

  /** Restarts the idle timer, unless the specification sets an overall timeout. */
  private void awaitProgress() {
    if (spec.timeout().isEmpty()) {
      String why = "not live; no progress for " + idleTimeout.toMillis() + " ms";
      timers.startSingleTimer("idle", new TimedOut(why), idleTimeout);
    }
  }

  /**
   * Keeps the changes since the world was created. Earlier ones concern a previous world of the
   * same name.
   */
  private Behavior<Command> onEarlyMessage(Received received) {
    for (WorldEvent.Change change : changes(received)) {
      if (change instanceof WorldEvent.Created) {
        early.clear();
      }
      early.add(change);
    }
    return Behaviors.same();
  }

  private List<WorldEvent.Change> changes(Received received) {
    return subscription
        .on(received.message())
        .map(WorldSubscription.Update::changes)
        .orElse(List.of());
  }

  private Behavior<Command> onUpserted(Upserted upserted) {
    if (upserted.failure() != null) {
      return fail(upserted.failure());
    }
    if (upserted.reply() instanceof UpsertWorldReply.Refused refused) {
      return fail(new MeshException(refused.refusal().toString()));
    }
    if (accepted.isPresent()) {
      Behavior<Command> next = isTerminated(early) ? Behaviors.stopped() : ownOrStop();
      accepted.get().complete(Done.getInstance());
      return next;
    }
    if (!spec.environment().code().isEmpty()) {
      timers.startTimerWithFixedDelay(new CheckProgress(), client.settings().subscriptionRenewal());
    }
    Behavior<Command> next = onChanges(early);
    return next != Behaviors.<Command>same()
        ? next
        : Behaviors.receive(Command.class)
            .onMessage(Received.class, received -> onChanges(changes(received)))
            .onMessage(TimedOut.class, over -> onTimedOut(over.why()))
            .onMessage(CausesOverdue.class, overdue -> giveUp(RootCauses.of(losses).toString()))
            .onMessage(CheckProgress.class, check -> onCheckProgress())
            .onMessage(Checked.class, this::onChecked)
            .onMessage(SnapshotReceived.class, this::onLive)
            .build();
  }

  /**
   * Fails the request, but still waits for the reply: the control plane may create the world later.
   * That world is then stopped. Until then, a world of that name may belong to another client.
   */
  private Behavior<Command> onNoReply(Instant since) {
    String what = "reply to the request to create it";
    fail(
        new MeshException(
            "world " + spec.id() + ": " + ControlPlaneClient.silence(what, since, idleTimeout)));
    return Behaviors.receive(Command.class)
        .onMessage(Upserted.class, this::onLateReply)
        .onMessage(Command.class, other -> Behaviors.same())
        .build();
  }

  private Behavior<Command> onLateReply(Upserted late) {
    if (late.reply() instanceof UpsertWorldReply.Accepted) {
      client.stop(spec.id());
    }
    return Behaviors.stopped();
  }

  private Behavior<Command> fail(Throwable why) {
    result.completeExceptionally(why);
    return Behaviors.stopped();
  }

  private Behavior<Command> onChanges(List<WorldEvent.Change> changes) {
    if (!changes.isEmpty()) {
      awaitProgress();
    }
    for (WorldEvent.Change change : changes) {
      boolean haveStarted = haveProgramsStarted(change);
      programsHaveRun |= haveStarted;
      Optional<String> failure = failure(change);
      if (failure.isPresent()) {
        return giveUp(failure.get());
      }
      if (haveStarted
          || change instanceof WorldEvent.Live
          || change instanceof WorldEvent.Completed) {
        requestSnapshot();
      }
    }
    return Behaviors.same();
  }

  /**
   * Returns whether this change is the start of the last program, for programs that count as ready
   * once started. Their exit does not fail the creation, however early it happens: some may exit
   * before others start, so that the world is never LIVE.
   */
  private boolean haveProgramsStarted(WorldEvent.Change change) {
    return change instanceof WorldEvent.ProcJoined joined
        && spec.environment() instanceof Exec program
        && program.ready() instanceof Ready.Started
        && started.add(joined.proc())
        && started.size() == spec.shape().size();
  }

  /**
   * Returns the reason if the world can no longer become LIVE. Without recovery, any lost rank is a
   * reason. If its error refers to a peer, that peer may have failed first, and its report may
   * still be in transit.
   */
  private Optional<String> failure(WorldEvent.Change change) {
    if (change instanceof WorldEvent.ProcLost lost
        && !lost.health().isStoppedOnRequest()
        && TerminationCause.isLoss(lost.health())) {
      if (spec.restarts(client.settings().restarts()).isPresent()
          || started.contains(lost.proc())) {
        return Optional.empty();
      }
      RankFailure loss = RankFailure.ofProc(lost.proc(), lost.health(), WallClock.now(), "", 0);
      losses.add(loss);
      if (!loss.isAboutPeer()) {
        return Optional.of(RootCauses.of(losses).toString());
      }
      if (losses.size() == 1) {
        timers.startSingleTimer(new CausesOverdue(), client.settings().lateReportTimeout());
      }
    } else if (change instanceof WorldEvent.Failed failed && !programsHaveRun) {
      return Optional.of(
          "its programs failed before it was live:" + TerminationCause.lines(failed.causes()));
    } else if (change instanceof WorldEvent.Stopped) {
      return Optional.of("it was stopped before it was live");
    } else if (change instanceof WorldEvent.Evicted evicted) {
      return Optional.of(
          "it was evicted before it was live" + TerminationCause.lines(evicted.causes()));
    }
    return Optional.empty();
  }

  private Behavior<Command> onCheckProgress() {
    context.pipeToSelf(client.snapshot(SnapshotFilter.world(spec.id())), Checked::new);
    return Behaviors.same();
  }

  /** A host that is loading code is making progress, even though no rank joins. */
  private Behavior<Command> onChecked(Checked checked) {
    if (checked.failure() == null) {
      List<String> now =
          checked.snapshot().worlds().stream()
              .flatMap(world -> Ranks.ALL.missing(world).stream())
              .toList();
      if (!now.isEmpty() && !now.equals(missing)) {
        awaitProgress();
        CodeUpload.PROGRESS.info(
            "world {} is not live yet:{}", spec.id(), TerminationCause.lines(now));
      }
      missing = now;
    }
    return Behaviors.same();
  }

  private Behavior<Command> onLive(SnapshotReceived received) {
    if (received.failure() != null) {
      return giveUp(received.failure().getMessage());
    }
    Optional<WorldSnapshot> world = received.snapshot().worlds().stream().findFirst();
    if (world.isEmpty()) {
      return giveUp("it was stopped as soon as it was live");
    }
    WorldStatus status = world.get().status();
    if (!programsHaveRun
        && !(status instanceof WorldStatus.Live || status instanceof WorldStatus.Completed)) {
      return Behaviors.same(); // no longer live, or the state was that of an earlier world
    }
    timers.cancel(new CheckProgress());
    Behavior<Command> next = ownOrStop();
    result.complete(world.get());
    return next;
  }

  private Behavior<Command> onTimedOut(String why) {
    requestSnapshot();
    return Behaviors.receive(Command.class)
        .onMessage(SnapshotReceived.class, received -> onTooLate(received, why))
        .onMessage(Received.class, this::onLateMessage)
        .onMessage(Command.class, other -> Behaviors.same())
        .build();
  }

  /** Keeps the subscription, in case the world turns out to be LIVE. */
  private Behavior<Command> onLateMessage(Received received) {
    return isTerminated(changes(received))
        ? giveUp("it was stopped before it was live")
        : Behaviors.same();
  }

  private void requestSnapshot() {
    context.pipeToSelf(client.snapshot(SnapshotFilter.world(spec.id())), SnapshotReceived::new);
  }

  /**
   * Without a snapshot the missing ranks are unknown. The control plane may not receive the stop
   * either, so the request fails without waiting for the stop.
   */
  private Behavior<Command> onTooLate(SnapshotReceived received, String timedOut) {
    if (received.failure() != null) {
      client.stop(spec.id());
      return fail(failure(timedOut + ", and " + received.failure().getMessage()));
    }
    if (received.snapshot().worlds().stream()
        .anyMatch(world -> world.status() instanceof WorldStatus.Live)) {
      return onLive(received); // its events are late
    }
    return giveUp(
        timedOut
            + received.snapshot().worlds().stream()
                .findFirst()
                .map(
                    world ->
                        TerminationCause.lines(world.problems().lines())
                            + TerminationCause.lines(Ranks.ALL.missing(world)))
                .orElse(": it no longer exists"));
  }

  /** Stops the parts of the world that exist, then fails the request. */
  private Behavior<Command> giveUp(String why) {
    MeshException failure = failure(why);
    client
        .stop(spec.id())
        .whenComplete((outcome, notStopped) -> result.completeExceptionally(failure));
    return Behaviors.stopped();
  }

  private MeshException failure(String why) {
    return new MeshException("world " + spec.id() + ": " + why);
  }

  /**
   * Keeps the subscription until an owned world has terminated, and stops the world when this node
   * shuts down. Call this before notifying the creator, which may shut down immediately.
   */
  private Behavior<Command> ownOrStop() {
    if (!spec.stopsWithCreator()) {
      return Behaviors.stopped();
    }
    Runnable disown = client.own(spec.id());
    Cancellable stopAtShutdown =
        CoordinatedShutdown.get(context.getSystem())
            .addCancellableTask(
                CoordinatedShutdown.PhaseBeforeServiceUnbind(),
                "mesh-world-" + spec.id(),
                () -> client.stop(spec.id()).thenApply(stopped -> Done.getInstance()));
    return Behaviors.receive(Command.class)
        .onMessage(
            Received.class,
            received -> isTerminated(changes(received)) ? Behaviors.stopped() : Behaviors.same())
        .onMessage(Command.class, other -> Behaviors.same())
        .onSignal(
            PostStop.class,
            stopped -> {
              stopAtShutdown.cancel();
              disown.run();
              return Behaviors.same();
            })
        .build();
  }

  private static boolean isTerminated(Collection<WorldEvent.Change> changes) {
    return changes.stream()
        .anyMatch(
            change -> change instanceof WorldEvent.Stopped || change instanceof WorldEvent.Evicted);
  }
}
