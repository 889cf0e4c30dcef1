package io.rankmesh.internal.host.service;

import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;

/** Time that passes only when a test says so. The actions then run on the test's thread. */
final class ManualAlarms implements Alarms {
  private final PriorityQueue<Alarm> alarms =
      new PriorityQueue<>(Comparator.comparingLong(Alarm::at));
  private long now;

  private record Alarm(long at, CompletableFuture<?> over, Runnable action) {}

  @Override
  public synchronized long nanos() {
    return now;
  }

  @Override
  public synchronized void unless(CompletableFuture<?> over, Duration delay, Runnable action) {
    alarms.add(new Alarm(now + delay.toNanos(), over, action));
  }

  void pass(Duration time) {
    long end = nanos() + time.toNanos();
    for (Optional<Alarm> due = next(end); due.isPresent(); due = next(end)) {
      if (!due.get().over.isDone()) {
        due.get().action.run();
      }
    }
  }

  private synchronized Optional<Alarm> next(long end) {
    boolean isDue = !alarms.isEmpty() && alarms.element().at <= end;
    now = isDue ? alarms.element().at : end;
    return isDue ? Optional.of(alarms.remove()) : Optional.empty();
  }
}
