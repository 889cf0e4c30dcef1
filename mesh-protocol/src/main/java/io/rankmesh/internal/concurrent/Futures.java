package io.rankmesh.internal.concurrent;

import io.rankmesh.internal.error.Throwables;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Continues after a stage, whether it has succeeded or failed. The failure is logged: as an error
 * if it shows a defect or a shortage in the JVM, and otherwise at DEBUG.
 */
public final class Futures {
  private static final Logger LOG = LoggerFactory.getLogger(Futures.class);

  private Futures() {}

  /** Runs an action after the stage, as {@code finally} does. The result has the same outcome. */
  public static <T> CompletableFuture<T> always(CompletionStage<T> stage, Runnable action) {
    return always(stage, action, Runnable::run);
  }

  /** Like {@link #always(CompletionStage, Runnable)}, with the action on an executor. */
  public static <T> CompletableFuture<T> always(
      CompletionStage<T> stage, Runnable action, Executor executor) {
    return stage
        .toCompletableFuture()
        .whenCompleteAsync(
            (value, failure) -> {
              log(failure);
              try {
                action.run();
              } catch (RuntimeException | Error e) {
                log(e);
                throw e;
              }
            },
            executor);
  }

  /** Completes with the value of a stage that may well fail, or with empty if it does. */
  public static <T> CompletableFuture<Optional<T>> attempt(CompletionStage<T> stage) {
    return stage
        .toCompletableFuture()
        .handle((value, failure) -> {
          log(failure);
          return Optional.ofNullable(value);
        });
  }

  private static void log(@Nullable Throwable failure) {
    if (failure != null) {
      Throwable cause = Throwables.unwrap(failure);
      if (cause instanceof Error
          || cause instanceof NullPointerException
          || cause instanceof ClassCastException) {
        LOG.error("a task of the mesh has failed", Throwables.readable(cause));
      } else if (LOG.isDebugEnabled()) {
        LOG.debug("the mesh continues after a failure", Throwables.readable(cause));
      }
    }
  }
}
