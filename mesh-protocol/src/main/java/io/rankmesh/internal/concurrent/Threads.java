package io.rankmesh.internal.concurrent;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.LoggerFactory;

/**
 * Creates threads, and retries while the operating system refuses to start them. When a user or
 * container has reached its limit of processes, {@link Thread#start} throws an OutOfMemoryError,
 * which would make Akka exit the JVM.
 */
public final class Threads {
  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final long WARNING_NANOS = Duration.ofMinutes(1).toNanos();
  private static final AtomicLong NEXT_WARNING = new AtomicLong(System.nanoTime());
  private static final ScheduledThreadPoolExecutor TIMER =
      new ScheduledThreadPoolExecutor(1, task -> daemon("mesh-timer", task));

  static {
    TIMER.setRemoveOnCancelPolicy(true);
    TIMER.prestartCoreThread();
  }

  private Threads() {}

  /**
   * Creates a daemon thread that keeps no class loader, thread group or thread-local value of its
   * creator, so that it may outlive the application.
   */
  public static Thread daemon(String name, Runnable task) {
    Thread thread = new Thread(rootGroup(), task, name, 0, false);
    thread.setDaemon(true);
    thread.setContextClassLoader(Threads.class.getClassLoader());
    return thread;
  }

  private static ThreadGroup rootGroup() {
    ThreadGroup group = Thread.currentThread().getThreadGroup();
    while (group.getParent() != null) {
      group = group.getParent();
    }
    return group;
  }

  /**
   * Runs an action that starts a thread. Repeats it in the background while the operating system
   * refuses that thread, so it must not block.
   */
  public static void startWhenPossible(Runnable start) {
    try {
      start.run();
    } catch (OutOfMemoryError refusal) {
      retry(refusal, () -> startWhenPossible(start));
    }
  }

  /** Schedules another attempt, and warns at most once a minute. */
  static void retry(OutOfMemoryError refusal, Runnable attempt) {
    schedule(RETRY, attempt);
    long now = System.nanoTime();
    long due = NEXT_WARNING.get();
    if (now - due >= 0 && NEXT_WARNING.compareAndSet(due, now + WARNING_NANOS)) {
      LoggerFactory.getLogger(Threads.class)
          .warn(
              "work in this process waits for a thread ({}); raise `ulimit -u` or the pids limit of"
                  + " the container, or run fewer ranks here",
              refusal.getMessage());
    }
  }

  /** Runs a task on the thread of the timer, which it must not block. */
  static Future<?> schedule(Duration delay, Runnable task) {
    return TIMER.schedule(task, NANOSECONDS.convert(delay), NANOSECONDS);
  }
}
