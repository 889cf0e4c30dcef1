package io.rankmesh.internal.proc.core;

import io.rankmesh.topology.ProcId;
import java.util.HashMap;
import java.util.Map;

/**
 * Divides the CPU time that one thread used in an interval among the procs that it was seen
 * running. Times are in nanoseconds. Not thread-safe.
 */
public final class CpuProfile {
  /**
   * A proc is charged at most this multiple of the time for which it was observed. The thread also
   * runs other code, such as futures, which must not be charged to a proc that was seen by chance.
   */
  private static final int MAX_FACTOR = 2;

  private final Map<ProcId, Long> seen = new HashMap<>();

  /** Records an observation that represents this much time. */
  public void add(ProcId proc, long time) {
    seen.merge(proc, time, Long::sum);
  }

  /** Returns each proc's share of the thread's CPU time. */
  public Map<ProcId, Long> divide(long cpuTime) {
    long total = seen.values().stream().mapToLong(Long::longValue).sum();
    double factor = Math.min(MAX_FACTOR, (double) cpuTime / Math.max(1, total));
    Map<ProcId, Long> shares = new HashMap<>();
    seen.forEach((proc, time) -> shares.put(proc, Math.round(factor * time)));
    return shares;
  }
}
