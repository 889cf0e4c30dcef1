package io.rankmesh.internal.os;

import io.rankmesh.internal.concurrent.Background;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Starts processes and waits for them. The JDK's methods throw an error if the system has no thread
 * left, take a zombie for alive, and need the common ForkJoinPool.
 */
public final class Processes {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private Processes() {}

  /**
   * Starts a process.
   *
   * @throws IOException also if the JDK gets no thread to wait for it. The process then runs.
   */
  public static Process start(ProcessBuilder builder) throws IOException {
    // The JDK's pooled thread that waits for the process may inherit the context class loader.
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(ClassLoader.getSystemClassLoader());
    try {
      return builder.start();
    } catch (OutOfMemoryError noThread) {
      throw new IOException(noThread.getMessage(), noThread);
    } finally {
      Thread.currentThread().setContextClassLoader(loader);
    }
  }

  /** Returns false once a process has exited, even if nobody has reaped it. */
  public static boolean isRunning(ProcessHandle process) {
    return process.isAlive() && !ProcessState.isZombie(process.pid());
  }

  /** Returns the id, the start time and the namespace of a process, which no other one shares. */
  static String identityOf(ProcessHandle process) {
    return process.pid()
        + " "
        + ProcessState.field(process.pid(), ProcessState.START)
        + namespace();
  }

  private static String namespace() {
    return " " + ProcessState.link(ProcessHandle.current().pid(), "ns/pid").orElse("");
  }

  /**
   * Returns whether the process with this {@link #identityOf identity} is in another PID namespace,
   * such as that of another container, so that this JVM can't look it up.
   */
  static boolean isHidden(String identity) {
    return !identity.isEmpty() && !identity.endsWith(namespace());
  }

  /**
   * Returns whether the process with this {@link #identityOf identity} is still running, and is not
   * this JVM.
   */
  static boolean isOtherRunning(String identity) {
    return identity.matches("\\d{1,18} .*")
        && ProcessHandle.of(Long.parseLong(identity.substring(0, identity.indexOf(' '))))
            .filter(process -> !process.equals(ProcessHandle.current()) && isRunning(process))
            .filter(process -> identityOf(process).equals(identity))
            .isPresent();
  }

  /** Completes with the exit code, on a thread of its own. Never fails. */
  public static CompletableFuture<Integer> exitOf(Process process) {
    return CompletableFuture.supplyAsync(() -> await(process), Background.OWN_THREAD);
  }

  /** Completes when a process exits. Polls, because the process need not be a child of this JVM. */
  public static CompletableFuture<Void> exitOf(ProcessHandle process) {
    CompletableFuture<Void> exited = new CompletableFuture<>();
    poll(process, exited);
    return exited;
  }

  private static void poll(ProcessHandle process, CompletableFuture<Void> exited) {
    if (isRunning(process)) {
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
