package io.rankmesh.internal.view;

import io.rankmesh.Mesh;
import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.internal.diagnostics.WorldUsage;
import io.rankmesh.internal.feed.ReplyCache;
import io.rankmesh.internal.settings.Settings;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Reads the state of a mesh. Sampling the stacks of all ranks is expensive, so {@link #read} caches
 * them for 30 s, and waits at most 3 s for a world that is not in the cache. Thread-safe.
 */
public final class OverviewReader {
  /** The reason why usage, timelines or finished worlds are missing. */
  public static final String NO_REPLY = "the recorder does not reply";

  /** How long a live view waits for the recorder. */
  static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration STACKS_TIMEOUT = Duration.ofSeconds(3);

  /**
   * How long a command waits for the recorder to reply, as a multiple of {@code
   * mesh.client.inspect-timeout}.
   */
  private static final int INSPECT_TIMEOUTS = 3;

  private final Mesh mesh;
  private final SnapshotFilter filter;
  private final ReplyCache<Map<WorldId, WorldUsage>> usage;
  private final ReplyCache<List<FinishedWorld>> finished;
  private final LatestStacks stacks;

  /** Creates a reader for the matching worlds. */
  public OverviewReader(Mesh mesh, SnapshotFilter filter) {
    this.mesh = mesh;
    this.filter = filter;
    this.usage = new ReplyCache<>(this::requestUsage, System::nanoTime);
    this.finished = new ReplyCache<>(this::requestFinished, System::nanoTime);
    this.stacks =
        new LatestStacks(
            world -> mesh.admin().stacks(SliceName.all(world)), STACKS_TIMEOUT, System::nanoTime);
  }

  private CompletableFuture<Map<WorldId, WorldUsage>> requestUsage() {
    return mesh.admin()
        .usage(filter)
        .thenApply(all -> all.stream().collect(Collectors.toMap(WorldUsage::world, one -> one)));
  }

  private CompletableFuture<List<FinishedWorld>> requestFinished() {
    return mesh.admin()
        .finishedWorlds()
        .thenApply(all -> all.stream().filter(one -> filter.matches(one.last())).toList());
  }

  /** Returns how long a command waits for the recorder. */
  static Duration commandTimeout(Mesh mesh) {
    return Settings.at(mesh.system().settings().config(), "mesh.client")
        .positiveDuration("inspect-timeout")
        .multipliedBy(INSPECT_TIMEOUTS);
  }

  /** Returns the state for a live view. Its stacks, if any, are at most 60 s old. */
  public CompletableFuture<MeshReading> read() {
    return read(stacks::read, REFRESH_TIMEOUT);
  }

  /** Returns the state for a command, with fresh stacks from the hosts that reply. */
  public CompletableFuture<MeshReading> readOnce() {
    return read(stacks::readOnce, commandTimeout(mesh));
  }

  /** Returns the usage for a command; empty if the recorder does not reply. */
  public CompletableFuture<Optional<Map<WorldId, WorldUsage>>> readUsage() {
    return usage.getOrLatest(commandTimeout(mesh));
  }

  /** Returns the finished worlds, newest first; none if the recorder does not reply. */
  CompletableFuture<List<FinishedWorld>> readFinished() {
    return finished.getOrLatest(commandTimeout(mesh)).thenApply(all -> all.orElse(List.of()));
  }

  private CompletableFuture<MeshReading> read(
      Function<List<WorldSnapshot>, CompletableFuture<Map<WorldId, WorldStacks>>> readStacks,
      Duration timeout) {
    var used = usage.getOrLatest(timeout);
    var ended = finished.getOrLatest(timeout);
    var snapshot = mesh.snapshot(filter);
    var doing = snapshot.thenCompose(system -> readStacks.apply(system.worlds()));
    return CompletableFuture.allOf(doing, used, ended)
        .thenApply(done ->
            new MeshReading(
                snapshot.join(),
                doing.join(),
                used.join(),
                ended.join(),
                mesh.admin().commands(),
                WallClock.now()));
  }
}
