package io.rankmesh.internal.concurrent;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;

/**
 * A thread pool that compensates for blocked threads. The pool adds a thread for each thread that a
 * task blocks, up to a maximum, and removes the extra thread when the task completes. Tasks that
 * block forever therefore do not starve the others.
 *
 * <p>Each task costs two writes to memory of its own thread. A timer reads the counters of all
 * threads a few times a second.
 */
public final class ElasticPool extends RetryingPool {
  /** Idle time after which an extra thread exits. Constant, because a new thread costs little. */
  private static final Duration IDLE = Duration.ofSeconds(10);

  /** Factor by which the interval between checks grows while the pool is idle. */
  private static final long IDLE_TICKS = 5;

  /**
   * A thread also counts as blocked if it is waiting, and has got through only this many tasks
   * since the last check. Actors that block briefly in each message could otherwise occupy all
   * threads unnoticed.
   */
  private static final int FEW_TASKS = 10;

  private final ThreadLocal<Worker> worker = ThreadLocal.withInitial(this::enlist);
  private final List<Worker> workers = new CopyOnWriteArrayList<>();
  private final Size size;
  private final BiPredicate<Runnable, Error> errorHandler;

  /**
   * The size of a pool.
   *
   * @param width number of threads that are not blocked
   * @param maxExtra maximum number of extra threads
   * @param heldAfter duration after which a task, or a few in a row, count as blocking their thread
   */
  public record Size(int width, int maxExtra, Duration heldAfter) {}

  /**
   * A thread and its counter, which is odd while the thread runs a task. Only this thread writes
   * the counter.
   */
  private static final class Worker {
    final Thread thread = Thread.currentThread();
    final AtomicLong count = new AtomicLong();
    long lastSeen = -1; // accessed only by the timer

    void step() {
      count.setRelease(count.getPlain() + 1);
    }

    /** Returns true if the thread is running a task or has run one since the last check. */
    boolean hasRun() {
      long now = count.getAcquire();
      return now % 2 == 1 || now != lastSeen;
    }

    /**
     * Returns true if the thread is still in the same task as at the last check, or mostly waits.
     */
    boolean isHeld() {
      long now = count.getAcquire();
      boolean held =
          now % 2 == 1
              && lastSeen % 2 == 1
              && (now == lastSeen || (now - lastSeen <= 2 * FEW_TASKS && isWaiting()));
      lastSeen = now;
      return held;
    }

    /** A thread that waits for a socket or a file is runnable, but in native code. */
    private boolean isWaiting() {
      ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(thread.threadId());
      return info != null && (info.getThreadState() != Thread.State.RUNNABLE || info.isInNative());
    }
  }

  private ElasticPool(Size size, ThreadFactory threads, BiPredicate<Runnable, Error> errorHandler) {
    super(size.width(), IDLE, new LinkedBlockingQueue<>(), threads);
    this.size = size;
    this.errorHandler = errorHandler;
  }

  /**
   * Starts a pool.
   *
   * @param errorHandler receives a task and the error that it has thrown; returns whether it has
   *     logged the error
   */
  public static ElasticPool start(
      Size size, ThreadFactory threads, BiPredicate<Runnable, Error> errorHandler) {
    ElasticPool pool = new ElasticPool(size, threads, errorHandler);
    pool.addThread(); // start one thread now, in case the OS refuses threads later
    pool.watch();
    return pool;
  }

  @Override
  protected void beforeExecute(Thread thread, Runnable task) {
    worker.get().step();
  }

  @Override
  protected void afterExecute(Runnable task, Throwable failure) {
    worker.get().step();
    if (failure instanceof Error error && errorHandler.test(task, error)) {
      // The error kills this thread, and the pool replaces it. The error is already logged.
      Thread.currentThread().setUncaughtExceptionHandler((thread, ignored) -> {});
    }
  }

  private Worker enlist() {
    Worker enlisted = new Worker();
    workers.add(enlisted);
    return enlisted;
  }

  private void watch() {
    boolean anyRuns = true;
    try {
      anyRuns = adapt();
    } finally { // schedule the next check even after an OutOfMemoryError
      if (!isShutdown()) {
        Threads.schedule(size.heldAfter().multipliedBy(anyRuns ? 1 : IDLE_TICKS), this::watch);
      }
    }
  }

  /**
   * Adjusts the number of threads. Returns false if the pool has been idle since the last check.
   * The next check can then wait longer, because no thread is blocked.
   */
  private boolean adapt() {
    boolean anyRuns = getCorePoolSize() > size.width();
    int held = 0;
    workers.removeIf(each -> !each.thread.isAlive());
    for (Worker each : workers) {
      anyRuns |= each.hasRun();
      held += each.isHeld() ? 1 : 0;
    }
    // Queued tasks may block more threads. Adding twice as many threads lets the pool keep up with
    // hundreds of blocking tasks.
    int extra = getQueue().isEmpty() ? held : 2 * held;
    int width = size.width() + Math.min(extra, size.maxExtra());
    try {
      if (width != getCorePoolSize()) {
        setCorePoolSize(width);
      }
    } catch (OutOfMemoryError noThread) {
      addThread(); // retries in the background until a thread starts
    }
    return anyRuns;
  }
}
