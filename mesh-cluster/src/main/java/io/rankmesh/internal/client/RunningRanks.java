package io.rankmesh.internal.client;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.MeshException;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.protocol.time.Timers;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Waits until ranks are running, or can't return. Only a snapshot tells that, so the actor requests
 * one after each change of the world, and periodically.
 */
public final class RunningRanks {
  private static final Duration REMINDER = Duration.ofSeconds(30);

  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final WorldClient world;
  private final Ranks ranks;
  private final CompletableFuture<Done> result;
  private boolean isChecking;
  private boolean isCheckDue;
  private List<String> missing = List.of();

  private sealed interface Command {}

  private record Check() implements Command {}

  private record Checked(SystemSnapshot snapshot, Throwable failure) implements Command {}

  private record Remind() implements Command {}

  private record WatchTerminated() implements Command {}

  private record Completed() implements Command {}

  private RunningRanks(
      ActorContext<Command> context,
      Timers<Command> timers,
      WorldClient world,
      Ranks ranks,
      CompletableFuture<Done> result) {
    context.setLoggerName(RunningRanks.class);
    this.context = context;
    this.timers = timers;
    this.world = world;
    this.ranks = ranks;
    this.result = result;
  }

  /** Completes when the ranks are running, and messages of this client reach their procs. */
  public static CompletableFuture<Done> await(WorldClient world, Ranks ranks) {
    CompletableFuture<Done> result = world.controlPlaneClient().pending();
    Behavior<Command> behavior =
        Behaviors.setup(
            context ->
                Timers.withTimers(
                    timers -> new RunningRanks(context, timers, world, ranks, result).start()));
    world.controlPlaneClient().start(behavior, "running");
    return result;
  }

  private Behavior<Command> start() {
    ActorRef<WorldWatch.Command> watch = world.watch().watch();
    context.watchWith(watch, new WatchTerminated());
    watch.tell(
        new WorldWatch.Listen(
            context.messageAdapter(WorldWatch.News.class, news -> new Check()),
            WorldEvent.Change.class));
    context.pipeToSelf(result, (done, failure) -> new Completed());
    timers.startTimerWithFixedDelay(new Remind(), REMINDER);
    check();
    return Behaviors.receive(Command.class)
        .onMessage(Check.class, check -> check())
        .onMessage(Checked.class, this::onChecked)
        .onMessage(Remind.class, remind -> onRemind())
        .onMessage(WatchTerminated.class, terminated -> onWorldTerminated())
        .onMessage(Completed.class, completed -> Behaviors.stopped())
        .build();
  }

  /** Many changes during one request cause only one more. */
  private Behavior<Command> check() {
    isCheckDue = isChecking;
    if (!isChecking) {
      isChecking = true;
      context.pipeToSelf(
          world.controlPlaneClient().snapshot(SnapshotFilter.world(world.id())), Checked::new);
    }
    return Behaviors.same();
  }

  /** The ranks outlive an outage of the control plane, so the wait does too. */
  private Behavior<Command> onChecked(Checked checked) {
    isChecking = false;
    if (checked.failure() != null) {
      missing = List.of(checked.failure().getMessage());
      return checkAgain();
    }
    List<WorldSnapshot> found = checked.snapshot().worlds();
    return found.isEmpty() ? onWorldTerminated() : onSnapshot(found.get(0));
  }

  private Behavior<Command> onSnapshot(WorldSnapshot now) {
    missing = ranks.missing(now);
    Optional<String> obstacle = obstacle(now, ranks);
    if (obstacle.isPresent()) {
      return fail(obstacle.get() + TerminationCause.lines(missing));
    }
    if (missing.isEmpty() && ranks.joined(now).stream().allMatch(this::isPlaced)) {
      result.complete(Done.getInstance());
      return Behaviors.same();
    }
    return checkAgain();
  }

  private Behavior<Command> checkAgain() {
    timers.startSingleTimer(new Check(), world.settings().retryInterval());
    return isCheckDue ? check() : Behaviors.same();
  }

  /** Returns why a rank can't return, if that is the case. */
  static Optional<String> obstacle(WorldSnapshot now, Ranks ranks) {
    RankSet abandoned = RankSet.of(now.problems().abandoned().stream().filter(ranks::contains));
    if (!abandoned.isEmpty()) {
      return Optional.of(
          "%s[%s] has exceeded the restart limit; remove the cause, or raise the limit in the WorldSpec"
              .formatted(now.world(), abandoned));
    }
    boolean hasLost =
        ranks.joined(now).stream().map(ProcInfo::health).anyMatch(RunningRanks::isFailure);
    return hasLost && !now.restartsLostRanks()
        ? Optional.of("it does not restart lost ranks; create it with WorldSpec.respawn()")
        : Optional.empty();
  }

  private static boolean isFailure(ProcHealth health) {
    return TerminationCause.isLoss(health) && !health.isStoppedOnRequest();
  }

  /** The snapshot may overtake the event that updates the placement. */
  private boolean isPlaced(ProcInfo proc) {
    return world
        .placement()
        .proc(proc.proc().rank().value())
        .filter(placed -> proc.incarnation().isNewerThan(placed.incarnation()))
        .isEmpty();
  }

  private Behavior<Command> onRemind() {
    context
        .getLog()
        .warn("world {}: still waiting for ranks{}", world.id(), TerminationCause.lines(missing));
    return Behaviors.same();
  }

  private Behavior<Command> onWorldTerminated() {
    return fail("it " + world.watch().termination().getNow(TerminationCause.GONE).how());
  }

  private Behavior<Command> fail(String why) {
    result.completeExceptionally(new MeshException("world " + world.id() + ": " + why));
    return Behaviors.same();
  }
}
