package io.rankmesh.internal.host.service;

import akka.Done;
import io.rankmesh.internal.concurrent.RetryingPool;
import io.rankmesh.internal.concurrent.Threads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Runs calls into the application on a limited number of threads, which exit when they are idle. A
 * slow call does not count towards the limit, so calls that hang hold up no others. Thread-safe.
 *
 * <p>The mesh's elastic pools would not do: they multiply their threads several times a second
 * while calls block even briefly, as thousands of closes do when a large service stops.
 */
final class CallThreads implements Executor {
  static final int WIDTH = 64;
  static final Duration SLOW_CALL = Duration.ofSeconds(1);

  private final RetryingPool pool;
  private final ClassLoader loader;
  private final Alarms alarms;

  /**
   * @param loader the context class loader for the application's code
   */
  CallThreads(String name, ClassLoader loader, Alarms alarms) {
    this.pool = RetryingPool.of(name, WIDTH);
    this.loader = loader;
    this.alarms = alarms;
  }

  @Override
  public void execute(Runnable call) {
    pool.execute(() -> run(call));
  }

  private void run(Runnable call) {
    CompletableFuture<Done> returned = new CompletableFuture<>();
    alarms.unless(returned, SLOW_CALL, () -> addThreadUntil(returned));
    Thread.currentThread().setContextClassLoader(loader);
    try {
      call.run();
    } finally {
      Thread.currentThread().setContextClassLoader(Threads.class.getClassLoader());
      returned.complete(Done.getInstance());
    }
  }

  private void addThreadUntil(CompletableFuture<Done> returned) {
    resize(1);
    returned.thenRun(() -> resize(-1));
  }

  private synchronized void resize(int change) {
    try {
      pool.setCorePoolSize(pool.getCorePoolSize() + change);
    } catch (OutOfMemoryError noThread) {
      pool.execute(() -> {}); // makes the pool retry until the operating system grants a thread
    }
  }
}
