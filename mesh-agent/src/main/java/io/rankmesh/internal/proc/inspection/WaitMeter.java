package io.rankmesh.internal.proc.inspection;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.RetryingPool;
import io.rankmesh.internal.concurrent.Threads;
import io.rankmesh.internal.proc.lifecycle.LocalProc;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures how long procs in this JVM wait for their peers. Their progress reports are user code,
 * so they run on a separate thread, where blocking affects no other measure. Not thread-safe.
 */
public final class WaitMeter {
  private static final Logger LOG = LoggerFactory.getLogger(WaitMeter.class);

  /** How long a measurement waits for the actors' progress reports, which may block. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final Executor reader =
      RetryingPool.of(
          1,
          Duration.ofMinutes(1),
          new LinkedBlockingQueue<>(),
          task -> Threads.daemon("mesh-wait-meter", task));
  private CompletableFuture<Map<ProcId, Double>> latest = completedFuture(Map.of());
  private int skipped;
  private Optional<Long> readAt = Optional.empty(); // accessed only by the reader
  private volatile Optional<ProcId> reading = Optional.empty();

  /**
   * Returns the fraction of the time since the previous call in which each proc waited. The result
   * is empty for the first call, and while a report blocks.
   */
  public CompletableFuture<Map<ProcId, Double>> sample(List<LocalProc> procs) {
    if (!latest.isDone()) {
      if (++skipped == 2) {
        reading.ifPresent(proc ->
            LOG.warn(
                "{}: waits are not measured, because a supplier of reportProgress blocks", proc));
      }
      return completedFuture(Map.of());
    }
    skipped = 0;
    latest = CompletableFuture.supplyAsync(() -> read(procs), reader);
    return Background.completeOnTimeout(
        latest.exceptionally(failure -> Map.of()), Map.of(), TIMEOUT);
  }

  private Map<ProcId, Double> read(List<LocalProc> procs) {
    long now = System.nanoTime();
    Optional<Long> interval = readAt.map(before -> Math.max(1, now - before));
    readAt = Optional.of(now);
    Map<ProcId, Double> fractions = new HashMap<>();
    for (LocalProc proc : procs) {
      reading = Optional.of(proc.id());
      proc.waited()
          .takeNanos()
          .flatMap(waited -> interval.map(nanos -> Math.min(1, (double) waited / nanos)))
          .ifPresent(fraction -> fractions.put(proc.id(), fraction));
    }
    reading = Optional.empty();
    return fractions;
  }
}
