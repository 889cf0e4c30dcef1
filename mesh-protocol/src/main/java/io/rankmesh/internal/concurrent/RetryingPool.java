package io.rankmesh.internal.concurrent;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A thread pool whose tasks wait in its queue while the operating system refuses new {@link
 * Threads}. The pools of the JDK throw an error at their caller instead.
 */
public class RetryingPool extends ThreadPoolExecutor {
  private final AtomicBoolean isWaitingForThread = new AtomicBoolean();

  RetryingPool(int threads, Duration idle, BlockingQueue<Runnable> queue, ThreadFactory factory) {
    super(threads, Integer.MAX_VALUE, idle.toNanos(), NANOSECONDS, queue, factory);
  }

  /**
   * Returns a pool whose threads start on demand.
   *
   * @param threads maximum number of threads
   * @param idle time without a task after which a thread exits
   */
  public static RetryingPool of(
      int threads, Duration idle, BlockingQueue<Runnable> queue, ThreadFactory factory) {
    RetryingPool pool = new RetryingPool(threads, idle, queue, factory);
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /** Returns a pool of daemon threads with an unbounded queue. They exit soon after their work. */
  public static RetryingPool of(String name, int threads) {
    return of(
        threads,
        Duration.ofSeconds(1),
        new LinkedBlockingQueue<>(),
        task -> Threads.daemon(name, task));
  }

  @Override
  public void execute(Runnable task) {
    if (isShutdown() || !getQueue().offer(task) || (isShutdown() && remove(task))) {
      getRejectedExecutionHandler().rejectedExecution(task, this);
    } else {
      addThread();
    }
  }

  /**
   * Starts another thread, unless the pool has all its threads. If the operating system refuses the
   * thread, retries in the background; calls during that time do nothing.
   */
  final void addThread() {
    try {
      if (!isWaitingForThread.get()) {
        prestartCoreThread();
      }
    } catch (OutOfMemoryError refusal) {
      if (isWaitingForThread.compareAndSet(false, true)) {
        Threads.retry(refusal, this::addMissingThreads);
      }
    }
  }

  private void addMissingThreads() {
    isWaitingForThread.set(false);
    getQueue().forEach(task -> addThread());
  }
}
