package io.rankmesh.internal.process;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.process.environment.JvmCommand;
import io.rankmesh.internal.shell.ShellCommand;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;

/**
 * Starts processes that the kernel kills with this JVM, where it can. The kernel watches the thread
 * that has forked a process, so these threads never time out and never fail. Thread-safe.
 */
final class ParentThreads implements AutoCloseable {
  private final ExecutorService threads =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          Long.MAX_VALUE,
          NANOSECONDS,
          new SynchronousQueue<>(),
          ParentThreads::thread);

  /** Starts a process. An interrupt does not end the wait, because the process would be lost. */
  Process start(ProcessBuilder builder) throws IOException {
    try {
      return CompletableFuture.supplyAsync(() -> fork(builder), threads).join();
    } catch (RejectedExecutionException e) {
      throw new IOException("its host is shutting down", e);
    } catch (CompletionException e) {
      throw new IOException(Throwables.message(e), e.getCause());
    }
  }

  private static Process fork(ProcessBuilder builder) {
    try {
      return JvmCommand.start(builder.command(ShellCommand.tiedToThisThread(builder.command())));
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  /** Ends the threads, and so their processes. */
  @Override
  public void close() {
    threads.shutdown();
  }

  private static Thread thread(Runnable forking) {
    Thread thread = new Thread(forking, "proc-parent");
    thread.setDaemon(true);
    return thread;
  }
}
