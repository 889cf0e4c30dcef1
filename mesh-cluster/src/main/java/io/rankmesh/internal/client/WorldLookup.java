package io.rankmesh.internal.client;

import io.rankmesh.MeshException;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.client.Verdict.Pending;
import io.rankmesh.internal.client.Verdict.Reached;
import io.rankmesh.internal.client.WaitLimits.Timeout;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldId.WorldRef;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Finds an existing world. */
public record WorldLookup(ControlPlaneClient client) {
  /** The goal that no planned change is restarting ranks of a world. */
  private record Settled(WaitLimits limits) implements Goal<WorldSnapshot, WorldSnapshot> {
    @Override
    public Verdict<WorldSnapshot> onState(WorldSnapshot world, Instant now) {
      return isRestartingAsPlanned(world)
          ? new Pending<>(Ranks.ALL.missing(world))
          : new Reached<>(world);
    }

    @Override
    public String timedOut(Timeout expired, WorldSnapshot world) {
      return notLive(world, Ranks.ALL.missing(world));
    }
  }

  /**
   * Returns the world, after waiting for ranks that a planned change is restarting. Fails with
   * {@link MeshException} if it does not exist or a proc is not running.
   */
  public CompletableFuture<WorldSnapshot> live(WorldId world) {
    return find(world)
        .thenCompose(this::settled)
        .thenApply(
            found -> {
              requireRunning(found);
              return found;
            });
  }

  private static boolean isRestartingAsPlanned(WorldSnapshot world) {
    return world.status() instanceof WorldStatus.Updating && !Ranks.ALL.missing(world).isEmpty();
  }

  private CompletableFuture<WorldSnapshot> settled(WorldSnapshot found) {
    if (!isRestartingAsPlanned(found)) {
      return CompletableFuture.completedFuture(found);
    }
    WorldRef world = found.ref();
    Settled goal = new Settled(WaitLimits.total(new Rollouts(client).idleTimeout(List.of(found))));
    return WorldWaiter.follow(
        SnapshotFilter.world(world), new WorldWaiter.Wait<>(client, goal, () -> find(world)));
  }

  /** Returns the world's snapshot. Fails with {@link MeshException} if the world does not exist. */
  public CompletableFuture<WorldSnapshot> find(WorldId world) {
    return client
        .snapshot(world)
        .thenCompose(
            found ->
                found
                    .map(CompletableFuture::completedFuture)
                    .orElseGet(() -> missing(world).thenCompose(CompletableFuture::failedFuture)));
  }

  /** Returns the world's snapshot. Fails with {@link MeshException} if the world has terminated. */
  CompletableFuture<WorldSnapshot> find(WorldRef world) {
    return client
        .snapshot(SnapshotFilter.world(world))
        .thenApply(
            state ->
                state.worlds().stream()
                    .findFirst()
                    .orElseThrow(
                        () ->
                            new MeshException(
                                "world "
                                    + world
                                    + ": it "
                                    + client.whyMissing(world, state).how())));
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
   * Checks that all procs have joined and are alive. A world that is UNHEALTHY only because an
   * actor has failed passes.
   *
   * @throws MeshException if a rank is not running; lists the progress of each such rank or why it
   *     was lost
   */
  static void requireRunning(WorldSnapshot world) {
    List<String> missing = Ranks.ALL.missing(world);
    if (world.status() instanceof WorldStatus.AwaitingCreation || !missing.isEmpty()) {
      throw new MeshException(notLive(world, missing));
    }
  }

  private static String notLive(WorldSnapshot world, List<String> missing) {
    String remedy =
        world.status() instanceof WorldStatus.Updating
            ? "try again when its ranks have restarted"
            : "wait for it, or stop it and create it again";
    return "world %s: it is %s, not LIVE; %s%s"
        .formatted(world.world(), world.status(), remedy, TerminationCause.lines(missing));
  }
}
