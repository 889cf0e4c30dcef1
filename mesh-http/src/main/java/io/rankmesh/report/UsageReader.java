package io.rankmesh.report;

import io.rankmesh.Mesh;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldUsage;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Reads the resource usage of worlds for reports that are useful without it. It never fails: if the
 * recorder does not reply, the result is empty. Thread-safe.
 */
public final class UsageReader {
  /** How long a view that refreshes itself waits. A later reply is used by the next refresh. */
  private static final long PATIENCE_MS = 1000;

  private final Mesh mesh;
  private final SnapshotFilter filter;
  private volatile Map<WorldId, UsageReport> latest = Map.of();
  private CompletableFuture<?> reading = CompletableFuture.completedFuture(null); // guarded by this

  /** Creates a reader for the matching worlds. */
  public UsageReader(Mesh mesh, SnapshotFilter filter) {
    this.mesh = mesh;
    this.filter = filter;
  }

  /** Returns the usage within a second. If the recorder takes longer, it is the previous result. */
  public CompletableFuture<Map<WorldId, UsageReport>> read() {
    return await().completeOnTimeout(latest, PATIENCE_MS, TimeUnit.MILLISECONDS);
  }

  /** Returns the usage when the recorder has replied, or the request has timed out. */
  public synchronized CompletableFuture<Map<WorldId, UsageReport>> await() {
    if (reading.isDone()) {
      reading =
          mesh.admin()
              .usage(filter)
              .exceptionally(noReply -> List.of())
              .thenAccept(worlds -> latest = reports(worlds));
    }
    return reading.thenApply(done -> latest);
  }

  private static Map<WorldId, UsageReport> reports(List<WorldUsage> worlds) {
    return worlds.stream()
        .collect(Collectors.toUnmodifiableMap(WorldUsage::world, UsageReport::new));
  }
}
