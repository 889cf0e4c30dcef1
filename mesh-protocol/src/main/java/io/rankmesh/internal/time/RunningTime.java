package io.rankmesh.internal.time;

import io.rankmesh.internal.concurrent.Background;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Timers for limits on the work of this JVM. They leave out a suspension, as the {@link AwakeClock}
 * does, but count garbage collections. A JVM with a nearly full heap does little else, and would
 * otherwise run for many times its limit.
 */
public final class RunningTime {
  private RunningTime() {}

  /**
   * Completes when this JVM has run for the delay, and never before the delay has really passed.
   */
  public static CompletableFuture<Void> after(Duration delay) {
    long start = nanos();
    return Background.completeOnTimeout(new CompletableFuture<Void>(), null, delay)
        .thenCompose(passed -> {
          Duration rest = delay.minusNanos(nanos() - start);
          return rest.isNegative() ? CompletableFuture.completedFuture(null) : after(rest);
        });
  }

  private static long nanos() {
    long collectingMillis =
        ManagementFactory.getGarbageCollectorMXBeans().stream()
            .mapToLong(collector -> collector.getCollectionTime())
            .sum();
    return AwakeClock.nanos() + Duration.ofMillis(collectingMillis).toNanos();
  }
}
