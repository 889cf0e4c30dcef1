package io.rankmesh.http;

import io.rankmesh.Mesh;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.internal.feed.SharedRequest;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Checks whether the control plane replies to this node in time. Thread-safe. */
final class ReadinessCheck {
  /** Matches no world, which gives the shortest reply. */
  private static final SnapshotFilter NOTHING = SnapshotFilter.world(WorldId.SYSTEM);

  private final SharedRequest<SystemSnapshot> request;
  private final Duration timeout;

  ReadinessCheck(Mesh mesh, Duration timeout) {
    this.request = new SharedRequest<>(() -> mesh.snapshot(NOTHING), System::nanoTime);
    this.timeout = timeout;
  }

  /** Completes within the timeout, and never fails. */
  CompletableFuture<Boolean> get() {
    return request
        .get()
        .handle((reply, failure) -> failure == null)
        .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS);
  }
}
