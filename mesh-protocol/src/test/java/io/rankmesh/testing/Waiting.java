package io.rankmesh.testing;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Waits for conditions. Every wait of every test ends at {@link #LIMIT}, which only a hang reaches:
 * a slow machine fails no test.
 */
public final class Waiting {
  /** How long a test waits before it fails: 2 min times the system property mesh.test.patience. */
  public static final Duration LIMIT =
      Duration.ofMillis(
          Math.round(120_000 * Double.parseDouble(System.getProperty("mesh.test.patience", "1"))));

  private static final long MIN_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(5);
  private static final long MAX_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

  private Waiting() {}

  /**
   * Returns the value of a stage once it has completed.
   *
   * @throws RuntimeException the failure of the stage, wrapped only if it is a checked exception
   * @throws AssertionError when the stage does not complete within the limit
   */
  public static <T> T get(CompletionStage<T> stage) {
    return get("completion of " + stage, stage);
  }

  /** As {@link #get(CompletionStage)}; {@code what} names the result in the error. */
  public static <T> T get(String what, CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new IllegalStateException(what, e.getCause());
    } catch (TimeoutException e) {
      throw expired(what, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while waiting for " + what, e);
    }
  }

  /** Waits until the latch is at zero. */
  public static void await(CountDownLatch latch) {
    try {
      if (!latch.await(LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
        throw expired(latch.toString(), null);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while waiting for " + latch, e);
    }
  }

  /** Waits until the condition is true. */
  public static void until(String what, BooleanSupplier condition) {
    present(what, () -> condition.getAsBoolean() ? Optional.of(true) : Optional.empty());
  }

  /** Waits until there is a value, and returns it. */
  public static <T> T present(String what, Supplier<Optional<T>> look) {
    long start = System.nanoTime();
    while (true) {
      Optional<T> value = look.get();
      if (value.isPresent()) {
        return value.get();
      }
      if (System.nanoTime() - start > LIMIT.toNanos()) {
        throw expired(what, null);
      }
      backOff(start);
    }
  }

  /** Repeats assertions until none fails; the last failure is the error. */
  public static void untilAsserted(Runnable assertions) {
    long start = System.nanoTime();
    while (true) {
      try {
        assertions.run();
        return;
      } catch (AssertionError e) {
        if (System.nanoTime() - start > LIMIT.toNanos()) {
          throw e;
        }
        backOff(start);
      }
    }
  }

  /** Pauses for a tenth of the wait so far, which leaves the CPU to what the test waits for. */
  private static void backOff(long startNs) {
    long tenth = (System.nanoTime() - startNs) / 10;
    LockSupport.parkNanos(Math.max(MIN_INTERVAL_NS, Math.min(tenth, MAX_INTERVAL_NS)));
  }

  private static AssertionError expired(String what, Throwable cause) {
    return new AssertionError("not within " + LIMIT.toSeconds() + " s: " + what, cause);
  }
}
