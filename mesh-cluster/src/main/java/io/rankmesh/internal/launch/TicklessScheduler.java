package io.rankmesh.internal.launch;

import akka.actor.AbstractScheduler;
import akka.actor.Cancellable;
import akka.actor.Scheduler;
import akka.actor.SchedulerException;
import akka.event.LoggingAdapter;
import com.typesafe.config.Config;
import java.io.Closeable;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * An Akka scheduler whose thread sleeps until the next task is due. The thread of Akka's own
 * scheduler wakes up at every tick, which takes a third of the CPU time of an idle process.
 *
 * <p>A task never runs early, and at most {@code akka.scheduler.tick-duration} late. All tasks of a
 * tick run together, so many timers cause no more wake-ups than with Akka's scheduler. Thread-safe.
 */
public final class TicklessScheduler extends AbstractScheduler implements Closeable {
  private static final long AWAKE = Long.MIN_VALUE;
  private static final long MAX_DELAY = Long.MAX_VALUE / 2;

  private final long start = System.nanoTime();
  private final long tick;
  private final Thread thread;

  /** Tasks that the thread has not sorted yet. */
  private final Queue<Task> added = new ConcurrentLinkedQueue<>();

  /** When the thread will wake up by itself, in nanoseconds since the start. */
  private volatile long wakesAt = AWAKE;

  private volatile boolean isClosed;

  /** Why a task will not run any more. */
  private enum Ended implements Runnable {
    EXECUTED,
    CANCELLED;

    @Override
    public void run() {}
  }

  /** Contains the runnable until the task has been executed or cancelled. */
  private static final class Task extends AtomicReference<Runnable>
      implements Cancellable, Comparable<Task> {
    private static final long serialVersionUID = 1L;

    private final transient ExecutionContext executor;
    private final long due;

    Task(Runnable runnable, ExecutionContext executor, long due) {
      super(runnable);
      this.executor = executor;
      this.due = due;
    }

    void execute() {
      Runnable runnable = get();
      if (end(runnable, Ended.EXECUTED)) {
        try {
          executor.execute(runnable);
        } catch (Throwable e) { // also if no thread can be created; other tasks must still run
          executor.reportFailure(e);
        }
      }
    }

    private boolean end(Runnable runnable, Ended how) {
      return !(runnable instanceof Ended) && compareAndSet(runnable, how);
    }

    boolean hasEnded() {
      return get() instanceof Ended;
    }

    @Override
    public boolean cancel() {
      return end(get(), Ended.CANCELLED);
    }

    @Override
    public boolean isCancelled() {
      return get() == Ended.CANCELLED;
    }

    @Override
    public int compareTo(Task other) {
      return Long.compare(due, other.due);
    }
  }

  /** A task that runs at a fixed rate until it fails or its actor has terminated. */
  private final class Repetition implements Runnable, Cancellable {
    private final Runnable runnable;
    private final long interval;
    private final ExecutionContext executor;
    private long due;
    private Cancellable next;
    private boolean isCancelled;

    Repetition(Runnable runnable, long first, long interval, ExecutionContext executor) {
      this.runnable = runnable;
      this.interval = interval;
      this.executor = executor;
      this.due = first;
      this.next = add(this, executor, first);
    }

    @Override
    public void run() {
      try {
        if (!isCancelled()) {
          runnable.run();
          repeat();
        }
      } catch (SchedulerException e) {
        // The actor has terminated, or the scheduler is closed.
      }
    }

    private synchronized void repeat() {
      if (!isCancelled) {
        due += interval;
        next = add(this, executor, due);
      }
    }

    @Override
    public synchronized boolean cancel() {
      boolean isFirst = !isCancelled;
      isCancelled = true;
      next.cancel();
      return isFirst;
    }

    @Override
    public synchronized boolean isCancelled() {
      return isCancelled;
    }
  }

  /** Called by Akka. */
  public TicklessScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {
    tick = config.getDuration("akka.scheduler.tick-duration", TimeUnit.NANOSECONDS);
    thread = threads.newThread(this::run);
    thread.start();
  }

  @Override
  @SuppressWarnings("deprecation") // scheduleAtFixedRate calls it
  public Cancellable schedule(
      FiniteDuration initialDelay,
      FiniteDuration interval,
      Runnable runnable,
      ExecutionContext executor) {
    try {
      return new Repetition(runnable, after(initialDelay), interval.toNanos(), executor);
    } catch (SchedulerException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  @Override
  public Cancellable scheduleOnce(
      FiniteDuration delay, Runnable runnable, ExecutionContext executor) {
    try {
      return add(runnable, executor, after(delay));
    } catch (SchedulerException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  @Override
  public double maxFrequency() {
    return (double) TimeUnit.SECONDS.toNanos(1) / tick;
  }

  private long now() {
    return System.nanoTime() - start;
  }

  private long after(FiniteDuration delay) {
    return now() + Math.min(delay.toNanos(), MAX_DELAY);
  }

  private Task add(Runnable runnable, ExecutionContext executor, long due) {
    Task task = new Task(runnable, executor, (due + tick - 1) / tick * tick);
    if (due <= now() && !isClosed) {
      task.execute();
      return task;
    }
    added.add(task);
    if (isClosed && task.cancel()) {
      throw new SchedulerException("the scheduler is closed");
    }
    if (task.due < wakesAt) {
      LockSupport.unpark(thread);
    }
    return task;
  }

  private void run() {
    PriorityQueue<Task> tasks = new PriorityQueue<>();
    while (!isClosed) {
      sort(tasks);
      while (!tasks.isEmpty() && tasks.peek().due <= now()) {
        tasks.remove().execute();
      }
      long next = tasks.isEmpty() ? Long.MAX_VALUE : tasks.peek().due;
      wakesAt = next;
      if (added.isEmpty() && !isClosed) { // an addition from now on wakes the thread
        LockSupport.parkNanos(this, next - now());
        Thread.interrupted(); // an interrupted thread would not sleep any more
      }
      wakesAt = AWAKE;
    }
    sort(tasks);
    tasks.forEach(TicklessScheduler::close);
  }

  private void sort(PriorityQueue<Task> tasks) {
    for (Task task = added.poll(); task != null; task = added.poll()) {
      if (!task.hasEnded()) {
        tasks.add(task);
      }
    }
  }

  /** Akka's dispatchers end with such tasks. */
  private static void close(Task task) {
    if (task.get() instanceof Scheduler.TaskRunOnClose) {
      task.execute();
    }
  }

  @Override
  public void close() {
    isClosed = true;
    LockSupport.unpark(thread);
  }
}
