package io.rankmesh.internal.host.service;

import io.rankmesh.internal.time.AwakeClock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The clock and the timers for work that goes on outside the host's agent. Thread-safe. */
interface Alarms {
  /** Leaves out the pauses of the JVM, in which no call could have returned. */
  Alarms AWAKE =
      new Alarms() {
        @Override
        public long nanos() {
          return AwakeClock.nanos();
        }

        @Override
        public void unless(CompletableFuture<?> over, Duration delay, Runnable action) {
          AwakeClock.onTimeout(over, delay, action);
        }
      };

  long nanos();

  /** Runs an action on any thread after a delay, unless the future has completed by then. */
  void unless(CompletableFuture<?> over, Duration delay, Runnable action);

  default void after(Duration delay, Runnable action) {
    unless(new CompletableFuture<>(), delay, action);
  }
}
