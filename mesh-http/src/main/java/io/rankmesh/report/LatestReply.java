package io.rankmesh.report;

import io.rankmesh.Mesh;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Repeats a request to the recorder for a report that is useful without it. It never fails: without
 * a reply, the result is empty. Thread-safe.
 */
final class LatestReply<T> {
  static final String NO_REPLY = "the recorder does not reply";

  /** How long a view that refreshes itself waits. A later reply is used by the next refresh. */
  private static final long REFRESH_MS = 1000;

  /** How many times {@code mesh.client.inspect-timeout} a single report waits. */
  private static final int INSPECT_TIMEOUTS = 3;

  private final Mesh mesh;
  private final Supplier<CompletableFuture<T>> request;
  private volatile Optional<T> latest = Optional.empty();
  private CompletableFuture<?> reading = CompletableFuture.completedFuture(null); // guarded by this

  LatestReply(Mesh mesh, Supplier<CompletableFuture<T>> request) {
    this.mesh = mesh;
    this.request = request;
  }

  /** Returns how long a single report waits for the recorder. */
  static Duration patience(Mesh mesh) {
    return mesh.system()
        .settings()
        .config()
        .getDuration("mesh.client.inspect-timeout")
        .multipliedBy(INSPECT_TIMEOUTS);
  }

  /** Returns the reply within a second. If the recorder takes longer, it is the previous one. */
  CompletableFuture<Optional<T>> read() {
    return within(REFRESH_MS);
  }

  /** Like {@link #read}, but with the {@link #patience} of a single report. */
  CompletableFuture<Optional<T>> await() {
    return within(patience(mesh).toMillis());
  }

  private synchronized CompletableFuture<Optional<T>> within(long millis) {
    if (reading.isDone()) {
      reading = request.get().handle((reply, noReply) -> latest = Optional.ofNullable(reply));
    }
    return reading
        .thenApply(done -> latest)
        .completeOnTimeout(latest, millis, TimeUnit.MILLISECONDS);
  }
}
