package io.rankmesh.internal.compute.code;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.error.Throwables;
import io.rankmesh.topology.ProcId;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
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
 * The values of the {@link RankLocal}s on one proc. Thread-safe.
 *
 * <p>They are closed when the proc has stopped and the last call that uses them has ended, because
 * closing a native library under a running call may crash the JVM.
 */
final class RankStore {
  private static final Logger LOG = LoggerFactory.getLogger(RankStore.class);

  private final ProcId proc;
  private final Map<Object, Slot> slots = new ConcurrentHashMap<>();
  private final Deque<Slot> newestFirst = new ConcurrentLinkedDeque<>();
  private int calls;
  private boolean hasStopped;

  private static final class Slot {
    private final Lock creation = new ReentrantLock();
    private volatile @Nullable Object value;
  }

  RankStore(ProcId proc) {
    this.proc = proc;
  }

  /** Returns a value. Of concurrent calls, one creates it; if that fails, the next one tries. */
  Object get(Object key, Callable<?> initializer) throws Exception {
    Slot slot = slots.computeIfAbsent(key, absent -> new Slot());
    if (slot.value == null) {
      slot.creation.lockInterruptibly();
      try {
        if (slot.value == null) {
          slot.value = requireNonNull(initializer.call(), "the initializer has returned null");
          newestFirst.push(slot);
        }
      } finally {
        slot.creation.unlock();
      }
    }
    return slot.value;
  }

  void remove(Object key) {
    Optional.ofNullable(slots.remove(key)).filter(newestFirst::remove).ifPresent(this::close);
  }

  synchronized void onCallBegan() {
    calls++;
  }

  void onCallEnded() {
    closeIfUnused(() -> calls--);
  }

  void onProcStopped() {
    closeIfUnused(() -> hasStopped = true);
  }

  private void closeIfUnused(Runnable change) {
    List<Slot> unused = new ArrayList<>();
    synchronized (this) {
      change.run();
      if (hasStopped && calls == 0) {
        unused.addAll(newestFirst);
        newestFirst.clear();
        slots.clear();
      }
    }
    unused.forEach(this::close);
  }

  /** The call that has just ended was probably interrupted, which must not disturb the closing. */
  private void close(Slot slot) {
    Object value = requireNonNull(slot.value);
    boolean wasInterrupted = Thread.interrupted();
    try {
      if (value instanceof AutoCloseable resource) {
        resource.close();
      }
    } catch (Throwable e) {
      LOG.warn(
          "{}: cannot close the {} of a RankLocal",
          proc,
          value.getClass().getName(),
          Throwables.readable(e));
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
