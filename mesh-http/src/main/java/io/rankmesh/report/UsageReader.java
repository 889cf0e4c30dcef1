package io.rankmesh.report;

import io.rankmesh.Mesh;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldUsage;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Reads the resource usage of worlds for reports in which it is optional. If the recorder does not
 * reply, the result is empty. Thread-safe.
 */
public final class UsageReader {
  /** The message for an empty result. */
  public static final String UNKNOWN = "usage is unknown: " + LatestReply.NO_REPLY;

  private final LatestReply<Map<WorldId, UsageReport>> usage;

  /** Creates a reader for the matching worlds. */
  public UsageReader(Mesh mesh, SnapshotFilter filter) {
    this.usage =
        new LatestReply<>(mesh, () -> mesh.admin().usage(filter).thenApply(UsageReader::reports));
  }

  /** Returns the usage, or the previous result if the recorder takes longer than a second. */
  public CompletableFuture<Optional<Map<WorldId, UsageReport>>> read() {
    return usage.read();
  }

  /** Like {@link #read}, but waits a few seconds. For one-off reports. */
  public CompletableFuture<Optional<Map<WorldId, UsageReport>>> await() {
    return usage.await();
  }

  private static Map<WorldId, UsageReport> reports(List<WorldUsage> worlds) {
    return worlds.stream()
        .collect(Collectors.toUnmodifiableMap(WorldUsage::world, UsageReport::new));
  }
}
