package io.rankmesh.internal.messaging;

import java.util.function.LongConsumer;

/** Lets an ask follow one request that it has given to the {@link Outbox}. Thread-safe. */
public interface Receipt {
  /**
   * Calls an action once the request can reach only one incarnation of its rank, which then owes
   * the reply. The action gets the number of that incarnation, on any thread, and must not block.
   */
  void whenBound(LongConsumer action);

  /** Prevents any further attempt to send the request. Returns true if it is undelivered. */
  default boolean withdraw() {
    return false;
  }
}
