package io.rankmesh.internal.outputreader;

import io.rankmesh.admin.RankOutput;
import io.rankmesh.internal.concurrent.RetryingPool;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/** Calls a consumer of output on a thread of its own, which it may block for any time. */
final class ConsumerThread {
  private final Consumer<RankOutput> consumer;
  private final ExecutorService thread =
      RetryingPool.of(
          1, Duration.ofMinutes(1), new LinkedBlockingQueue<>(), ConsumerThread::daemon);
  private CompletableFuture<Void> delivered = CompletableFuture.completedFuture(null);
  private volatile boolean isClosed;

  ConsumerThread(Consumer<RankOutput> consumer) {
    this.consumer = consumer;
  }

  /** Completes when the consumer has received the events. Fails if it has ever thrown. */
  CompletableFuture<Void> deliver(List<RankOutput> events) {
    delivered =
        delivered.thenRunAsync(
            () -> events.stream().takeWhile(event -> !isClosed).forEach(consumer), thread);
    return delivered;
  }

  /** Drops the events that have not been delivered. */
  void close() {
    isClosed = true;
    thread.shutdown();
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "mesh-output-consumer");
    thread.setDaemon(true);
    return thread;
  }
}
