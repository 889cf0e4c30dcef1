package io.rankmesh.internal.feed;

import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.Futures;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Coalesces requests, so that the number of readers does not determine the load on the mesh.
 * Callers share a pending request, or the result of one that was sent less than a second ago.
 * Thread-safe.
 */
public final class ReplyCache<T> {
  private static final long MAX_AGE_NANOS = Duration.ofSeconds(1).toNanos();

  private final Supplier<CompletableFuture<T>> request;
  private final LongSupplier nanoTime;
  private volatile Optional<T> latest = Optional.empty();
  private Optional<CompletableFuture<T>> shared = Optional.empty(); // guarded by this
  private long sentAtNanos; // guarded by this

  public ReplyCache(Supplier<CompletableFuture<T>> request, LongSupplier nanoTime) {
    this.request = request;
    this.nanoTime = nanoTime;
  }

  /** Returns a copy of the shared future, which the caller may complete or cancel. */
  public synchronized CompletableFuture<T> get() {
    long now = nanoTime.getAsLong();
    if (shared.filter(reply -> !reply.isDone() || now - sentAtNanos < MAX_AGE_NANOS).isEmpty()) {
      sentAtNanos = now;
      shared =
          Optional.of(
              request
                  .get()
                  .whenComplete((reply, failure) ->
                      latest = failure == null ? Optional.of(reply) : Optional.empty()));
    }
    return shared.orElseThrow().copy();
  }

  /**
   * Returns the reply, or the previous one if the request takes too long. Never fails.
   *
   * @param timeout counts from the start of the shared request; a later reply is still cached
   * @return empty if the last request that has ended has failed, or if none has ended
   */
  public synchronized CompletableFuture<Optional<T>> getOrLatest(Duration timeout) {
    CompletableFuture<Optional<T>> reply = Futures.attempt(get());
    long leftNanos = timeout.toNanos() - (nanoTime.getAsLong() - sentAtNanos);
    return Background.completeOnTimeout(reply, latest, Duration.ofNanos(leftNanos));
  }

  /** Returns the reply to the last request that has ended, without sending one. */
  public Optional<T> latest() {
    return latest;
  }
}
