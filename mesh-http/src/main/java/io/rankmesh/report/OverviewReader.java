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
  private final LatestReply<List<FinishedWorld>> finished;
  private volatile Map<WorldId, WorldStacks> stacks = Map.of();
  private CompletableFuture<?> reading = CompletableFuture.completedFuture(null); // guarded by this
  private long readAt = System.nanoTime() - STACKS_INTERVAL; // guarded by this

  /** Creates a reader for the matching worlds. */
  public OverviewReader(Mesh mesh, SnapshotFilter filter) {
    this.mesh = mesh;
    this.filter = filter;
    this.usage = new UsageReader(mesh, filter);
    this.finished = new LatestReply<>(mesh, mesh.admin()::finishedWorlds);
  }

  /** Returns the current overview, with what the ranks were doing up to 30 s ago, if known. */
  public CompletableFuture<OverviewReport> read() {
    return overview(
        mesh.snapshot(filter)
            .thenApply(
                system -> {
                  readStacks(system);
                  return system;
                }),
        usage.read(),
        finished.read());
  }

  /** Returns the current overview with what the ranks are doing, if their hosts reply. */
  public CompletableFuture<OverviewReport> readAll() {
    return overview(
        mesh.snapshot(filter).thenCompose(system -> readStacks(system).thenApply(done -> system)),
        usage.await(),
        finished.await());
  }

  private CompletableFuture<OverviewReport> overview(
      CompletableFuture<SystemSnapshot> snapshot,
      CompletableFuture<Optional<Map<WorldId, UsageReport>>> used,
      CompletableFuture<Optional<List<FinishedWorld>>> ended) {
    return CompletableFuture.allOf(snapshot, used, ended)
        .thenApply(done -> overview(snapshot.join(), used.join(), ended.join()));
  }

  private OverviewReport overview(
      SystemSnapshot system,
      Optional<Map<WorldId, UsageReport>> used,
      Optional<List<FinishedWorld>> ended) {
    OverviewReport overview =
        new OverviewReport(system, stacks, used.orElse(Map.of()), WallClock.now())
            .withFinished(
                ended.orElse(List.of()).stream()
                    .filter(one -> filter.matchesWorld(one.world(), one.last().labels()))
                    .toList())
            .withCommands(mesh.admin().commands());
    return used.isPresent() && ended.isPresent() ? overview : overview.withoutRecorder();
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
