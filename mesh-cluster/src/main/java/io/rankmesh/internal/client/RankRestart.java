package io.rankmesh.internal.client;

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
import io.rankmesh.protocol.system.RestartReply;
import io.rankmesh.protocol.system.SystemMessage.RestartRanks.Move;
import io.rankmesh.protocol.time.Timers;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Restarts ranks of a world, and waits until they have joined again. */
public final class RankRestart {
  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final ControlPlaneClient client;
  private final WorldId world;
  private final long newestStart;
  private final Duration idleTimeout;
  private final CompletableFuture<List<ProcInfo>> result;
  private final WorldSubscription<Command> subscription;
  private final RankSet requested;

  /** The start number of each running rank. */
  private final Map<Integer, Long> running = new HashMap<>();

  private RankSet awaited = RankSet.none();
  private boolean restartsLost = true;
  private List<String> missing = List.of();

  private sealed interface Command {}

  private record Replied(RestartReply reply, Throwable failure) implements Command {}

  private record Received(WorldSubscription.Message message) implements Command {}

  private record Idle() implements Command {}

  private record SnapshotReceived(SystemSnapshot snapshot, Throwable failure) implements Command {}

  private RankRestart(
      ActorContext<Command> context,
      Timers<Command> timers,
      ControlPlaneClient client,
      WorldSnapshot before,
      RankSet requested,
      CompletableFuture<List<ProcInfo>> result) {
    this.context = context;
    this.timers = timers;
    this.client = client;
    this.world = before.world();
    this.newestStart =
        before.procs().stream().mapToLong(proc -> proc.incarnation().start()).max().orElse(0);
    this.idleTimeout = client.settings().createWorldTimeout().plus(before.gracePeriod());
    this.requested = requested;
    this.result = result;
    this.subscription =
        new WorldSubscription<>(
            context, timers, client, SnapshotFilter.world(world), Received::new);
  }

  /** Restarts the ranks of a slice. */
  public static CompletableFuture<List<ProcInfo>> start(
      ControlPlaneClient client, SliceName where, Optional<Move> move) {
    return start(client, where.world(), found -> Ranks.of(where, found), move);
  }

  /**
   * Restarts ranks.
   *
   * @param ranks selects the ranks of the world
   * @param move the target of a move; empty if they stay on their hosts
   * @return the new procs of all ranks that were restarted
   */
  public static CompletableFuture<List<ProcInfo>> start(
      ControlPlaneClient client,
      WorldId world,
      Function<WorldSnapshot, Ranks> ranks,
      Optional<Move> move) {
    return new WorldLookup(client)
        .find(world)
        .thenCompose(before -> start(client, before, ranks.apply(before), move));
  }

  private static CompletableFuture<List<ProcInfo>> start(
      ControlPlaneClient client, WorldSnapshot before, Ranks chosen, Optional<Move> move) {
    List<Integer> some = chosen.requireAllIn(before).chosen();
    int size = before.shape().isKnown() ? before.shape().size() : 0;
    RankSet ranks = some.isEmpty() ? RankSet.range(0, size) : RankSet.of(some);
    CompletableFuture<List<ProcInfo>> result = client.pending();
    Behavior<Command> behavior =
        Behaviors.setup(
            context ->
                Timers.withTimers(
                    timers ->
                        new RankRestart(context, timers, client, before, ranks, result)
                            .request(move)));
    client.start(behavior, "restart");
    return result;
  }

  private Behavior<Command> request(Optional<Move> move) {
    context.pipeToSelf(client.restart(world, requested, newestStart, move), Replied::new);
    return Behaviors.receive(Command.class)
        .onMessage(Replied.class, this::onReplied)
        .onMessage(Received.class, this::onReceived)
        .onMessage(Idle.class, idle -> requestSnapshot())
        .onMessage(SnapshotReceived.class, this::onSnapshot)
        .build();
  }

  private Behavior<Command> onReplied(Replied replied) {
    if (replied.failure() != null) {
      return failUnknown();
    }
    if (replied.reply() instanceof RestartReply.Refused refused) {
      return fail(new MeshException(refused.refusal().toString()));
    }
    RestartReply.Restarting restarting = (RestartReply.Restarting) replied.reply();
    awaited = restarting.ranks();
    restartsLost = restarting.restartsLost();
    return onProgress();
  }

  private Behavior<Command> fail(Throwable why) {
    result.completeExceptionally(why);
    return Behaviors.stopped();
  }

  private Behavior<Command> fail(String why) {
    return fail(new MeshException("world " + world + ": " + why));
  }

  /**
   * Fails the request because the control plane is unresponsive. It may have begun the restart, in
   * which case the next control plane completes it, so a second request would restart the ranks
   * twice.
   */
  private Behavior<Command> failUnknown() {
    return fail(
        new MeshException(
            ("%s[%s]: it is unknown whether the restart is complete, because the control plane has"
                    + " not responded since %s. The next control plane completes a restart that has"
                    + " begun. Before you try again, check `mesh ps %s`")
                .formatted(
                    world,
                    requested,
                    LocalTime.ofInstant(subscription.lastMessage(), ZoneId.systemDefault())
                        .truncatedTo(ChronoUnit.SECONDS),
                    world)));
  }

  /** Subscription renewals are periodic, so they also detect an unresponsive control plane. */
  private Behavior<Command> onReceived(Received received) {
    List<WorldEvent.Change> changes =
        subscription
            .on(received.message())
            .map(WorldSubscription.Update::changes)
            .orElse(List.of());
    ClientSettings settings = client.settings();
    Duration timeout = settings.controlPlaneTimeout().plus(settings.subscriptionRenewal());
    if (subscription.silence().compareTo(timeout) > 0) {
      return failUnknown();
    }
    for (WorldEvent.Change change : changes) {
      Optional<String> failure = failure(change);
      if (failure.isPresent()) {
        return fail(failure.get());
      }
    }
    return changes.isEmpty() || awaited.isEmpty() ? Behaviors.same() : onProgress();
  }

  /** Records the change. Returns the reason if the restart can no longer succeed. */
  private Optional<String> failure(WorldEvent.Change change) {
    if (change instanceof WorldEvent.ProcJoined joined) {
      running.put(joined.proc().rank().value(), joined.incarnation().start());
    } else if (change instanceof WorldEvent.ProcLost lost
        && TerminationCause.isLoss(lost.health())) {
      int rank = lost.proc().rank().value();
      boolean isOld = running.getOrDefault(rank, Long.MAX_VALUE) <= newestStart;
      running.remove(rank);
      boolean isFinal = !restartsLost && !(lost.health() instanceof ProcHealth.Restarting);
      if (isFinal && !isOld && awaited.contains(rank)) {
        return Optional.of("the restart of " + lost.proc() + " failed: it " + lost.health());
      }
    } else if (change instanceof WorldEvent.Stopped) {
      return Optional.of("it was stopped before its ranks had restarted");
    } else if (change instanceof WorldEvent.Evicted evicted) {
      return Optional.of(
          "it was evicted before its ranks had restarted"
              + TerminationCause.lines(evicted.causes()));
    }
    return Optional.empty();
  }

  private Behavior<Command> onProgress() {
    timers.startSingleTimer(new Idle(), idleTimeout);
    boolean isDone =
        awaited.stream().allMatch(rank -> running.getOrDefault(rank, 0L) > newestStart);
    return isDone ? requestSnapshot() : Behaviors.same();
  }

  private Behavior<Command> requestSnapshot() {
    context.pipeToSelf(client.snapshot(SnapshotFilter.world(world)), SnapshotReceived::new);
    return Behaviors.same();
  }

  /** Completes the request, or fails it if there was no progress within the idle timeout. */
  private Behavior<Command> onSnapshot(SnapshotReceived received) {
    if (received.failure() != null) {
      return failUnknown();
    }
    Optional<WorldSnapshot> now = received.snapshot().worlds().stream().findFirst();
    if (now.isEmpty()) {
      return fail("it no longer exists");
    }
    Ranks ranks = new Ranks(awaited.stream().boxed().toList());
    List<ProcInfo> restarted =
        ranks.joined(now.get()).stream()
            .filter(proc -> proc.incarnation().start() > newestStart)
            .toList();
    if (restarted.size() == awaited.size()) {
      result.complete(restarted);
      return Behaviors.stopped();
    }
    if (timers.isTimerActive(new Idle())) {
      return Behaviors.same(); // a rank was lost in the meantime
    }
    List<String> lines = ranks.missing(now.get());
    if (lines.equals(missing)) {
      return fail(
          "not all ranks have restarted; no progress for %s ms%s"
              .formatted(idleTimeout.toMillis(), TerminationCause.lines(lines)));
    }
    missing = lines; // a host that is loading code is making progress, even though no rank joins
    return onProgress();
  }
}
