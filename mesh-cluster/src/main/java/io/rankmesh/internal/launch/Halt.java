package io.rankmesh.internal.launch;

import io.rankmesh.internal.concurrent.Background;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Prints a reason, and ends this JVM without running its shutdown hooks. */
public final class Halt {
  private static final int FAILED = 1;

  /** How long a stderr that nobody reads may delay the exit. */
  private static final long PRINT_TIMEOUT_MS = 200;

  private Halt() {}

  /** Prints the message to stderr, and halts with exit code 1. Returns immediately. */
  public static void with(String message) {
    CompletableFuture<Void> printed = new CompletableFuture<>();
    Background.completeOnTimeout(printed, null, Duration.ofMillis(PRINT_TIMEOUT_MS))
        .thenRun(() -> Runtime.getRuntime().halt(FAILED));
    Runnable print =
        () -> {
          System.err.println(message);
          printed.complete(null);
        };
    new Thread(print, "halt").start();
  }
}
