package io.rankmesh.internal.concurrent;

import static java.util.concurrent.CompletableFuture.runAsync;
import static java.util.concurrent.CompletableFuture.supplyAsync;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ElasticPoolTest {
  private static final int WIDTH = 2;
  private static final int EXTRA = 3;

  private final AtomicInteger refusals = new AtomicInteger();
  private final ElasticPool pool =
      ElasticPool.start(
          new ElasticPool.Size(WIDTH, EXTRA, Duration.ofMillis(5)),
          this::newThread,
          (task, error) -> false);
  private final CountDownLatch released = new CountDownLatch(1);

  @AfterEach
  void end() throws InterruptedException {
    released.countDown();
    pool.shutdown();
    assertThat(pool.awaitTermination(Waiting.LIMIT.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
  }

  @Test
  void blockedThreadsAreReplaced() {
    hold(WIDTH + EXTRA - 1);

    assertThat(Waiting.get(supplyAsync(() -> "done", pool))).isEqualTo("done");
  }

  @Test
  void manyTasksThatBlockBrieflyGetFurtherThreads() {
    ElasticPool patient =
        ElasticPool.start(
            new ElasticPool.Size(WIDTH, EXTRA, Duration.ofMillis(200)),
            this::newThread,
            (task, error) -> false);
    try {
      for (int i = 0; i < 10_000; i++) {
        patient.execute(() -> LockSupport.parkNanos(Duration.ofMillis(40).toNanos()));
      }

      Waiting.until("further threads", () -> patient.getCorePoolSize() > WIDTH);
    } finally {
      patient.shutdownNow();
    }
  }

  @Test
  void keepsItsParallelismBesideBlockedThreads() {
    hold(1);
    CountDownLatch together = new CountDownLatch(WIDTH);

    CompletionStage<Void> first = runAsync(() -> meet(together), pool);
    CompletionStage<Void> second = runAsync(() -> meet(together), pool);

    Waiting.get(first);
    Waiting.get(second);
  }

  @Test
  void losesNoTaskWhileTheSystemRefusesThreads() {
    hold(1);
    refusals.set(3);

    CompletableFuture<String> task = supplyAsync(() -> "done", pool);

    assertThat(Waiting.get(task)).isEqualTo("done");
  }

  @Test
  void hasAMaximumSize() {
    hold(WIDTH + EXTRA);

    CompletableFuture<String> waits = supplyAsync(() -> "done", pool);

    Waiting.until("the maximum size", () -> pool.getCorePoolSize() == WIDTH + EXTRA);
    assertThat(waits.isDone()).isFalse();
    released.countDown();
    assertThat(Waiting.get(waits)).isEqualTo("done");
  }

  @Test
  void shrinksWhenTheTasksEnd() {
    hold(WIDTH + EXTRA);
    released.countDown();

    Waiting.until(
        "as many threads as before",
        () -> {
          Waiting.get(runAsync(() -> {}, pool)); // the pool adjusts its size when tasks end
          return pool.getCorePoolSize() == WIDTH;
        });
  }

  @Test
  void continuesAfterTasksThatFail() {
    CountDownLatch ran = new CountDownLatch(1000);
    for (int i = 0; i < 1000; i++) {
      int number = i;
      pool.execute(() -> {
        ran.countDown();
        if (number % 100 == 0) {
          throw new IllegalStateException("a task of the test fails");
        }
      });
    }
    Waiting.await(ran);
  }

  /** Starts this number of tasks, which run until they are released. */
  private void hold(int tasks) {
    CountDownLatch begun = new CountDownLatch(tasks);
    for (int i = 0; i < tasks; i++) {
      pool.execute(() -> {
        begun.countDown();
        Waiting.await(released);
      });
    }
    Waiting.await(begun);
  }

  private static void meet(CountDownLatch together) {
    together.countDown();
    Waiting.await(together);
  }

  private Thread newThread(Runnable work) {
    if (refusals.getAndDecrement() > 0) {
      throw new OutOfMemoryError("unable to create native thread");
    }
    Thread thread = new Thread(work, "elastic-test");
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler((failed, failure) -> {});
    return thread;
  }
}
