package io.rankmesh.benchmarks.lifecycle;

import io.rankmesh.admin.WorldEvent;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Records how long after a reset the first event of each type arrives. */
final class EventTimes {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final Map<Class<?>, CompletableFuture<Long>> arrivalNanos = new ConcurrentHashMap<>();
  private long resetNanos;

  /** Can be called from any thread. */
  void record(WorldEvent event) {
    arrival(event.getClass()).complete(System.nanoTime());
  }

  void reset() {
    arrivalNanos.clear();
    resetNanos = System.nanoTime();
  }

  /** Waits for an event of this type, and returns the time from the reset to its arrival. */
  Duration await(Class<? extends WorldEvent> type) {
    long nanos = arrival(type).orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    return Duration.ofNanos(nanos - resetNanos);
  }

  private CompletableFuture<Long> arrival(Class<?> type) {
    return arrivalNanos.computeIfAbsent(type, key -> new CompletableFuture<>());
  }
}
