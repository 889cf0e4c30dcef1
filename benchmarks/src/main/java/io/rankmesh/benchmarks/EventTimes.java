package io.rankmesh.benchmarks;

import io.rankmesh.admin.WorldEvent;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** Records how long after a reset the first event of each type arrives. */
final class EventTimes {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final Map<Class<?>, CompletableFuture<Long>> arrivalNanos = new ConcurrentHashMap<>();
  private final List<WorldEvent> events = new CopyOnWriteArrayList<>();
  private long resetNanos;

  /** Can be called from any thread. */
  void record(WorldEvent event) {
    arrival(event.getClass()).complete(System.nanoTime());
    events.add(event);
  }

  void reset() {
    arrivalNanos.clear();
    events.clear();
    resetNanos = System.nanoTime();
  }

  /** Waits for an event of this type, and returns the time from the reset to its arrival. */
  Duration await(Class<? extends WorldEvent> type) {
    Long nanos =
        arrival(type).completeOnTimeout(null, TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    if (nanos == null) {
      throw new IllegalStateException(
          "no %s event within %s s; received %s"
              .formatted(type.getSimpleName(), TIMEOUT.toSeconds(), events));
    }
    return Duration.ofNanos(nanos - resetNanos);
  }

  private CompletableFuture<Long> arrival(Class<?> type) {
    return arrivalNanos.computeIfAbsent(type, key -> new CompletableFuture<>());
  }
}
