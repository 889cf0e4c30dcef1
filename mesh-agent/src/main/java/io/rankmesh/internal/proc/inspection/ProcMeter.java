package io.rankmesh.internal.proc.inspection;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import io.rankmesh.admin.Measure;
import io.rankmesh.internal.proc.lifecycle.LocalProc;
import io.rankmesh.protocol.proc.ProcUsage;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Measures what the host of a JVM proc cannot see from outside. Thread-safe. */
public final class ProcMeter implements Extension {
  private static final Id ID = new Id();

  private final JvmMeter jvm;
  private final WaitMeter waits = new WaitMeter();

  private ProcMeter(ActorSystem<?> system) {
    this.jvm = new JvmMeter(system);
  }

  /**
   * Returns the usage since the previous call. The first call loads the JDK's management classes.
   *
   * @param executor threads that user code cannot block
   */
  public static CompletableFuture<ProcUsage> sample(
      ActorSystem<?> system, LocalProc proc, Executor executor) {
    return CompletableFuture.completedFuture(system)
        .thenComposeAsync(its -> ID.apply(its).sample(proc), executor);
  }

  private synchronized CompletableFuture<ProcUsage> sample(LocalProc proc) {
    Map<Measure, Double> values = new EnumMap<>(jvm.sample());
    return waits
        .sample(List.of(proc))
        .thenApply(
            fractions -> {
              fractions.values().forEach(fraction -> values.put(Measure.WAIT, fraction));
              return new ProcUsage(values);
            });
  }

  private static final class Id extends ExtensionId<ProcMeter> {
    @Override
    public ProcMeter createExtension(ActorSystem<?> system) {
      return new ProcMeter(system);
    }
  }
}
