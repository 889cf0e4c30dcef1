package io.rankmesh.cli.output;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A place that output goes to, and the only thread that writes there. Callers choose whether to
 * wait for a slow reader, and their interrupts can't close a channel. After a failure, output is
 * discarded. Thread-safe.
 */
final class Destination implements AutoCloseable {
  private static final long IDLE_SECONDS = 10;

  private final ScheduledThreadPoolExecutor thread =
      new ScheduledThreadPoolExecutor(1, Destination::daemon);
  private final CompletableFuture<IOException> failure = new CompletableFuture<>();
  private volatile Layout layout;
  private volatile Optional<Future<?>> ticks = Optional.empty();

  /** An output operation, which the writing thread applies to the {@link Layout}. */
  @FunctionalInterface
  interface Write {
    void to(Layout layout) throws IOException;
  }

  Destination(Layout layout) {
    this.layout = layout;
    thread.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    thread.allowCoreThreadTimeOut(true);
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "mesh-output");
    thread.setDaemon(true);
    return thread;
  }

  /** Replaces the layout. Must precede all output. */
  void use(Layout other) {
    layout = other;
  }

  void tickEvery(Duration interval) {
    long nanos = interval.toNanos();
    Runnable tick = () -> run(Layout::tick);
    ticks = Optional.of(thread.scheduleWithFixedDelay(tick, nanos, nanos, TimeUnit.NANOSECONDS));
  }

  /** Queues a write. The future completes when it is done, or has failed or been discarded. */
  CompletableFuture<Void> submit(Write write) {
    return CompletableFuture.runAsync(() -> run(write), thread);
  }

  private void run(Write write) {
    try {
      if (!failure.isDone()) {
        write.to(layout);
      }
    } catch (IOException e) {
      failure.complete(e);
    }
  }

  /** Completes on the writing thread, before the future of the failed write does. */
  CompletableFuture<IOException> whenFailed() {
    return failure;
  }

  /**
   * Stops the periodic calls of {@link Layout#tick}, and waits until everything has been written.
   * Writes remain possible.
   */
  @Override
  public void close() {
    ticks.ifPresent(scheduled -> scheduled.cancel(false));
    submit(Layout::flush).join();
  }
}
