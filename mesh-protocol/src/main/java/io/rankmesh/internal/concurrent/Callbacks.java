package io.rankmesh.internal.concurrent;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs the application's callbacks on threads that they may block. An instance runs its callbacks
 * one at a time and in order. Thread-safe.
 */
public final class Callbacks implements Executor {
  private static final Executor POOL =
      ElasticPool.unbounded(
          "mesh-callback", Math.min(16, Runtime.getRuntime().availableProcessors() + 1));

  private final Executor threads;
  private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
  private final AtomicInteger unfinished = new AtomicInteger();

  /**
   * The result of {@link #forCaller}, which each method of the API returns as it is. A stage that
   * is derived from it does not have this type, because another thread may complete that stage.
   */
  public static class CallerFuture<T> extends CompletableFuture<T> {
    protected CallerFuture() {}
  }

  /** Creates a queue of callbacks on an executor that adds threads for the blocked ones. */
  public Callbacks(Executor threads) {
    this.threads = threads;
  }

  /** Returns an executor for concurrent callbacks, which get the caller's context class loader. */
  public static Executor threads() {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    return callback ->
        POOL.execute(
            () -> {
              Thread.currentThread().setContextClassLoader(loader);
              try {
                callback.run();
              } finally {
                Thread.currentThread().setContextClassLoader(Callbacks.class.getClassLoader());
              }
            });
  }

  /**
   * Returns a copy of a future for the application, whose dependent actions then run on no thread
   * of an actor or link. If the application completes or cancels the copy, the original is
   * cancelled.
   */
  public static <T> CompletableFuture<T> forCaller(CompletableFuture<T> future) {
    return forCaller(future, new CallerFuture<>());
  }

  /** Like {@link #forCaller(CompletableFuture)}, with a new instance of a subclass as the copy. */
  public static <T> CompletableFuture<T> forCaller(
      CompletableFuture<T> future, CallerFuture<T> copy) {
    Background.copy(future, copy, threads());
    Futures.always(copy, () -> future.cancel(false));
    return copy;
  }

  /** Queues a callback, which must handle its own exceptions. */
  @Override
  public void execute(Runnable callback) {
    queue.add(callback);
    if (unfinished.getAndIncrement() == 0) {
      threads.execute(this::runQueued);
    }
  }

  private void runQueued() {
    do {
      queue.remove().run();
    } while (unfinished.decrementAndGet() > 0);
  }
}
