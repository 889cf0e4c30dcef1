package io.rankmesh.internal.proc.inspection;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.diagnostics.WorldUsage.Usage;
import io.rankmesh.internal.proc.lifecycle.LocalProc;
import io.rankmesh.internal.proc.lifecycle.LocalProcs;
import io.rankmesh.protocol.proc.IntrospectMessage.ProcUsage;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/** Measures what the host of a JVM proc cannot see from outside. Thread-safe. */
public final class ProcMeter implements Extension {
  private static final Id ID = new Id();

  private final JvmMeter jvm;
  private final WaitMeter waits = new WaitMeter();
  private final ActorSystem<?> system;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(LocalSampler::newThread);
  private @Nullable LocalSampler shared; // null until several procs are sampled

  private ProcMeter(ActorSystem<?> system) {
    this.system = system;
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
        .thenComposeAsync(node -> ID.apply(node).sample(proc), executor);
  }

  private synchronized CompletableFuture<ProcUsage> sample(LocalProc proc) {
    List<ProcId> procs = LocalProcs.get(system).all().stream().map(LocalProc::id).toList();
    if (procs.size() > 1) {
      return CompletableFuture.completedFuture(procs)
          .thenComposeAsync(this::sampleShared, thread)
          .thenApply(worlds -> worlds.get(proc.id().world()))
          .thenApply(ProcMeter::ofSharedJvm);
    }
    Map<Measure, Double> values = new EnumMap<>(jvm.sample());
    return waits
        .sample(List.of(proc))
        .thenApply(fractions -> {
          fractions.values().forEach(fraction -> values.put(Measure.WAIT, fraction));
          return new ProcUsage(values, List.of());
        });
  }

  /** Splits the samples of a shared JVM into that of the whole JVM, and those of its ranks. */
  private static ProcUsage ofSharedJvm(List<Usage> samples) {
    Usage wholeJvm = samples.get(0);
    return new ProcUsage(wholeJvm.values(), samples.subList(1, samples.size()));
  }

  private CompletableFuture<Map<WorldId, List<Usage>>> sampleShared(List<ProcId> procs) {
    if (shared == null) {
      shared = new LocalSampler(system, thread);
    }
    return shared.sample(procs);
  }

  private static final class Id extends ExtensionId<ProcMeter> {
    @Override
    public ProcMeter createExtension(ActorSystem<?> system) {
      return new ProcMeter(system);
    }
  }
}
