package io.rankmesh.report;

import io.rankmesh.Mesh;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldUsage;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Reads the resource usage of worlds for reports that are useful without it. It never fails: if the
 * recorder does not reply, the result is empty. Thread-safe.
 */
public final class UsageReader {
  private final LatestReply<WorldUsage> usage;

  /** Creates a reader for the matching worlds. */
  public UsageReader(Mesh mesh, SnapshotFilter filter) {
    this.usage = new LatestReply<>(() -> mesh.admin().usage(filter));
  }

  /** Returns the usage within a second. If the recorder takes longer, it is the previous result. */
  public CompletableFuture<Map<WorldId, UsageReport>> read() {
    return usage.read().thenApply(UsageReader::reports);
  }

  /** Returns the usage when the recorder has replied, or the request has timed out. */
  public CompletableFuture<Map<WorldId, UsageReport>> await() {
    return usage.await().thenApply(UsageReader::reports);
  }

  private static Map<WorldId, UsageReport> reports(List<WorldUsage> worlds) {
    return worlds.stream()
        .collect(Collectors.toUnmodifiableMap(WorldUsage::world, UsageReport::new));
  }
}
