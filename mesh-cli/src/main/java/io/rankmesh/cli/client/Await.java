package io.rankmesh.cli.client;

import io.rankmesh.EventSubscription;
import io.rankmesh.internal.concurrent.Futures;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Blocks a command's main thread until an asynchronous result is available. */
public final class Await {
  private Await() {}

  /** Returns the value of the stage, or throws its unwrapped exception. */
  public static <T> T value(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Closes a subscription, and waits until its consumer has handled the events that arrived. */
  public static void closed(EventSubscription events) {
    events.close();
    value(Futures.attempt(events.whenTerminated()));
  }

  /** Removes a shutdown hook, unless the JVM is already shutting down. */
  public static void removeHook(Thread interrupted) {
    try {
      Runtime.getRuntime().removeShutdownHook(interrupted);
    } catch (IllegalStateException e) {
      // The hook is already running.
    }
  }
}
