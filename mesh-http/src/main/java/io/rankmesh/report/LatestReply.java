package io.rankmesh.report;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Repeats a request to the recorder for a report that is useful without it. It never fails: without
 * a reply, the result is empty. Thread-safe.
 */
final class LatestReply<T> {
  /** How long a view that refreshes itself waits. A later reply is used by the next refresh. */
  private static final long PATIENCE_MS = 1000;

  private final Supplier<CompletableFuture<List<T>>> request;
  private volatile List<T> latest = List.of();
  private CompletableFuture<?> reading = CompletableFuture.completedFuture(null); // guarded by this

  LatestReply(Supplier<CompletableFuture<List<T>>> request) {
    this.request = request;
  }

  /** Returns the reply within a second. If the recorder takes longer, it is the previous one. */
  CompletableFuture<List<T>> read() {
    return await().completeOnTimeout(latest, PATIENCE_MS, TimeUnit.MILLISECONDS);
  }

  /** Completes when the recorder has replied, or the request has timed out. */
  synchronized CompletableFuture<List<T>> await() {
    if (reading.isDone()) {
      reading = request.get().exceptionally(noReply -> List.of()).thenAccept(all -> latest = all);
    }
    return reading.thenApply(done -> latest);
  }
}
