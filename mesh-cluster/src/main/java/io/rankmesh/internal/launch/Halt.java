package io.rankmesh.internal.launch;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Ends this JVM without its shutdown hooks, but not without a reason. */
public final class Halt {
  private static final int FAILED = 1;

  /** How long a stderr that nobody reads may delay the exit. */
  private static final long PRINT_TIMEOUT_MS = 200;

  private Halt() {}

  /** Prints the message to stderr, and halts with exit code 1. Returns immediately. */
  public static void with(String message) {
    CompletableFuture<Void> printed = new CompletableFuture<>();
    printed
        .completeOnTimeout(null, PRINT_TIMEOUT_MS, TimeUnit.MILLISECONDS)
        .thenRun(() -> Runtime.getRuntime().halt(FAILED));
    Runnable print =
        () -> {
          System.err.println(message);
          printed.complete(null);
        };
    new Thread(print, "halt").start();
  }
}
