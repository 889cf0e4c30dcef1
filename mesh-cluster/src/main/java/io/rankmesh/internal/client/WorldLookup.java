package io.rankmesh.internal.client;

import akka.Done;
import io.rankmesh.MeshException;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.cache.CachedRank;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.client.WaitLimits.Timeout;
import io.rankmesh.internal.error.ErrorText;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Finds an existing world. */
public record WorldLookup(ControlPlaneClient client) {
  /**
   * The {@link Goal} of a lookup: all ranks run. It waits only for ranks that are restarting on
   * request.
   */
  private record Settled(WaitLimits limits) implements Goal<CachedWorld, Done> {
    @Override
    public Verdict<Done> judge(CachedWorld world, Instant now) {
      if (world.end().isPresent()) {
        return new Verdict.Failed<>("world " + world.id() + ": it " + world.end().get().how());
      } else if (world.summary().isStopping()) {
        return new Verdict.Failed<>(notLive(world.summary()));
      } else if (world.notAlive().allMatch(CachedRank::isHealthy)) {
        return new Verdict.Reached<>(Done.getInstance());
      }
      return world.summary().status() instanceof WorldStatus.Updating
          ? new Verdict.Pending<>(world)
          : new Verdict.Failed<>(notLive(world.toSnapshot()));
    }

    @Override
    public String timedOut(Timeout expired, CachedWorld world) {
      return notLive(world.toSnapshot());
    }
  }

  /**
   * Returns the watch of the world, after waiting for ranks that are restarting on request. Fails
   * with {@link MeshException} if it does not exist or a proc is not running.
   */
  public CompletableFuture<WorldWatch> live(WorldId world) {
    return find(world).thenCompose(this::settled);
  }

  CompletableFuture<WorldWatch> settled(WorldSnapshot found) {
    if (!(found.status() instanceof WorldStatus.Updating)) {
      requireRunning(found);
    }
    WorldWatch watch = client.watch(found.ref());
    Settled goal =
        new Settled(WaitLimits.total(new ChangeRequests(client).idleTimeout(List.of(found))));
    return WorldWaiter.follow(watch, goal).thenApply(done -> watch);
  }

  /** Returns the world's snapshot. Fails with {@link MeshException} if the world does not exist. */
  public CompletableFuture<WorldSnapshot> find(WorldId world) {
    return client
        .snapshot(world)
        .thenCompose(found ->
            found
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> missing(world).thenCompose(CompletableFuture::failedFuture)));
  }

  private CompletableFuture<MeshException> missing(WorldId world) {
    return client
        .snapshot(SnapshotFilter.all())
        .thenCombine(
            client.finished(world, Optional.empty()),
            (all, finished) ->
                finished
                    .map(last -> new MeshException(last.noLongerExists(client.commands())))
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
    if (world.status() instanceof WorldStatus.AwaitingCreation
        || !Ranks.ALL.missing(world).isEmpty()) {
      throw new MeshException(notLive(world));
    }
  }

  private static String notLive(WorldSnapshot world) {
    if (world.isStopping()) {
      return "world %s: it is being stopped; create it again afterwards%s"
          .formatted(world.world(), ErrorText.indented(world.causes().lines()));
    }
    String remedy =
        world.status() instanceof WorldStatus.Updating
            ? "try again when its ranks have restarted"
            : world.status().isOver()
                ? "its programs have exited, so stop it and create it again"
                : "wait for it, or stop it and create it again";
    return "world %s: it is %s, not LIVE; %s%s"
        .formatted(
            world.world(), world.status(), remedy, ErrorText.indented(Ranks.ALL.missing(world)));
  }
}
