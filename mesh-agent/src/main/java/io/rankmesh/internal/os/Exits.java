package io.rankmesh.internal.os;

import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.ElasticPool;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Waits for processes without {@link Process#onExit}, which needs the common ForkJoinPool. */
public final class Exits {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private Exits() {}

  /** Completes with the exit code, on a thread of its own. */
  public static CompletableFuture<Integer> of(Process process) {
    return CompletableFuture.supplyAsync(
        () -> await(process),
        task -> ElasticPool.daemon("mesh-exit-" + process.pid(), task).start());
  }

  /** Completes when a process exits. Polls, because the process need not be a child of this JVM. */
  public static CompletableFuture<Void> of(ProcessHandle process) {
    CompletableFuture<Void> exited = new CompletableFuture<>();
    poll(process, exited);
    return exited;
  }

  private static void poll(ProcessHandle process, CompletableFuture<Void> exited) {
    if (process.isAlive()) {
      Background.after(POLL_INTERVAL).execute(() -> poll(process, exited));
    } else {
      exited.complete(null);
    }
  }

  /** Blocks until the process has exited, even if interrupted, and returns the exit code. */
  public static int await(Process process) {
    boolean isInterrupted = false;
    while (process.isAlive()) {
      try {
        process.waitFor();
      } catch (InterruptedException e) {
        isInterrupted = true;
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
    return process.exitValue();
  }
}
