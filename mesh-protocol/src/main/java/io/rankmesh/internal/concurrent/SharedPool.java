package io.rankmesh.internal.concurrent;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;

/**
 * A pool of daemon threads that all ActorSystems of a JVM share. It adds a thread for each blocked
 * one, and never rejects a task. Thread-safe.
 */
public final class SharedPool implements Executor {
  /**
   * Time in which the last tasks and callbacks of a terminated ActorSystem are expected to start.
   */
  private static final Duration LAST_TASKS = Duration.ofSeconds(10);

  private static final List<SharedPool> ALL = new CopyOnWriteArrayList<>();

  private final String name;
  private final ElasticPool.Size size;
  private volatile ElasticPool current;

  private SharedPool(String name, int width) {
    this.name = name;
    this.size = new ElasticPool.Size(width, Integer.MAX_VALUE - width, Duration.ofMillis(100));
    this.current = startThreads();
  }

  /** Starts a pool that lives as long as the JVM. */
  static SharedPool start(String name, int width) {
    SharedPool pool = new SharedPool(name, width);
    ALL.add(pool);
    return pool;
  }

  /**
   * Replaces the threads of all pools, now and after the last tasks of an ActorSystem. Thread-local
   * values, such as Akka's cache of actor references, would otherwise keep it in memory for ever.
   */
  public static void onSystemTerminated() {
    Runnable replaceAll = () -> ALL.forEach(SharedPool::replaceThreads);
    replaceAll.run();
    Threads.schedule(LAST_TASKS, replaceAll);
  }

  @Override
  public void execute(Runnable task) {
    current.execute(task);
  }

  /**
   * Replaces the pool's threads with new ones. Each old thread exits after its current task. Does
   * nothing if the operating system refuses to start a new thread.
   */
  synchronized void replaceThreads() {
    ElasticPool next = startThreads();
    if (next.getPoolSize() == 0) {
      next.shutdown();
      return;
    }
    ElasticPool old = current;
    current = next;
    old.setRejectedExecutionHandler((task, pool) -> execute(task));
    old.shutdown();
    // The old pool adds no more threads, so its queue might wait behind blocked tasks.
    List<Runnable> queued = new ArrayList<>();
    old.getQueue().drainTo(queued);
    queued.forEach(next::execute);
    old.shutdown(); // wakes a thread that has begun to wait for one of the removed tasks
  }

  private ElasticPool startThreads() {
    return ElasticPool.start(size, task -> Threads.daemon(name, task), (task, error) -> false);
  }
}
