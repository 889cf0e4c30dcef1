package io.rankmesh.internal.concurrent;

import static java.util.concurrent.CompletableFuture.runAsync;
import static java.util.concurrent.CompletableFuture.supplyAsync;

import io.rankmesh.testing.Waiting;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class SharedPoolTest {
  private final SharedPool pool = SharedPool.start("shared-test", 1);

  @Test
  void aReplacedThreadExits() {
    Thread thread = Waiting.get(supplyAsync(Thread::currentThread, pool));

    pool.replaceThreads();

    Waiting.until("the thread has exited", () -> !thread.isAlive());
  }

  @Test
  void aTaskBehindABlockedOneRunsAfterTheThreadsAreReplaced() {
    CountDownLatch released = new CountDownLatch(1);
    CompletableFuture<Void> blocked = runAsync(() -> Waiting.await(released), pool);
    pool.execute(released::countDown);

    pool.replaceThreads();

    Waiting.get(blocked);
  }
}
