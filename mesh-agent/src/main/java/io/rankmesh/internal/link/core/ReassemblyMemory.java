package io.rankmesh.internal.link.core;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Bounds the memory that all links to a node use for fragmented messages. Reservations are granted
 * first come, first served. One that exceeds the limit is granted when no other is held. Not
 * thread-safe: the receivers of a node share a thread.
 */
public final class ReassemblyMemory {
  private final long limit;
  private final Deque<Reservation> waiting = new ArrayDeque<>();
  private long used;

  /** Creates the memory of a node. {@code limit} is in bytes. */
  public ReassemblyMemory(long limit) {
    this.limit = limit;
  }

  /** Memory for one message. */
  final class Reservation {
    private final long bytes;
    private final Runnable onGranted;
    private boolean isGranted;

    private Reservation(long bytes, Runnable onGranted) {
      this.bytes = bytes;
      this.onGranted = onGranted;
    }

    boolean isGranted() {
      return isGranted;
    }

    /** Frees the memory, or withdraws the request. Must be called once. */
    void release() {
      if (isGranted) {
        used -= bytes;
      } else {
        waiting.remove(this);
      }
      grant();
    }
  }

  /** Requests memory. {@code onGranted} may run before this method returns. */
  Reservation reserve(long bytes, Runnable onGranted) {
    Reservation reservation = new Reservation(bytes, onGranted);
    waiting.add(reservation);
    grant();
    return reservation;
  }

  private void grant() {
    while (!waiting.isEmpty() && (used == 0 || used + waiting.element().bytes <= limit)) {
      Reservation next = waiting.remove();
      used += next.bytes;
      next.isGranted = true;
      next.onGranted.run();
    }
  }
}
