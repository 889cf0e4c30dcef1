package io.rankmesh.internal.service;

import io.rankmesh.internal.messaging.Receipt;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Limits the messages that wait for replicas that nobody waits for, such as new ones. Such a
 * replica may load for an hour, and catches up by itself when its member starts. So it needs only
 * the latest messages, which were sent after that. Thread-safe.
 */
final class Backlog {
  private static final long MAX_BYTES = 8 << 20;

  /** The memory of an open ask, apart from its message. */
  private static final long OVERHEAD_BYTES = 2048;

  private record Entry(int rank, Receipt message, long bytes) {}

  private final Deque<Entry> entries = new ArrayDeque<>();
  private long bytes;

  /** Adds a message, and withdraws the oldest ones above the limit. */
  void add(int rank, Receipt message, long sizeBytes) {
    List<Receipt> oldest = new ArrayList<>();
    synchronized (this) {
      while (bytes > MAX_BYTES) {
        bytes -= entries.getFirst().bytes;
        oldest.add(entries.removeFirst().message);
      }
      entries.add(new Entry(rank, message, sizeBytes + OVERHEAD_BYTES));
      bytes += entries.getLast().bytes;
    }
    oldest.forEach(Receipt::withdraw);
  }

  /** Leaves the messages for all other ranks to their usual fate, because those serve by now. */
  synchronized void retain(IntPredicate isOptional) {
    entries.removeIf(entry -> !isOptional.test(entry.rank));
    bytes = entries.stream().mapToLong(Entry::bytes).sum();
  }
}
