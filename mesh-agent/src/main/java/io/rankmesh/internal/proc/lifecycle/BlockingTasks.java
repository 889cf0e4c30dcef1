package io.rankmesh.internal.proc.lifecycle;

import akka.actor.typed.ActorSystem;
import io.rankmesh.internal.concurrent.Threads;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Runs the blocking tasks of all actors of an ActorSystem, each on a thread of its own. The pool
 * has no limit, because the tasks of local ranks wait for each other. A task may outlive its actor
 * and its proc.
 */
public final class BlockingTasks {
  /**
   * The stack size of a task, as for a main thread on Linux. A proc's default is too small for
   * recursive programs.
   */
  private static final long STACK_BYTES = 8L << 20;

  private final String threadPrefix;
  private final ClassLoader loader;
  private final AtomicLong threads = new AtomicLong();
  private final ExecutorService pool = Executors.newCachedThreadPool(this::newThread);
  private final Set<Task> running = ConcurrentHashMap.newKeySet();

  /** A call of {@code runBlocking}. */
  public record Task(
      String name, Supplier<Optional<String>> detail, ActorThread thread, Future<?> result) {}

  BlockingTasks(ActorSystem<?> system) {
    threadPrefix = system.name() + "-mesh-blocking-";
    loader = system.dynamicAccess().classLoader();
    system.classicSystem().registerOnTermination((Runnable) pool::shutdown);
  }

  private Thread newThread(Runnable worker) {
    String name = threadPrefix + threads.incrementAndGet();
    Thread thread = new Thread(null, worker, name, STACK_BYTES, false);
    thread.setDaemon(true);
    return thread;
  }

  /** Runs the code of a task, or cancels the task if the ActorSystem has terminated. */
  void start(Task task, Runnable code) {
    Threads.startWhenPossible(() -> submit(task, code));
  }

  private void submit(Task task, Runnable code) {
    try {
      pool.execute(() -> run(task, code));
    } catch (RejectedExecutionException e) {
      task.result().cancel(false);
    }
  }

  private void run(Task task, Runnable code) {
    Thread.currentThread().setContextClassLoader(loader); // as on a dispatcher
    task.thread().enter();
    running.add(task);
    try {
      code.run();
    } finally {
      running.remove(task);
      task.thread().leave();
    }
  }

  /** Returns the tasks whose code is running, even if they have been cancelled. */
  public List<Task> running() {
    return List.copyOf(running);
  }
}
