package io.rankmesh.internal.ask;

import io.rankmesh.internal.link.core.SendMemory;
import io.rankmesh.internal.messaging.Receivers;

/**
 * Counts an ask towards its node's {@link SendMemory}, like a message to one of the receivers that
 * it still waits for. So a receiver that has replied keeps its share. Thread-safe.
 */
final class AskMemory {
  /** About the memory that an ask needs at its caller, and for each receiver on either node. */
  private static final int ASK_BYTES = 1024;

  private static final int RECEIVER_BYTES = 512;

  private final SendMemory memory;
  private final Receivers receivers;
  private SendMemory.Reservation reservation = () -> {};
  private int charged = -1;
  private boolean isReleased;

  AskMemory(SendMemory memory, Receivers receivers) {
    this.memory = memory;
    this.receivers = receivers;
  }

  /** Counts the ask for the receiver at a position, instead of the earlier one. */
  synchronized void chargeTo(int position) {
    if (position >= 0 && position != charged && !isReleased) {
      charged = position;
      reservation.release();
      long bytes = ASK_BYTES + (long) RECEIVER_BYTES * receivers.size();
      reservation = memory.reserve(receivers.inboxes().get(position).port(), bytes);
    }
  }

  synchronized void release() {
    isReleased = true;
    reservation.release();
  }
}
