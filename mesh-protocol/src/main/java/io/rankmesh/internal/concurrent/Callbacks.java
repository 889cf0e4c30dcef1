package io.rankmesh.internal.concurrent;

import io.rankmesh.internal.telemetry.Trace;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Runs the application's callbacks on threads that they may block. Thread-safe. */
public final class Callbacks {
  private static final Executor POOL =
      SharedPool.start(
          "mesh-callback", Math.min(16, Runtime.getRuntime().availableProcessors() + 1));

  /**
   * A future that one of the {@link #threads} completes. Each method of the API returns one. A
   * stage that is derived from it does not have this type, because another thread may complete that
   * stage.
   */
  public static class CallerFuture<T> extends CompletableFuture<T> {}

  private Callbacks() {}

  /** Returns an executor for concurrent callbacks, which get the caller's context class loader. */
  public static Executor threads() {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    return callback ->
        POOL.execute(() -> {
          Thread.currentThread().setContextClassLoader(loader);
          try {
            callback.run();
          } finally {
            Thread.currentThread().setContextClassLoader(Callbacks.class.getClassLoader());
          }
        });
  }

  /**
   * Returns a copy of a future for the application, whose dependent actions then run in the
   * caller's trace, and on no thread of an actor or link. If the application completes or cancels
   * the copy, the original is cancelled.
   */
  public static <T> CompletableFuture<T> forCaller(CompletableFuture<T> future) {
    return forCaller(future, new CallerFuture<>());
  }

  /** Like {@link #forCaller(CompletableFuture)}, with a new instance of a subclass as the copy. */
  public static <T> CompletableFuture<T> forCaller(
      CompletableFuture<T> future, CallerFuture<T> copy) {
    Background.copy(future, copy, Trace.current().wrap(threads()));
    Futures.always(copy, () -> future.cancel(false));
    return copy;
  }
}
