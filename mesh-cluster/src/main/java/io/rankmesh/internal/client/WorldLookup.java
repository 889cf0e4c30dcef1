package io.rankmesh.internal.client;

import akka.pattern.Patterns;
import io.rankmesh.MeshException;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds an existing world. */
public record WorldLookup(ControlPlaneClient client) {
  /**
   * Returns the world, after waiting for ranks that a planned change is restarting. Fails with
   * {@link MeshException} if it does not exist or a proc is not running.
   */
  public CompletableFuture<WorldSnapshot> live(WorldId world) {
    return await(world, found -> !isRestartingAsPlanned(found), Duration.ZERO)
        .thenApply(
            found -> {
              requireRunning(found, Ranks.ALL);
              return found;
            });
  }

  private static boolean isRestartingAsPlanned(WorldSnapshot world) {
    return world.status() instanceof WorldStatus.Updating && !Ranks.ALL.missing(world).isEmpty();
  }

  /**
   * Returns the world once it meets a condition, or as it is when the time that a planned change
   * may take has passed.
   *
   * @param waited the time so far
   */
  CompletableFuture<WorldSnapshot> await(
      WorldId world, Predicate<WorldSnapshot> condition, Duration waited) {
    Duration interval = client.settings().retryInterval();
    return find(world)
        .thenCompose(
            found ->
                condition.test(found)
                        || waited.compareTo(Rollout.idleTimeout(client, List.of(found))) > 0
                    ? CompletableFuture.completedFuture(found)
                    : Patterns.after(
                        interval,
                        client.system(),
                        () -> await(world, condition, waited.plus(interval))));
  }

  /** Returns the world's snapshot. Fails with {@link MeshException} if the world does not exist. */
  public CompletableFuture<WorldSnapshot> find(WorldId world) {
    return client
        .snapshot(SnapshotFilter.world(world))
        .thenCompose(
            snapshot ->
                snapshot.worlds().isEmpty()
                    ? missing(world).thenCompose(CompletableFuture::failedFuture)
                    : CompletableFuture.completedFuture(snapshot.worlds().get(0)));
  }

  private CompletableFuture<MeshException> missing(WorldId world) {
    return client
        .snapshot(SnapshotFilter.all())
        .thenCombine(
            client.finished(world, Optional.empty()),
            (all, finished) ->
                finished
                    .map(known -> new MeshException(known.noLongerExists(client.commands())))
                    .orElseGet(() -> unknown(world, all)));
  }

  public static MeshException unknown(WorldId world, SystemSnapshot all) {
    String known =
        all.worlds().isEmpty()
            ? "no worlds exist; create it first"
            : "existing worlds: "
                + all.worlds().stream()
                    .map(other -> other.world().name())
                    .collect(Collectors.joining(", "));
    return new MeshException("world " + world + ": there is no such world; " + known);
  }

  /**
   * Checks that the procs of these ranks have joined and are alive. A world that is UNHEALTHY only
   * because an actor has failed passes.
   *
   * @throws MeshException if a rank is not running; lists the progress of each such rank or why it
   *     was lost
   */
  public static void requireRunning(WorldSnapshot world, Ranks ranks) {
    List<String> missing = ranks.missing(world);
    if (world.status() instanceof WorldStatus.AwaitingCreation || !missing.isEmpty()) {
      String remedy =
          world.status() instanceof WorldStatus.Updating
              ? "try again when its ranks have restarted"
              : "wait for it, or stop it and create it again";
      throw new MeshException(
          "world %s: it is %s, not LIVE; %s%s"
              .formatted(world.world(), world.status(), remedy, TerminationCause.lines(missing)));
    }
  }
}
