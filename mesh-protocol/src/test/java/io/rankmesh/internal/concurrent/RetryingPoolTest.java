package io.rankmesh.internal.concurrent;

import static java.util.concurrent.CompletableFuture.runAsync;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class RetryingPoolTest {
  private volatile boolean isAtLimit = true;

  private RetryingPool pool(int threads) {
    return RetryingPool.of(
        threads,
        Duration.ofMillis(1),
        new LinkedBlockingQueue<>(),
        task -> {
          if (isAtLimit) {
            throw new OutOfMemoryError("unable to create native thread");
          }
          return Threads.daemon("retrying-test", task);
        });
  }

  @Test
  @DisplayName("HA-38: tasks wait for the first thread, and then run once and in order")
  void delaysItsTasks() {
    RetryingPool pool = pool(1);
    List<Integer> ran = new CopyOnWriteArrayList<>();
    pool.execute(() -> ran.add(1));
    var last = runAsync(() -> ran.add(2), pool);

    isAtLimit = false;

    Waiting.get(last);
    assertThat(ran).containsExactly(1, 2);
  }

  @Test
  void givesEachWaitingTaskAThread() {
    RetryingPool pool = pool(Integer.MAX_VALUE);
    CountDownLatch together = new CountDownLatch(3);
    for (int i = 0; i < 3; i++) {
      pool.execute(() -> {
        together.countDown();
        Waiting.await(together);
      });
    }

    isAtLimit = false;

    Waiting.await(together);
  }

  @Test
  void rejectsTasksAfterItsShutdown() {
    RetryingPool pool = pool(1);
    pool.shutdown();

    assertThatExceptionOfType(RejectedExecutionException.class)
        .isThrownBy(() -> pool.execute(() -> {}));
  }
}
