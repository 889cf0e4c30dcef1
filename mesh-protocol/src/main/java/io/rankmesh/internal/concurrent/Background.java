package io.rankmesh.internal.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Runs the mesh's own tasks and timeouts outside actors, also after an ActorSystem has terminated.
 * Its methods replace those of CompletableFuture that use threads of the JDK. Thread-safe.
 */
public final class Background {
  /** Runs tasks, which may block now and then. */
  public static final Executor EXECUTOR = SharedPool.start("mesh-background", 2);

  /** Runs each task on a thread of its own, which it may block for any time. */
  public static final Executor OWN_THREAD = RetryingPool.of("mesh-waiting", Integer.MAX_VALUE);

  private Background() {}

  /** Returns an executor that runs each task after the delay. */
  public static Executor after(Duration delay) {
    return after(delay, EXECUTOR);
  }

  /** Returns an executor that passes each task to another executor after the delay. */
  public static Executor after(Duration delay, Executor executor) {
    return task -> schedule(delay, executor, task);
  }

  /** Fails the future with a TimeoutException unless it completes in time, and returns it. */
  public static <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, Duration timeout) {
    return onTimeout(future, timeout, () -> future.completeExceptionally(new TimeoutException()));
  }

  /** Completes the future with the value unless it completes in time, and returns it. */
  public static <T> CompletableFuture<T> completeOnTimeout(
      CompletableFuture<T> future, @Nullable T value, Duration timeout) {
    return onTimeout(future, timeout, () -> future.complete(value));
  }

  /**
   * Copies a stage that Akka has returned. Such a stage would run all its dependent actions in the
   * common pool, even those of {@code thenApply}.
   */
  public static <T> CompletableFuture<T> fromAkka(CompletionStage<T> stage) {
    return copy(stage, new CompletableFuture<>(), EXECUTOR);
  }

  /** Lets the executor complete the copy with the outcome of the stage, and returns the copy. */
  static <T> CompletableFuture<T> copy(
      CompletionStage<T> stage, CompletableFuture<T> copy, Executor executor) {
    stage.handleAsync(
        (value, failure) ->
            failure == null ? copy.complete(value) : copy.completeExceptionally(failure),
        stage.toCompletableFuture().isDone() ? Runnable::run : executor);
    return copy;
  }

  /** Runs the action unless the future completes in time, and returns the future. */
  public static <T> CompletableFuture<T> onTimeout(
      CompletableFuture<T> future, Duration timeout, Runnable action) {
    Future<?> timer = schedule(timeout, EXECUTOR, action);
    Futures.always(future, () -> timer.cancel(false));
    return future;
  }

  private static Future<?> schedule(Duration delay, Executor executor, Runnable task) {
    return Threads.schedule(delay, () -> executor.execute(task));
  }
}
