package io.rankmesh.internal.compute.closure;

import akka.Done;
import akka.actor.Cancellable;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.rankmesh.Reply;
import io.rankmesh.WorldSlice;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.internal.client.ClientSettings;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.compute.transport.Connections;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.protocol.Timeouts;
import io.rankmesh.internal.settings.MeshProps;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Keeps the {@link DriverSession}s of a driver alive on the ranks that it has used, and ends them
 * when its ActorSystem shuts down. Thread-safe.
 */
public final class SessionRenewer {
  /**
   * How long an exiting driver waits for its ranks to clean up. A rank that is not notified ends
   * the driver's {@link DriverSession} after the session timeout.
   */
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(2);

  private final ActorRef<CodeServer.Command> driver;
  private final Duration interval;
  private final Supplier<List<String>> unreachable;
  private final Map<List<?>, WorldSlice> used = new ConcurrentHashMap<>();

  /**
   * Starts a timer that renews the driver's {@link DriverSession}s on the ranks.
   *
   * @param unreachable returns the ids of the RankLocals that were garbage collected since its last
   *     call
   */
  SessionRenewer(
      ActorSystem<?> system,
      ActorRef<CodeServer.Command> driver,
      Supplier<List<String>> unreachable) {
    this.driver = driver;
    this.unreachable = unreachable;
    this.interval = ClientSettings.from(system.settings().config()).ownerTimeout().dividedBy(3);
    system
        .scheduler()
        .scheduleWithFixedDelay(interval, interval, this::renew, MeshProps.executor(system));
    atExit(
        system,
        () ->
            CompletableFuture.allOf(
                used.values().stream().map(this::release).toArray(CompletableFuture[]::new)));
  }

  /**
   * Starts renewing the driver's {@link DriverSession}s on these ranks, and returns the session
   * timeout: how long they last without renewal. That is twice the owner timeout of the driver's
   * actors, because RankLocal values are costly to recreate.
   */
  Duration add(WorldSlice ranks) {
    List<?> key = List.of(ranks.ref(), ranks.slice());
    used.putIfAbsent(key, ranks);
    Connections.get(ranks.system()).keepOpenFor(key, () -> used.containsKey(key));
    WorldClient world = ranks.unwrap(WorldClient.class);
    return world.controlPlaneClient().ownerTimeout(ranks.ref()).multipliedBy(2);
  }

  void renew() {
    List<String> keys = unreachable.get();
    used.values().forEach(ranks -> send(ranks, keys, false));
  }

  /**
   * Ends the driver's sessions on these ranks. First checks that the ranks are running, because the
   * world may just have been stopped.
   */
  private CompletableFuture<?> release(WorldSlice ranks) {
    return Background.completeOnTimeout(
            ranks.whenRunning(), Done.getInstance(), EXIT_TIMEOUT.dividedBy(2))
        .thenCompose(running -> send(ranks, List.of(), true));
  }

  private CompletableFuture<Void> send(WorldSlice ranks, List<String> keys, boolean isLast) {
    return ranks
        .actors(Sessions.NAME, Sessions.Command.class)
        .ask(Sessions.Renewed.class, replyTo -> new Sessions.Renew(driver, keys, isLast, replyTo))
        // A rank skips an expired request, but a late renewal is of use while the session lasts.
        .withTimeout(Timeouts.limited(interval.multipliedBy(6)))
        .gather()
        .thenAccept(gathered -> {
          if (gathered.replies().get(0) instanceof Reply.Failure<?> failure
              && failure.cause() instanceof FailureCause.WorldTerminated) {
            used.values().remove(ranks);
          }
        });
  }

  /** Runs an action when a driver shuts down, after the application's own work and requests. */
  public static Cancellable atExit(ActorSystem<?> system, Supplier<CompletableFuture<?>> action) {
    return CoordinatedShutdown.get(system)
        .addCancellableTask(
            CoordinatedShutdown.PhaseBeforeClusterShutdown(),
            "mesh-compute",
            () ->
                Background.completeOnTimeout(
                    Futures.attempt(action.get()).thenApply(any -> Done.getInstance()),
                    Done.getInstance(),
                    EXIT_TIMEOUT));
  }
}
