package io.rankmesh.internal.service;

import io.rankmesh.internal.messaging.Receipt;
import io.rankmesh.internal.protocol.service.ReplicaTable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Limits the messages that wait for optional replicas. Thread-safe.
 *
 * <p>Such a replica may load for an hour, and its member then catches up by itself. It starts only
 * when its node has learned that it is required. So it needs just the messages of the moment by
 * which this node may learn that later, and older ones would only hold it up.
 */
final class Backlog {
  private static final long MAX_AGE = ReplicaTable.SENDER_LAG.toNanos();

  private static final long MAX_BYTES = 8 << 20;

  /** The memory of a waiting message, apart from its payload. */
  private static final long OVERHEAD_BYTES = 1024;

  private record Entry(int rank, Receipt message, long bytes, long sentAt) {}

  private final Deque<Entry> entries = new ArrayDeque<>();
  private long bytes;

  /**
   * Adds a message, and withdraws those that are beyond the limits.
   *
   * @param now monotonic, in nanoseconds
   */
  void add(int rank, Receipt message, long sizeBytes, long now) {
    withdrawOld(now, MAX_BYTES);
    synchronized (this) {
      entries.add(new Entry(rank, message, sizeBytes + OVERHEAD_BYTES, now));
      bytes += entries.getLast().bytes;
    }
  }

  /**
   * Leaves the recent messages for all other ranks to their usual fate, because those are required
   * by now.
   */
  void retain(IntPredicate isOptional, long now) {
    withdrawOld(now, /* maxBytes= */ Long.MAX_VALUE);
    synchronized (this) {
      entries.removeIf(entry -> !isOptional.test(entry.rank));
      bytes = entries.stream().mapToLong(Entry::bytes).sum();
    }
  }

  private void withdrawOld(long now, long maxBytes) {
    List<Receipt> old = new ArrayList<>();
    synchronized (this) {
      while (!entries.isEmpty()
          && (bytes > maxBytes || now - entries.getFirst().sentAt > MAX_AGE)) {
        bytes -= entries.getFirst().bytes;
        old.add(entries.removeFirst().message);
      }
    }
    old.forEach(Receipt::dropOutdated);
  }
}
