package io.rankmesh.internal.proc.inspection;

import io.rankmesh.internal.proc.core.CpuProfile;
import io.rankmesh.internal.proc.lifecycle.ActorThread;
import io.rankmesh.topology.ProcId;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Estimates how much CPU time the handlers and blocking tasks of each proc in this JVM use, like a
 * sampling profiler. The time of a thread that ran one handler or task throughout is exact. Adds
 * nothing to the cost of a message. Not thread-safe.
 */
public final class ActorCpuMeter {
  /** Interval between calls of {@link #observe}. A prime, to avoid aliasing with other timers. */
  public static final Duration PERIOD = Duration.ofMillis(47);

  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
  private final Map<Thread, CpuProfile> profiles = new HashMap<>();
  private Map<Thread, Long> cpuTimes = new HashMap<>();
  private long observedAt = System.nanoTime();
  private Optional<Long> sampledAt = Optional.empty();

  /** Records which procs are running now. */
  public void observe() {
    long now = System.nanoTime();
    long elapsed = now - observedAt;
    observedAt = now;
    ActorThread.forEachThread((thread, last) -> {
      if (last.isInside(thread) && thread.getState() == Thread.State.RUNNABLE) {
        profiles
            .computeIfAbsent(thread, none -> new CpuProfile())
            .add(last.actor().owner(), elapsed);
      }
    });
  }

  /**
   * Returns CPU time per second since the previous call; procs that used none may be missing. Empty
   * for the first call, and if the JVM does not measure threads.
   */
  public Optional<Map<ProcId, Double>> sample() {
    if (!threads.isThreadCpuTimeSupported() || !threads.isThreadCpuTimeEnabled()) {
      profiles.clear();
      return Optional.empty();
    }
    observe();
    long now = observedAt;
    Map<Thread, Long> earlier = cpuTimes;
    cpuTimes = new HashMap<>();
    Map<ProcId, Double> cores = new HashMap<>();
    ActorThread.forEachThread((thread, last) -> {
      long total = threads.getThreadCpuTime(thread.threadId()); // -1 after its end
      cpuTimes.put(thread, total);
      long used = Math.max(0, total - earlier.getOrDefault(thread, 0L));
      sampledAt.ifPresent(since ->
          shares(thread, last, used, since)
              .forEach(
                  (proc, time) -> cores.merge(proc, (double) time / (now - since), Double::sum)));
    });
    profiles.clear();
    Optional<Map<ProcId, Double>> result = sampledAt.map(since -> cores);
    sampledAt = Optional.of(now);
    return result;
  }

  private Map<ProcId, Long> shares(Thread thread, ActorThread last, long used, long since) {
    if (last.isInside(thread) && last.observe().since() - since <= 0) {
      return Map.of(last.actor().owner(), used);
    }
    return profiles.containsKey(thread) ? profiles.get(thread).divide(used) : Map.of();
  }
}
