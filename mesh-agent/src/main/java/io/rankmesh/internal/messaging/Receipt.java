package io.rankmesh.internal.messaging;

import java.util.function.LongConsumer;

/** Lets an ask follow one request that it has given to the {@link Outbox}. Thread-safe. */
public interface Receipt {
  /**
   * Calls an action when it is certain which incarnation of the rank has to reply, because the
   * request will not be resent to another one. The action gets the number of that incarnation, on
   * any thread, and must not block.
   */
  void whenBound(LongConsumer action);

  /**
   * Calls an action if the request has to wait, because its member is missing or refuses messages.
   * The action runs once, on any thread, and must not block.
   */
  default void whenRefused(Runnable action) {}

  /**
   * Returns whether the member is known to have begun handling the request. This is tracked only
   * for members that may be restarted.
   */
  default boolean hasBegun() {
    return false;
  }

  /** Withdraws a message that has waited too long, unless its member would then see a gap. */
  default void dropOutdated() {
    withdraw();
  }

  /** Prevents any further attempt to send the request. Returns true if it is undelivered. */
  default boolean withdraw() {
    return false;
  }
}
