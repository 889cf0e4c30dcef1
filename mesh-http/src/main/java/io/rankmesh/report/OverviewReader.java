package io.rankmesh.report;

import io.rankmesh.Mesh;
import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStacks;
import io.rankmesh.protocol.time.WallClock;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the overview of a mesh. Sampling the stacks of all ranks is expensive, so it happens at
 * most every 30 s, and {@link #read} does not wait for it. Thread-safe.
 */
public final class OverviewReader {
  private static final long STACKS_INTERVAL = Duration.ofSeconds(30).toNanos();

  private final Mesh mesh;
  private final SnapshotFilter filter;
  private final UsageReader usage;
  private final LatestReply<FinishedWorld> finished;
  private volatile Map<WorldId, WorldStacks> stacks = Map.of();
  private CompletableFuture<?> reading = CompletableFuture.completedFuture(null); // guarded by this
  private long readAt = System.nanoTime() - STACKS_INTERVAL; // guarded by this

  /** Creates a reader for the matching worlds. */
  public OverviewReader(Mesh mesh, SnapshotFilter filter) {
    this.mesh = mesh;
    this.filter = filter;
    this.usage = new UsageReader(mesh, filter);
    this.finished = new LatestReply<>(mesh.admin()::finishedWorlds);
  }

  /** Returns the current overview, with what the ranks were doing up to 30 s ago, if known. */
  public CompletableFuture<OverviewReport> read() {
    return mesh.snapshot(filter)
        .thenCombine(
            usage.read(),
            (system, used) -> {
              readStacks(system);
              return new OverviewReport(system, stacks, used, WallClock.now());
            })
        .thenCombine(finished.read(), this::withFinished);
  }

  /** Returns the current overview with what the ranks are doing, if their hosts reply. */
  public CompletableFuture<OverviewReport> readAll() {
    return mesh.snapshot(filter)
        .thenCompose(system -> readStacks(system).thenApply(done -> system))
        .thenCombine(
            usage.await(),
            (system, used) -> new OverviewReport(system, stacks, used, WallClock.now()))
        .thenCombine(finished.await(), this::withFinished);
  }

  private OverviewReport withFinished(OverviewReport overview, List<FinishedWorld> all) {
    return overview
        .withFinished(
            all.stream()
                .filter(one -> filter.matchesWorld(one.world(), one.last().labels()))
                .toList())
        .withCommands(mesh.admin().commands());
  }

  private synchronized CompletableFuture<?> readStacks(SystemSnapshot system) {
    long now = System.nanoTime();
    if (reading.isDone() && now - readAt >= STACKS_INTERVAL) {
      readAt = now;
      reading = stacks(system.worlds()).thenAccept(all -> stacks = all);
    }
    return reading;
  }

  private CompletableFuture<Map<WorldId, WorldStacks>> stacks(List<WorldSnapshot> worlds) {
    Map<WorldId, CompletableFuture<Optional<WorldStacks>>> requests = new HashMap<>();
    for (WorldSnapshot world : worlds) {
      if (!world.status().isOver() && !world.procs().isEmpty()) {
        requests.put(
            world.world(),
            mesh.admin()
                .stacks(SliceName.all(world.world()))
                .thenApply(Optional::of)
                .exceptionally(failure -> Optional.empty()));
      }
    }
    return CompletableFuture.allOf(requests.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(
            done -> {
              Map<WorldId, WorldStacks> all = new HashMap<>();
              requests.forEach(
                  (world, one) -> one.join().ifPresent(known -> all.put(world, known)));
              return Map.copyOf(all);
            });
  }
}
