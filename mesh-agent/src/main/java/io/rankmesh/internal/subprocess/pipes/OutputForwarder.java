package io.rankmesh.internal.subprocess.pipes;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.rankmesh.admin.RankOutput.Stream;
import io.rankmesh.internal.concurrent.RetryingPool;
import io.rankmesh.internal.concurrent.Threads;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Forwards the lines of all children to a sink on one thread, in the order in which they were read.
 * A sink that blocks, such as a stopped terminal, must not block the children for long. They wait
 * for a limited time. Then lines are dropped until the sink accepts lines again, and their number
 * is reported.
 */
public final class OutputForwarder {
  static final int MAX_WAITING_LINES = 2048;
  private static final Duration IDLE = Duration.ofSeconds(1);

  private final OutputSink sink;
  private final Duration patience;
  private final BlockingQueue<Runnable> waiting = new ArrayBlockingQueue<>(MAX_WAITING_LINES);
  private final ThreadPoolExecutor writer;
  private final AtomicLong dropped = new AtomicLong();
  private volatile boolean stuck;
  private boolean failureReported;

  /**
   * @param patience maximum time that a line waits for a blocked sink before it is dropped
   */
  public OutputForwarder(OutputSink sink, Duration patience) {
    this.sink = sink;
    this.patience = patience;
    this.writer = RetryingPool.of(1, IDLE, waiting, task -> Threads.daemon("proc-output", task));
    writer.setRejectedExecutionHandler(this::onFull);
  }

  public void line(ProcId proc, Stream stream, String text) {
    long droppedBefore = dropped.getAndSet(0);
    Runnable writing =
        () -> {
          if (droppedBefore > 0) {
            write(proc, Stream.STDERR, "lines of output dropped: " + droppedBefore);
          }
          write(proc, stream, text);
          stuck &= waiting.size() > MAX_WAITING_LINES / 2;
        };
    if (!isTaken(writing)) {
      dropped.addAndGet(droppedBefore + 1);
    }
  }

  /** Returns a future that completes when all earlier lines have been delivered or dropped. */
  public CompletableFuture<Void> flush() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    if (!isTaken(() -> done.complete(null))) {
      done.complete(null);
    }
    return done;
  }

  /**
   * Writes a line to the sink. If the sink fails, the line is lost. Only the first failure is
   * reported.
   */
  private void write(ProcId proc, Stream stream, String text) {
    try {
      sink.line(proc, stream, text);
    } catch (RuntimeException e) {
      if (!failureReported) {
        failureReported = true;
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
      }
    }
  }

  private boolean isTaken(Runnable task) {
    try {
      writer.execute(task);
      return true;
    } catch (RejectedExecutionException e) {
      stuck = true;
      return false;
    }
  }

  /** Waits for room in the queue, unless the sink has been blocked for too long. */
  private void onFull(Runnable task, ThreadPoolExecutor full) {
    try {
      if (waiting.offer(task, stuck ? 0 : patience.toMillis(), MILLISECONDS)) {
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    throw new RejectedExecutionException("the sink is blocked");
  }
}
