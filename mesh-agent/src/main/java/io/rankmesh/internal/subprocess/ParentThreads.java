package io.rankmesh.internal.subprocess;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.rankmesh.internal.concurrent.Threads;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.shell.CommandException;
import io.rankmesh.internal.shell.ShellCommand;
import io.rankmesh.internal.subprocess.environment.JvmCommand;
import io.rankmesh.internal.time.AwakeClock;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;

/**
 * Starts processes that the kernel kills with this JVM, where it can. The kernel watches the thread
 * that has forked a process, so these threads never time out and never fail. Thread-safe.
 */
final class ParentThreads implements AutoCloseable {
  /**
   * Limits concurrent launches. Each needs about ten open files, for which {@code OpenFiles} leaves
   * room.
   */
  private final Semaphore permits = new Semaphore(4, true);

  private final Duration timeout;
  private final ExecutorService threads =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          Long.MAX_VALUE,
          NANOSECONDS,
          new SynchronousQueue<>(),
          task -> Threads.daemon("proc-parent", task));

  /** Prepares a process and calls {@link #fork}. */
  interface Launch<T> {
    T run() throws IOException;
  }

  /**
   * @param timeout maximum time for a launch
   */
  ParentThreads(Duration timeout) {
    this.timeout = timeout;
  }

  /**
   * Runs a launch on one of the threads. An interrupt does not end the wait, because the process
   * would be lost.
   *
   * @param kill ends a process that has started after the timeout
   */
  <T> T run(Launch<T> launch, Consumer<T> kill) throws IOException {
    CompletableFuture<T> result = new CompletableFuture<>();
    permits.acquireUninterruptibly();
    CompletableFuture<Void> deadline = AwakeClock.after(timeout);
    try {
      threads.execute(() -> {
        try {
          T process = launch.run();
          if (!result.complete(process)) {
            kill.accept(process);
          }
        } catch (Throwable e) {
          result.completeExceptionally(e);
        }
      });
      deadline.thenRun(() ->
          result.completeExceptionally(
              new IOException(
                  "the system has not started the process within "
                      + timeout.toSeconds()
                      + " s; check the file systems of the program and its directory")));
      return result.join();
    } catch (RejectedExecutionException e) {
      throw new IOException("its host is shutting down", e);
    } catch (CompletionException | OutOfMemoryError e) { // the JVM may be unable to start a thread
      throw e.getCause() instanceof CommandException command
          ? command
          : new IOException(Throwables.message(e).replace('\n', ' '), e);
    } finally {
      deadline.cancel(false);
      permits.release();
    }
  }

  /** Starts a process. Only a {@link Launch} may call this. */
  static Process fork(ProcessBuilder builder) throws IOException {
    return JvmCommand.start(builder.command(ShellCommand.tiedToThisThread(builder.command())));
  }

  /** Ends the threads, and so their processes. */
  @Override
  public void close() {
    threads.shutdown();
  }
}
