package io.rankmesh.internal.host;

import akka.Done;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.Threads;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Preparation}s of a node, a few at a time, and closes their values. A rank has at
 * most one value on the node, so that it can use a directory of its own.
 *
 * <p>Thread-safe. It is not part of an actor, because it must still close a value that arrives
 * after the host has stopped.
 */
final class Preparations {
  private static final Logger LOG = LoggerFactory.getLogger(Preparations.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(3);
  private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

  private final int maxRunning;
  private final ClassLoader loader;
  private final Duration retryDelay;
  private final Set<Task> waiting = new LinkedHashSet<>();

  /** The waiting tasks whose ranks are down. */
  private final Set<Task> urgent = new LinkedHashSet<>();

  /** The task of each rank that is running, or whose value has not been closed. */
  private final Map<ProcId, Task> active = new HashMap<>();

  private final Set<Task> running = new HashSet<>();

  /**
   * @param loader the context class loader for the application's code
   */
  Preparations(int maxRunning, ClassLoader loader) {
    this(maxRunning, loader, RETRY_DELAY);
  }

  Preparations(int maxRunning, ClassLoader loader, Duration retryDelay) {
    this.retryDelay = retryDelay;
    this.maxRunning = maxRunning;
    this.loader = loader;
  }

  /**
   * Prepares a rank, and tries again after each failure until the task is released.
   *
   * @param onAttempt called on any thread after each attempt, unless the task was released
   */
  synchronized Task start(ProcId rank, Callable<?> load, Runnable onAttempt) {
    Task task = new Task(rank, load, onAttempt);
    enqueue(task);
    return task;
  }

  /**
   * Moves a waiting preparation ahead of those for planned moves, because its rank is down. If
   * planned moves already use the maximum number of concurrent preparations, it may run in addition
   * to them.
   */
  synchronized void prioritize(Task task) {
    task.isUrgent = true;
    if (waiting.remove(task)) {
      enqueue(task);
    }
  }

  /**
   * Cancels a preparation or, if it has finished, closes the value that it has returned. Further
   * calls have no effect.
   */
  synchronized void release(Task task) {
    if (!task.isReleased) {
      task.isReleased = true;
      waiting.remove(task);
      urgent.remove(task);
      task.thread.ifPresent(Thread::interrupt);
      task.value.thenAccept(value -> onOwnThread(() -> close(task, value.orElseThrow())));
    }
  }

  /**
   * Completes when the tasks that were released so far have returned, and their values are closed.
   */
  synchronized CompletableFuture<Done> whenClosed() {
    return CompletableFuture.allOf(
            active.values().stream()
                .filter(task -> task.isReleased)
                .map(task -> task.closed)
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> Done.getInstance());
  }

  private synchronized void enqueue(Task task) {
    if (!task.isReleased) {
      (task.isUrgent ? urgent : waiting).add(task);
      startNext();
    }
  }

  private synchronized void startNext() {
    startWhile(
        urgent,
        () -> running.size() < maxRunning || running.stream().noneMatch(task -> task.isUrgent));
    startWhile(waiting, () -> running.size() < maxRunning);
  }

  private void startWhile(Set<Task> queue, BooleanSupplier hasRoom) {
    Iterator<Task> tasks = queue.iterator();
    while (tasks.hasNext() && hasRoom.getAsBoolean()) {
      Task task = tasks.next();
      if (active.putIfAbsent(task.rank, task) == null) {
        tasks.remove();
        running.add(task);
        onOwnThread(() -> attempt(task));
      }
    }
  }

  private void attempt(Task task) {
    CompletableFuture<Done> over = new CompletableFuture<>();
    Optional<?> value = Optional.empty();
    try {
      if (enter(task)) {
        LOG.info("{}: preparing", task.rank);
        logUntil(over, task.rank, Thread.currentThread());
        value = Optional.of(task.load.call());
        LOG.info("{}: prepared", task.rank);
      }
    } catch (Throwable e) { // an Error, too, fails only this preparation
      Throwable failure = Throwables.readable(e);
      task.error = Optional.of(Throwables.describe(failure));
      if (!task.isReleased) {
        LOG.error("{}: its preparation has failed", task.rank, failure);
      }
    } finally {
      over.complete(Done.getInstance());
      leave(task, value);
    }
  }

  private static void logUntil(CompletableFuture<Done> over, ProcId rank, Thread thread) {
    Background.onTimeout(
        over,
        LOG_INTERVAL,
        () -> {
          LOG.info(
              "{}: still preparing{}",
              rank,
              StackTrace.userFrame(thread.getStackTrace())
                  .map(frame -> ", at " + frame)
                  .orElse(""));
          logUntil(over, rank, thread);
        });
  }

  private synchronized boolean enter(Task task) {
    task.thread = Optional.of(Thread.currentThread());
    return !task.isReleased;
  }

  private synchronized void leave(Task task, Optional<?> value) {
    task.thread = Optional.empty();
    Thread.interrupted();
    running.remove(task);
    if (value.isPresent()) {
      task.error = Optional.empty();
      task.value.complete(value);
      startNext();
    } else {
      deactivate(task);
      Background.after(retryDelay).execute(() -> enqueue(task));
    }
    if (!task.isReleased) {
      task.onAttempt.run();
    }
  }

  private void close(Task task, Object value) {
    try {
      if (value instanceof AutoCloseable resource) {
        resource.close();
      }
    } catch (Throwable e) {
      LOG.error("{}: closing its prepared value has failed", task.rank, Throwables.readable(e));
    } finally {
      deactivate(task);
    }
  }

  private synchronized void deactivate(Task task) {
    active.remove(task.rank);
    if (task.isReleased) {
      task.closed.complete(Done.getInstance());
    }
    startNext();
  }

  private void onOwnThread(Runnable code) {
    Thread thread = Threads.daemon("mesh-preparation", code);
    thread.setContextClassLoader(loader);
    Threads.startWhenPossible(thread::start);
  }

  /** Tracks the preparation of one rank, and holds its value until that is closed. */
  static final class Task {
    private final ProcId rank;
    private final Callable<?> load;
    private final Runnable onAttempt;
    private final CompletableFuture<Optional<?>> value = new CompletableFuture<>();
    private final CompletableFuture<Done> closed = new CompletableFuture<>();
    private Optional<Thread> thread = Optional.empty();
    private boolean isUrgent;
    private volatile boolean isReleased;
    private volatile Optional<String> error = Optional.empty();

    private Task(ProcId rank, Callable<?> load, Runnable onAttempt) {
      this.rank = rank;
      this.load = load;
      this.onAttempt = onAttempt;
    }

    CompletableFuture<Optional<?>> value() {
      return value;
    }

    /** Returns why the latest attempt has failed, if it has. */
    Optional<String> error() {
      return error;
    }
  }
}
