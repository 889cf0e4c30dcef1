package io.rankmesh.internal.proc.inspection;

import akka.actor.typed.ActorSystem;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.link.Links;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Measures the heap, garbage collection and traffic of this JVM. Not thread-safe. */
public final class JvmMeter {
  private final Links links;
  private final List<MemoryPoolMXBean> heap =
      ManagementFactory.getMemoryPoolMXBeans().stream()
          .filter(pool -> pool.getType() == MemoryType.HEAP)
          .toList();

  /**
   * The collectors that report pauses. ZGC and Shenandoah also report concurrent work, as "Cycles".
   */
  private final List<GarbageCollectorMXBean> pauses =
      ManagementFactory.getGarbageCollectorMXBeans().stream()
          .filter(collector -> !collector.getName().endsWith("Cycles"))
          .toList();

  private Counters previous;

  private record Counters(long nanos, long pausedMillis, long sentBytes) {}

  public JvmMeter(ActorSystem<?> system) {
    this.links = Links.get(system);
    Duration uptime = Duration.ofMillis(ManagementFactory.getRuntimeMXBean().getUptime());
    this.previous = new Counters(System.nanoTime() - uptime.toNanos(), 0, 0);
  }

  /** Returns HEAP, and GC and TRAFFIC since the previous call or the start of the JVM. */
  public Map<Measure, Double> sample() {
    long paused = pauses.stream().mapToLong(GarbageCollectorMXBean::getCollectionTime).sum();
    Counters before = previous;
    previous = new Counters(System.nanoTime(), paused, links.sentBytes());
    double seconds = Math.max(1, previous.nanos() - before.nanos()) / 1e9;
    return Map.of(
        Measure.HEAP,
        heap.stream()
            .map(JvmMeter::afterCollection)
            .filter(Objects::nonNull)
            .mapToDouble(MemoryUsage::getUsed)
            .sum(),
        Measure.GC,
        Math.min(1, (paused - before.pausedMillis()) / 1e3 / seconds),
        Measure.TRAFFIC,
        (previous.sentBytes() - before.sentBytes()) / seconds);
  }

  /**
   * Returns a pool's usage after the last collection. Reads the old generation's current usage,
   * because a young collection adds to it without updating its collection usage.
   */
  private static MemoryUsage afterCollection(MemoryPoolMXBean pool) {
    boolean isOld = pool.getName().contains("Old") || pool.getName().contains("Tenured");
    return isOld ? pool.getUsage() : pool.getCollectionUsage();
  }
}
