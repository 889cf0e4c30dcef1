package io.rankmesh.internal.feed;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Coalesces requests: callers share a pending request, or the result of one that was sent less than
 * a second ago. Thread-safe.
 */
public final class SharedRequest<T> {
  private static final long MAX_AGE_NANOS = Duration.ofSeconds(1).toNanos();

  private final Supplier<CompletableFuture<T>> request;
  private final LongSupplier nanoTime;
  private Optional<CompletableFuture<T>> latest = Optional.empty();
  private long since;

  public SharedRequest(Supplier<CompletableFuture<T>> request, LongSupplier nanoTime) {
    this.request = request;
    this.nanoTime = nanoTime;
  }

  /** Returns a copy of the shared future, which the caller may complete or cancel. */
  public synchronized CompletableFuture<T> get() {
    long now = nanoTime.getAsLong();
    CompletableFuture<T> shared =
        latest
            .filter(one -> !one.isDone() || now - since < MAX_AGE_NANOS)
            .orElseGet(
                () -> {
                  since = now;
                  return request.get();
                });
    latest = Optional.of(shared);
    return shared.copy();
  }
}
