package io.rankmesh.internal.client;

import io.rankmesh.MeshException;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Finds an existing world. */
public record WorldLookup(ControlPlaneClient client) {
  /**
   * Returns the world. Fails with {@link MeshException} if it does not exist or a proc is not
   * running.
   */
  public CompletableFuture<WorldSnapshot> live(WorldId world) {
    return find(world)
        .thenApply(
            found -> {
              requireRunning(found, Ranks.ALL);
              return found;
            });
  }

  /** Returns the world's snapshot. Fails with {@link MeshException} if the world does not exist. */
  public CompletableFuture<WorldSnapshot> find(WorldId world) {
    return client
        .snapshot(SnapshotFilter.world(world))
        .thenCompose(
            snapshot ->
                snapshot.worlds().isEmpty()
                    ? client
                        .snapshot(SnapshotFilter.all())
                        .thenCompose(all -> CompletableFuture.failedFuture(unknown(world, all)))
                    : CompletableFuture.completedFuture(snapshot.worlds().get(0)));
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
      throw new MeshException(
          "world %s: it is %s, not LIVE; wait for it, or stop it and create it again%s"
              .formatted(world.world(), world.status(), TerminationCause.lines(missing)));
    }
  }
}
