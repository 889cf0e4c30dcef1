package io.rankmesh.internal.proc.inspection;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.stream.Collectors.groupingBy;

import akka.actor.typed.ActorSystem;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.diagnostics.WorldUsage.Usage;
import io.rankmesh.internal.os.ProcessTable;
import io.rankmesh.internal.proc.lifecycle.LocalProcs;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Samples procs that share this JVM. Ranks with equal values after rounding share an entry, so the
 * result stays small. Accessed only by the sampler's thread.
 */
public final class LocalSampler implements AutoCloseable {
  private final LocalProcs localProcs;
  private final ScheduledExecutorService thread;
  private final JvmMeter jvm;
  private final ProcessTable table = new ProcessTable();
  private final ActorCpuMeter cpu = new ActorCpuMeter();
  private final WaitMeter waits = new WaitMeter();
  private final Future<?> observations;

  public LocalSampler(ActorSystem<?> system, ScheduledExecutorService thread) {
    this.localProcs = LocalProcs.get(system);
    this.thread = thread;
    this.jvm = new JvmMeter(system);
    long period = ActorCpuMeter.PERIOD.toNanos();
    this.observations = thread.scheduleWithFixedDelay(cpu::observe, period, period, NANOSECONDS);
  }

  /** Returns the usage of each world: first that of this JVM, and then that of its ranks. */
  public CompletableFuture<Map<WorldId, List<Usage>>> sample(List<ProcId> procs) {
    Map<Measure, Double> shared = new EnumMap<>(jvm.sample());
    table
        .read(ProcessHandle.current().pid())
        .ifPresent(self -> shared.put(Measure.MEMORY, (double) self.residentBytes()));
    Optional<Map<ProcId, Double>> cores = cpu.sample();
    return waits
        .sample(localProcs.all())
        .thenApplyAsync(
            waiting -> {
              Map<WorldId, List<Usage>> worlds = new HashMap<>();
              procs.stream()
                  .collect(groupingBy(ProcId::world))
                  .forEach((world, list) -> worlds.put(world, usage(list, shared, cores, waiting)));
              return worlds;
            },
            thread);
  }

  private static List<Usage> usage(
      List<ProcId> procs,
      Map<Measure, Double> shared,
      Optional<Map<ProcId, Double>> cores,
      Map<ProcId, Double> waiting) {
    List<Usage> all = new ArrayList<>(List.of(new Usage(ranks(procs), true, shared)));
    Map<Measure, Double> idle = cores.isPresent() ? Map.of(Measure.CPU, 0.0) : Map.of();
    Map<ProcId, Double> busy = cores.orElse(Map.of());
    List<ProcId> idleProcs = new ArrayList<>();
    Map<Map<Measure, Double>, List<ProcId>> equal = new HashMap<>(Map.of(idle, idleProcs));
    for (ProcId proc : procs) {
      if (busy.containsKey(proc) || waiting.containsKey(proc)) {
        Map<Measure, Double> values = new HashMap<>(idle);
        Optional.ofNullable(busy.get(proc))
            .ifPresent(used -> values.put(Measure.CPU, round(used, 1000)));
        Optional.ofNullable(waiting.get(proc))
            .ifPresent(part -> values.put(Measure.WAIT, round(part, 100)));
        equal.computeIfAbsent(values, none -> new ArrayList<>()).add(proc);
      } else {
        idleProcs.add(proc);
      }
    }
    equal.values().removeIf(List::isEmpty);
    equal.forEach((values, list) -> all.add(new Usage(ranks(list), false, values)));
    return all;
  }

  private static double round(double value, double steps) {
    return Math.round(value * steps) / steps;
  }

  private static RankSet ranks(List<ProcId> procs) {
    return RankSet.of(procs.stream().mapToInt(proc -> proc.rank().value()));
  }

  /** Creates the thread of a sampler. */
  public static Thread newThread(Runnable worker) {
    Thread thread = new Thread(worker, "mesh-usage-sampler");
    thread.setDaemon(true);
    return thread;
  }

  @Override
  public void close() {
    observations.cancel(false);
  }
}
