package io.rankmesh.report;

import io.rankmesh.Mesh;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Caches the reply to an optional request to the recorder, with at most one request in flight. If
 * the request fails, the result is empty. Thread-safe.
 */
final class LatestReply<T> {
  static final String NO_REPLY = "the recorder does not reply";

  /** The timeout of a live view. A later reply is cached for the next refresh. */
  private static final long REFRESH_MS = 1000;

  /** The timeout of a one-off report, as a multiple of {@code mesh.client.inspect-timeout}. */
  private static final int INSPECT_TIMEOUTS = 3;

  private final Mesh mesh;
  private final Supplier<CompletableFuture<T>> request;
  private volatile Optional<T> latest = Optional.empty();
  private CompletableFuture<?> reading = CompletableFuture.completedFuture(null); // guarded by this

  LatestReply(Mesh mesh, Supplier<CompletableFuture<T>> request) {
    this.mesh = mesh;
    this.request = request;
  }

  /** Returns how long a one-off report waits for the recorder. */
  static Duration timeout(Mesh mesh) {
    return mesh.system()
        .settings()
        .config()
        .getDuration("mesh.client.inspect-timeout")
        .multipliedBy(INSPECT_TIMEOUTS);
  }

  /** Returns the reply, or the previous one if the recorder takes longer than a second. */
  CompletableFuture<Optional<T>> read() {
    return within(REFRESH_MS);
  }

  /** Like {@link #read}, but with the {@link #timeout} of a one-off report. */
  CompletableFuture<Optional<T>> await() {
    return within(timeout(mesh).toMillis());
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
