package io.rankmesh.internal.host.usage;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import io.rankmesh.internal.diagnostics.WorldUsage.Usage;
import io.rankmesh.internal.proc.inspection.LocalSampler;
import io.rankmesh.protocol.host.HostMessage.HostUsage;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor.DiscardPolicy;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Samples the procs of a host on request, on a thread that runs no user code. Requests share a
 * recent sample. Called only by the host's agent.
 */
public final class UsageSampler implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(UsageSampler.class);

  private final ActorSystem<?> system;
  private final ScheduledThreadPoolExecutor thread =
      new ScheduledThreadPoolExecutor(1, LocalSampler::newThread, new DiscardPolicy());
  private Optional<Sample> latest = Optional.empty();

  // Accessed only by the thread. Each exists only while the host has such procs.
  private Optional<ProcessSampler> processes = Optional.empty();
  private Optional<LocalSampler> local = Optional.empty();

  /**
   * A program or a JVM.
   *
   * @param proc the first of its {@code ranks}
   * @param agent the agent of a JVM proc that can reply
   */
  public record ProcProcess(
      ProcIncarnation proc, RankSet ranks, long pid, Optional<ActorRef<ProcMessage>> agent) {}

  /** The running procs of a host. */
  public record Procs(List<ProcProcess> processes, List<ProcId> local) {}

  private record Sample(Instant at, CompletableFuture<HostUsage> usage) {}

  public UsageSampler(ActorSystem<?> system) {
    this.system = system;
    thread.setKeepAliveTime(1, TimeUnit.MINUTES);
    thread.allowCoreThreadTimeOut(true);
  }

  /**
   * Returns the latest sample if it is in progress or younger than maxAge, else a new one.
   *
   * @param now the time of the wall clock, which may have been set back
   * @return fails if sampling fails, because an empty sample means that the host has no procs
   */
  public CompletableFuture<HostUsage> read(Instant now, Duration maxAge, Supplier<Procs> procs) {
    Sample sample =
        latest
            .filter(last ->
                !last.usage().isDone()
                    || Duration.between(last.at(), now).abs().compareTo(maxAge) < 0)
            .orElseGet(() -> new Sample(now, start(procs.get())));
    latest = Optional.of(sample);
    return sample.usage();
  }

  private CompletableFuture<HostUsage> start(Procs procs) {
    return completedFuture(procs)
        .thenComposeAsync(this::sample, thread)
        .whenComplete((usage, failure) -> {
          if (failure != null) {
            LOG.error("can't sample the resource usage of this host's procs", failure);
          }
        });
  }

  private CompletableFuture<HostUsage> sample(Procs procs) {
    processes =
        procs.processes().isEmpty()
            ? Optional.empty()
            : processes.or(() -> Optional.of(new ProcessSampler(system, thread)));
    if (procs.local().isEmpty()) {
      local.ifPresent(LocalSampler::close);
      local = Optional.empty();
    } else if (local.isEmpty()) {
      local = Optional.of(new LocalSampler(system, thread));
    }
    CompletableFuture<Map<WorldId, List<Usage>>> none = completedFuture(Map.of());
    return processes
        .map(sampler -> sampler.sample(procs.processes()))
        .orElse(none)
        .thenCombine(
            local.map(sampler -> sampler.sample(procs.local())).orElse(none), UsageSampler::merge);
  }

  private static HostUsage merge(Map<WorldId, List<Usage>> some, Map<WorldId, List<Usage>> others) {
    Map<WorldId, List<Usage>> all = new HashMap<>();
    for (Map<WorldId, List<Usage>> part : List.of(some, others)) {
      part.forEach(
          (world, usage) -> all.computeIfAbsent(world, none -> new ArrayList<>()).addAll(usage));
    }
    return new HostUsage(all);
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
