package io.rankmesh.internal.ask;

import akka.actor.Cancellable;
import io.rankmesh.internal.client.ControlPlaneClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The timers of one ask. They reach Akka's scheduler only when they are {@linkplain #start
 * started}, because most asks end before that, and a cancelled timer stays in the scheduler's
 * memory until it is due. Thread-safe.
 */
final class AskTimers {
  private final ControlPlaneClient client;
  private final LongSupplier clock;
  private final List<Timer> timers = new ArrayList<>(2);
  private boolean areStarted;
  private boolean areCancelled;

  private static final class Timer {
    final long dueAt;
    final Runnable action;
    @Nullable Cancellable task;

    Timer(long dueAt, Runnable action) {
      this.dueAt = dueAt;
      this.action = action;
    }
  }

  AskTimers(ControlPlaneClient client, LongSupplier clock) {
    this.client = client;
    this.clock = clock;
  }

  /** Runs an action, which must not block, at about this time of the clock. */
  void at(long dueAt, Runnable action) {
    Timer timer = new Timer(dueAt, action);
    synchronized (this) {
      if (areCancelled) {
        return;
      }
      timers.add(timer);
      if (!areStarted) {
        return;
      }
    }
    schedule(timer);
  }

  void after(long nanos, Runnable action) {
    at(clock.getAsLong() + nanos, action);
  }

  void start() {
    List<Timer> held;
    synchronized (this) {
      held = areStarted ? List.of() : List.copyOf(timers);
      areStarted = true;
    }
    held.forEach(this::schedule);
  }

  private void schedule(Timer timer) {
    Duration delay = Duration.ofNanos(timer.dueAt - clock.getAsLong());
    if (!delay.isPositive()) { // a scheduler that a test advances would not run it by itself
      timer.action.run();
      return;
    }
    synchronized (this) {
      if (!areCancelled) {
        timer.task =
            client.system().scheduler().scheduleOnce(delay, timer.action, client.executor());
      }
    }
  }

  synchronized void cancel() {
    areCancelled = true;
    for (Timer timer : timers) {
      if (timer.task != null) {
        timer.task.cancel();
      }
    }
    timers.clear();
  }
}
