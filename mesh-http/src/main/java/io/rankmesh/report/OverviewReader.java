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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Reads the overview of a mesh. Sampling the stacks of all ranks is expensive, so {@link #read}
 * caches them for 30 s, and waits at most 3 s for a world that is not in the cache. Thread-safe.
 */
public final class OverviewReader {
  private static final Duration STACKS_TIMEOUT = Duration.ofSeconds(3);

  private final Mesh mesh;
  private final SnapshotFilter filter;
  private final UsageReader usage;
  private final LatestReply<List<FinishedWorld>> finished;
  private final LatestStacks stacks;

  /** Creates a reader for the matching worlds. */
  public OverviewReader(Mesh mesh, SnapshotFilter filter) {
    this.mesh = mesh;
    this.filter = filter;
    this.usage = new UsageReader(mesh, filter);
    this.finished = new LatestReply<>(mesh, mesh.admin()::finishedWorlds);
    this.stacks =
        new LatestStacks(
            world -> mesh.admin().stacks(SliceName.all(world)), STACKS_TIMEOUT, System::nanoTime);
  }

  /** Returns the overview for a live view. Its stacks, if any, are at most 60 s old. */
  public CompletableFuture<OverviewReport> read() {
    return overview(stacks::read, usage.read(), finished.read());
  }

  /** Returns the overview for a one-off report, with fresh stacks from the hosts that reply. */
  public CompletableFuture<OverviewReport> readAll() {
    return overview(stacks::readOnce, usage.await(), finished.await());
  }

  private CompletableFuture<OverviewReport> overview(
      Function<List<WorldSnapshot>, CompletableFuture<Map<WorldId, WorldStacks>>> readStacks,
      CompletableFuture<Optional<Map<WorldId, UsageReport>>> used,
      CompletableFuture<Optional<List<FinishedWorld>>> ended) {
    CompletableFuture<SystemSnapshot> snapshot = mesh.snapshot(filter);
    CompletableFuture<Map<WorldId, WorldStacks>> doing =
        snapshot.thenCompose(system -> readStacks.apply(system.worlds()));
    return CompletableFuture.allOf(doing, used, ended)
        .thenApply(done -> overview(snapshot.join(), doing.join(), used.join(), ended.join()));
  }

  private OverviewReport overview(
      SystemSnapshot system,
      Map<WorldId, WorldStacks> doing,
      Optional<Map<WorldId, UsageReport>> used,
      Optional<List<FinishedWorld>> ended) {
    OverviewReport overview =
        new OverviewReport(system, doing, used.orElse(Map.of()), WallClock.now())
            .with(
                ended.orElse(List.of()).stream()
                    .filter(one -> filter.matchesWorld(one.world(), one.last().labels()))
                    .toList(),
                mesh.admin().commands());
    return used.isPresent() && ended.isPresent() ? overview : overview.withoutRecorder();
  }
}
