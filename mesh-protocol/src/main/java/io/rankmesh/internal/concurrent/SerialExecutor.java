package io.rankmesh.internal.concurrent;

import io.rankmesh.internal.error.Throwables;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks one at a time and in order, on the threads of another executor. If a task throws, the
 * exception is logged, and the next task runs. Thread-safe.
 */
public final class SerialExecutor implements Executor {
  private static final Logger LOG = LoggerFactory.getLogger(SerialExecutor.class);

  private final Executor threads;
  private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
  private final AtomicInteger unfinished = new AtomicInteger();

  public SerialExecutor(Executor threads) {
    this.threads = threads;
  }

  /**
   * Runs the first task of this executor on the calling thread. Tasks that are submitted meanwhile
   * wait for it. Must be called before any other task is submitted.
   */
  public void runFirst(Runnable task) {
    unfinished.incrementAndGet();
    run(task);
    if (unfinished.decrementAndGet() > 0) {
      threads.execute(this::runQueued);
    }
  }

  @Override
  public void execute(Runnable task) {
    queue.add(task);
    if (unfinished.getAndIncrement() == 0) {
      threads.execute(this::runQueued);
    }
  }

  private void runQueued() {
    do {
      run(queue.remove());
    } while (unfinished.decrementAndGet() > 0);
  }

  private static void run(Runnable task) {
    try {
      task.run();
    } catch (Throwable e) {
      LOG.error("a task of the mesh has failed", Throwables.readable(e));
    }
  }
}
