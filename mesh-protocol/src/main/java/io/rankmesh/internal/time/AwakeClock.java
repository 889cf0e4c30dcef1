package io.rankmesh.internal.time;

import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.Threads;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A monotonic clock that stands still while this JVM does: when it is suspended by a signal or a
 * batch system, in a long garbage collection, or on a machine that sleeps. It never runs faster
 * than {@link System#nanoTime}, so it is safe for waiting until the lease of another process has
 * expired, but not for holding one. Thread-safe.
 *
 * <p>A daemon thread ticks, and the clock advances by at most {@link #LONGEST_STEP} from one tick
 * to the next. A thread that finds the tick overdue, because it has resumed first, ticks itself.
 */
public final class AwakeClock {
  /** The most that this clock advances during one pause of the JVM. */
  static final Duration LONGEST_STEP = Duration.ofMillis(500);

  private static final long LONGEST_STEP_NANOS = LONGEST_STEP.toNanos();
  private static final long TICK_NANOS = LONGEST_STEP_NANOS / 5;
  private static final AwakeClock OF_THIS_JVM = start();

  private final LongSupplier realNanos;

  // A tick allocates nothing, so that the clock keeps running when the heap is full.
  private volatile long pausedNanos;
  private volatile long limitNanos;

  AwakeClock(LongSupplier realNanos) {
    this.realNanos = realNanos;
    this.limitNanos = realNanos.getAsLong() + LONGEST_STEP_NANOS;
  }

  /** Returns the time in nanoseconds. As with {@link System#nanoTime}, only differences matter. */
  public static long nanos() {
    return OF_THIS_JVM.read();
  }

  /** Returns {@link #nanos} as an instant, which is not a time of day. */
  public static Instant instant() {
    return Instant.EPOCH.plusNanos(nanos());
  }

  /** Returns the time since an earlier result of {@link #nanos}. */
  public static Duration since(long nanos) {
    return Duration.ofNanos(nanos() - nanos);
  }

  /**
   * Completes when this clock has advanced by the delay. Its dependent actions stay in memory until
   * then, unless it is cancelled, so use {@link #onTimeout} to limit a wait.
   */
  public static CompletableFuture<Void> after(Duration delay) {
    return completeOnTimeout(new CompletableFuture<>(), null, delay);
  }

  /** Completes the future with the value unless it completes in time, and returns it. */
  public static <T> CompletableFuture<T> completeOnTimeout(
      CompletableFuture<T> future, @Nullable T value, Duration timeout) {
    return onTimeout(future, timeout, () -> future.complete(value));
  }

  /**
   * Runs the action unless the future completes in time, and returns the future. The timer ends
   * with the future, so that it does not keep a terminated ActorSystem in memory.
   */
  public static <T> CompletableFuture<T> onTimeout(
      CompletableFuture<T> future, Duration timeout, Runnable action) {
    long start = nanos();
    return Background.onTimeout(
        future,
        timeout,
        () -> {
          Duration rest = timeout.minus(since(start));
          if (!rest.isNegative()) {
            onTimeout(future, rest, action);
          } else if (!future.isDone()) {
            action.run();
          }
        });
  }

  /** Returns the total length of the pauses that this clock has left out, in nanoseconds. */
  public static long pausedNanos() {
    return OF_THIS_JVM.paused();
  }

  /**
   * Returns the real time minus all pauses of the JVM, in nanoseconds. Runs an overdue tick first,
   * so that the clock does not jump ahead after a pause.
   */
  long read() {
    while (true) {
      long limit = limitNanos; // read first, because a tick writes it last
      long paused = pausedNanos;
      long awake = realNanos.getAsLong() - paused;
      if (awake - limit <= 0) {
        return awake;
      }
      tick();
    }
  }

  long paused() {
    read(); // records a pause that has just ended
    return pausedNanos;
  }

  synchronized void tick() {
    long awake = realNanos.getAsLong() - pausedNanos;
    long pause = Math.max(0, awake - limitNanos);
    pausedNanos += pause;
    limitNanos = awake - pause + LONGEST_STEP_NANOS;
  }

  private static AwakeClock start() {
    AwakeClock clock = new AwakeClock(System::nanoTime);
    Threads.daemon("mesh-awake-clock", clock::tickForever).start();
    return clock;
  }

  private void tickForever() {
    while (true) {
      LockSupport.parkNanos(TICK_NANOS);
      Thread.interrupted(); // an interrupted thread would not park again
      tick();
    }
  }
}
