package io.rankmesh.internal.host;

import io.rankmesh.topology.ProcIncarnation;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Limits how many JVMs a host starts at the same time. More starts than CPUs would take longer in
 * total, and the first proc would join as late as the last. Thread-safe.
 */
final class StartLimiter {
  private final int max;
  private final Set<ProcIncarnation> starting = new LinkedHashSet<>();
  private final Map<ProcIncarnation, CompletableFuture<Void>> waiting = new LinkedHashMap<>();

  /**
   * @param max maximum number of JVMs that start at the same time; at least 1
   */
  StartLimiter(int max) {
    this.max = max;
  }

  /** Acquires a permit. The future completes when the proc may start. */
  synchronized CompletableFuture<Void> acquire(ProcIncarnation proc) {
    CompletableFuture<Void> permit = new CompletableFuture<>();
    waiting.put(proc, permit);
    grantPermits();
    return permit;
  }

  /**
   * Releases the permit of a proc that has started or exited. Returns the next waiting proc, if
   * this one held a permit.
   */
  synchronized Optional<ProcIncarnation> release(ProcIncarnation proc) {
    waiting.remove(proc);
    if (!starting.remove(proc)) {
      return Optional.empty();
    }
    grantPermits();
    return waiting.keySet().stream().findFirst();
  }

  private void grantPermits() {
    Iterator<Map.Entry<ProcIncarnation, CompletableFuture<Void>>> next =
        waiting.entrySet().iterator();
    while (starting.size() < max && next.hasNext()) {
      Map.Entry<ProcIncarnation, CompletableFuture<Void>> permit = next.next();
      next.remove();
      starting.add(permit.getKey());
      permit.getValue().complete(null);
    }
  }
}
