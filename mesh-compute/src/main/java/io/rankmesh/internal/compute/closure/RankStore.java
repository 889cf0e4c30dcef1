package io.rankmesh.internal.compute.closure;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.error.Throwables;
import io.rankmesh.topology.ProcId;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The values of one driver's {@code RankLocal}s on one proc, by the id of their key. Thread-safe.
 *
 * <p>A discarded value is closed when no call uses the store, because closing a native library
 * under a running call may crash the JVM.
 */
final class RankStore {
  private static final Logger LOG = LoggerFactory.getLogger(RankStore.class);

  private final ProcId proc;
  private final Map<String, Slot> slots = new ConcurrentHashMap<>();
  private final Deque<Slot> newestFirst = new ConcurrentLinkedDeque<>();
  private int calls;
  private boolean hasEnded;

  private static final class Slot {
    private final Lock creation = new ReentrantLock();
    private volatile @Nullable RankValue value;
    private volatile boolean isDiscarded;
  }

  RankStore(ProcId proc) {
    this.proc = proc;
  }

  /**
   * Returns the value of a RankLocal, and creates it if necessary. Concurrent callers run their
   * initializers one at a time, until one succeeds.
   */
  RankValue get(String id, Callable<RankValue> initializer) throws Exception {
    Slot slot = slots.computeIfAbsent(id, absent -> new Slot());
    if (slot.value == null) {
      slot.creation.lockInterruptibly();
      try {
        if (slot.value == null) {
          slot.value = initializer.call();
          newestFirst.push(slot);
        }
      } finally {
        slot.creation.unlock();
      }
    }
    return slot.value;
  }

  Map<String, RankValue> values() {
    Map<String, RankValue> values = new HashMap<>();
    slots.forEach((id, slot) -> Optional.ofNullable(slot.value).ifPresent(v -> values.put(id, v)));
    return values;
  }

  /**
   * Removes and closes the value of a RankLocal immediately, even if a running function still uses
   * it.
   */
  void remove(String id) {
    Optional.ofNullable(slots.remove(id)).filter(newestFirst::remove).ifPresent(this::close);
  }

  void discard(Collection<String> ids) {
    closeIfUnused(() ->
        ids.stream()
            .map(slots::remove)
            .filter(Objects::nonNull)
            .forEach(slot -> slot.isDiscarded = true));
  }

  /**
   * Closes and removes all RankLocal values once no running function uses this store, including
   * values that are created later.
   */
  void end() {
    closeIfUnused(() -> hasEnded = true);
  }

  synchronized void onCallBegan() {
    calls++;
  }

  void onCallEnded() {
    closeIfUnused(() -> calls--);
  }

  private void closeIfUnused(Runnable change) {
    List<Slot> unused = List.of();
    synchronized (this) {
      change.run();
      if (calls == 0) {
        unused = newestFirst.stream().filter(slot -> hasEnded || slot.isDiscarded).toList();
        newestFirst.removeAll(unused);
        slots.values().removeAll(unused);
      }
    }
    unused.forEach(this::close);
  }

  /**
   * Closes a value with the thread's interrupt flag cleared. A cancelled call leaves the flag set,
   * which could abort the close.
   */
  private void close(Slot slot) {
    RankValue value = requireNonNull(slot.value);
    boolean wasInterrupted = Thread.interrupted();
    try {
      value.close();
    } catch (Throwable e) {
      LOG.warn("{}: cannot close {}", proc, value, Throwables.readable(e));
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
