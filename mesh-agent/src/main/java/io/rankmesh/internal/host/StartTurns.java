package io.rankmesh.internal.host;

import io.rankmesh.topology.ProcStart;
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
final class StartTurns {
  private final int max;
  private final Set<ProcStart> starting = new LinkedHashSet<>();
  private final Map<ProcStart, CompletableFuture<Void>> waiting = new LinkedHashMap<>();

  /**
   * @param max maximum number of JVMs that start at the same time; at least 1
   */
  StartTurns(int max) {
    this.max = max;
  }

  /** Returns a future that completes when the proc may start. */
  synchronized CompletableFuture<Void> take(ProcStart proc) {
    CompletableFuture<Void> turn = new CompletableFuture<>();
    waiting.put(proc, turn);
    giveTurns();
    return turn;
  }

  /**
   * Ends the turn of a proc that has started or ended. Returns the next proc that still waits, if
   * this was its turn.
   */
  synchronized Optional<ProcStart> end(ProcStart proc) {
    waiting.remove(proc);
    if (!starting.remove(proc)) {
      return Optional.empty();
    }
    giveTurns();
    return waiting.keySet().stream().findFirst();
  }

  /** Returns whether no proc starts or waits. */
  synchronized boolean isIdle() {
    return starting.isEmpty() && waiting.isEmpty();
  }

  private void giveTurns() {
    Iterator<Map.Entry<ProcStart, CompletableFuture<Void>>> next = waiting.entrySet().iterator();
    while (starting.size() < max && next.hasNext()) {
      Map.Entry<ProcStart, CompletableFuture<Void>> turn = next.next();
      next.remove();
      starting.add(turn.getKey());
      turn.getValue().complete(null);
    }
  }
}
