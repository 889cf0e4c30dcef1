package io.rankmesh.internal.subprocess.pipes;

import io.rankmesh.admin.RankOutput.Stream;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.time.AwakeClock;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;

/**
 * A thread that copies one pipe of a process to its {@link ProcessOutput}. While that blocks, the
 * pipe fills up, and the process blocks too.
 */
final class OutputPump {
  // Small, because each child has two of these threads.
  private static final long STACK_BYTES = 256 * 1024;

  private final InputStream pipe;
  private final Stream stream;
  private final ProcessOutput output;
  private final byte[] buffer = new byte[Spool.MAX_CHUNK_BYTES];
  private final CompletableFuture<Void> copied = new CompletableFuture<>();
  private boolean isReading; // guarded by this
  private boolean isFinishing; // guarded by this

  private OutputPump(InputStream pipe, Stream stream, ProcessOutput output) {
    this.pipe = pipe;
    this.stream = stream;
    this.output = output;
  }

  /** Starts the thread. */
  static OutputPump start(
      String threadName, InputStream pipe, Stream stream, ProcessOutput output) {
    OutputPump pump = new OutputPump(pipe, stream, output);
    Thread thread = new Thread(null, pump::run, threadName, STACK_BYTES);
    thread.setDaemon(true);
    thread.start();
    return pump;
  }

  /** Completes at the end of the pipe, or as {@link #finish} describes. */
  CompletableFuture<Void> whenCopied() {
    return copied.copy();
  }

  /**
   * Waits only for the bytes that are in the pipe now, however long the output blocks. A daemon
   * that the process has started may keep the pipe open for ever.
   *
   * @param patience the pipe counts as empty if the current read does not return within this time
   */
  synchronized void finish(Duration patience) {
    isFinishing = true;
    if (isReading) {
      AwakeClock.after(patience).thenRunAsync(this::completeIfReading, Background.EXECUTOR);
    }
  }

  private void completeIfReading() {
    if (isReading()) {
      complete();
    }
  }

  private synchronized boolean isReading() {
    return isReading;
  }

  private void run() {
    try (pipe) {
      copyToEnd();
    } catch (IOException | InterruptedException e) {
      // A pipe that cannot be read is treated as closed.
    } finally {
      complete();
    }
  }

  private void copyToEnd() throws IOException, InterruptedException {
    while (beginRead()) {
      if (copy() < 0) {
        return;
      }
    }
    for (int rest = pipe.available(); rest > 0; ) {
      int count = copy();
      rest = count < 0 ? 0 : rest - count;
    }
    complete();
    while (copy() >= 0) {
      // The output of a daemon is still echoed.
    }
  }

  private synchronized boolean beginRead() {
    isReading = !isFinishing;
    return isReading;
  }

  private int copy() throws IOException, InterruptedException {
    int count = pipe.read(buffer);
    synchronized (this) {
      isReading = false;
    }
    if (count > 0) {
      output.accept(stream, Arrays.copyOf(buffer, count));
    }
    return count;
  }

  private void complete() {
    output.end(stream);
    copied.complete(null);
  }
}
