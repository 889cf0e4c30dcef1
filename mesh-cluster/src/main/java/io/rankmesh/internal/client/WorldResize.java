package io.rankmesh.internal.client;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.MeshException;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.protocol.system.ResizeReply;
import io.rankmesh.protocol.time.Timers;
import io.rankmesh.topology.Dimension;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Resizes a world and waits until new ranks are running and removed ones have stopped. If the new
 * ranks cannot start, the world is rolled back to its previous size.
 */
public final class WorldResize {
  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final ControlPlaneClient client;
  private final WorldId world;
  private final Shape before;
  private final int size;
  private final Duration idleTimeout;
  private final CompletableFuture<WorldSnapshot> result;
  private final WorldSubscription<Command> subscription;

  /** The old shape until the control plane has accepted the resize, then the new one. */
  private Shape known;

  private List<String> remaining = List.of();

  /** Whether there is something to wait for: a different size, or a resize still in progress. */
  private boolean isChange;

  private boolean isAsking;
  private boolean hasNews;

  private sealed interface Command {}

  private record Replied(ResizeReply reply, Throwable failure) implements Command {}

  private record Received(WorldSubscription.Message message) implements Command {}

  private record Idle() implements Command {}

  private record TimedOut(Duration total) implements Command {}

  private record SnapshotReceived(SystemSnapshot snapshot, Throwable failure) implements Command {}

  private WorldResize(
      ActorContext<Command> context,
      Timers<Command> timers,
      ControlPlaneClient client,
      WorldSnapshot known,
      int size,
      CompletableFuture<WorldSnapshot> result) {
    this.context = context;
    this.timers = timers;
    this.client = client;
    this.world = known.world();
    this.before = known.shape();
    this.known = before;
    this.size = size;
    boolean stopsRanks = known.restartsLostRanks() || size < before.dimensions().get(0).size();
    this.idleTimeout =
        client
            .settings()
            .createWorldTimeout()
            .plus(stopsRanks ? known.gracePeriod() : Duration.ZERO);
    this.result = result;
    this.subscription =
        new WorldSubscription<>(
            context, timers, client, SnapshotFilter.world(world), Received::new);
  }

  /**
   * Changes the size of a dimension, which must be the outermost one.
   *
   * @return the world after the change
   */
  public static CompletableFuture<WorldSnapshot> start(
      ControlPlaneClient client, WorldId world, String dimension, int size) {
    return new WorldLookup(client)
        .find(world)
        .thenCompose(
            known -> {
              requireOutermost(known, dimension);
              CompletableFuture<WorldSnapshot> result = client.pending();
              client.start(create(client, known, size, result), "resize");
              return result;
            });
  }

  private static void requireOutermost(WorldSnapshot world, String dimension) {
    if (!world.shape().isKnown()) {
      throw new MeshException(
          "world " + world.world() + ": it has not been created yet; create it first");
    }
    List<String> names = world.shape().dimensions().stream().map(Dimension::name).toList();
    if (!names.get(0).equals(dimension)) {
      String reason =
          names.contains(dimension)
              ? "resizing " + dimension + " would renumber its ranks"
              : "it has no dimension " + dimension;
      throw new MeshException(
          "world %s: %s; only the outermost dimension of %s can be resized, which is %s"
              .formatted(world.world(), reason, world.shape(), names.get(0)));
    }
  }

  private static Behavior<Command> create(
      ControlPlaneClient client,
      WorldSnapshot known,
      int size,
      CompletableFuture<WorldSnapshot> result) {
    return Behaviors.setup(
        context ->
            Timers.withTimers(
                timers -> new WorldResize(context, timers, client, known, size, result).start()));
  }

  private Behavior<Command> start() {
    Duration total = idleTimeout.multipliedBy(ClientSettings.TOTAL_TO_IDLE_TIMEOUT);
    timers.startSingleTimer("total", new TimedOut(total), total);
    request();
    return Behaviors.receive(Command.class)
        .onMessage(Replied.class, this::onReplied)
        .onMessage(Received.class, this::onReceived)
        .onMessage(Idle.class, idle -> request())
        .onMessage(
            TimedOut.class,
            late -> giveUp("not complete after " + late.total().toMillis() + " ms", remaining))
        .onMessage(SnapshotReceived.class, this::onSnapshot)
        .build();
  }

  /** Requests the resize; later calls poll its progress. */
  private Behavior<Command> request() {
    hasNews = isAsking;
    if (!isAsking) {
      isAsking = true;
      context.pipeToSelf(client.resize(world, known, size), Replied::new);
    }
    return Behaviors.same();
  }

  private Behavior<Command> onReplied(Replied replied) {
    isAsking = false;
    if (replied.failure() != null) {
      return fail(replied.failure());
    }
    if (replied.reply() instanceof ResizeReply.Refused refused) {
      return fail(new MeshException(refused.refusal().toString()));
    }
    known = before.withOutermostSize(size);
    isChange |= !known.equals(before);
    ResizeReply.Resized resized = (ResizeReply.Resized) replied.reply();
    if (!resized.failures().isEmpty()) {
      return giveUp("a rank has failed", resized.failures());
    }
    if (resized.remaining().isEmpty() && !isChange) {
      return fail("it already has the shape " + known + "; choose a different size");
    }
    isChange = true;
    if (resized.remaining().isEmpty()) {
      context.pipeToSelf(client.snapshot(SnapshotFilter.world(world)), SnapshotReceived::new);
      return Behaviors.same();
    }
    if (!resized.remaining().equals(remaining)) {
      remaining = resized.remaining();
      timers.startSingleTimer(new Idle(), idleTimeout);
    } else if (!timers.isTimerActive(new Idle())) {
      return giveUp("no progress for " + idleTimeout.toMillis() + " ms", remaining);
    }
    return hasNews ? request() : Behaviors.same();
  }

  private Behavior<Command> onReceived(Received received) {
    List<WorldEvent.Change> changes =
        subscription
            .on(received.message())
            .map(WorldSubscription.Update::changes)
            .orElse(List.of());
    for (WorldEvent.Change change : changes) {
      if (change instanceof WorldEvent.Stopped) {
        return fail("it was stopped during the resize");
      }
      if (change instanceof WorldEvent.Evicted evicted) {
        return fail("it was evicted during the resize" + TerminationCause.lines(evicted.causes()));
      }
    }
    return changes.isEmpty() ? Behaviors.same() : request();
  }

  private Behavior<Command> onSnapshot(SnapshotReceived received) {
    if (received.failure() != null) {
      return fail(received.failure());
    }
    Optional<WorldSnapshot> now = received.snapshot().worlds().stream().findFirst();
    if (now.isEmpty()) {
      return fail("it no longer exists");
    }
    result.complete(now.get());
    return Behaviors.stopped();
  }

  /** Rolls back any new ranks, then fails the request. */
  private Behavior<Command> giveUp(String reason, List<String> lines) {
    String why = reason + TerminationCause.lines(lines);
    if (known.size() <= before.size()) {
      return fail(
          "it has the shape "
              + known
              + ", but not all of its ranks are ready; start the missing hosts, or choose a smaller"
              + " size: "
              + why);
    }
    client
        .resize(world, known, before.dimensions().get(0).size())
        .whenComplete(
            (reply, failure) -> result.completeExceptionally(notGrown(reply, failure, why)));
    return Behaviors.stopped();
  }

  /**
   * @param reply reply to the rollback request
   * @param failure why there is no reply
   */
  private MeshException notGrown(ResizeReply reply, Throwable failure, String why) {
    String state = "it keeps the shape " + before;
    if (failure != null) {
      state = "its shape may still be " + known + " (" + failure.getMessage() + ")";
    } else if (reply instanceof ResizeReply.Refused refused) {
      state = refused.refusal().reason();
    }
    return new MeshException(
        ("world %s: the new ranks did not start, and %s; start the missing hosts or fix the cause, then"
                + " try again: %s")
            .formatted(world, state, why));
  }

  private Behavior<Command> fail(String why) {
    return fail(new MeshException("world " + world + ": " + why));
  }

  private Behavior<Command> fail(Throwable why) {
    result.completeExceptionally(why);
    return Behaviors.stopped();
  }
}
