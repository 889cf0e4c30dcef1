package io.rankmesh.internal.messaging.shedding;

/**
 * The asks to a member that share a threshold. A queue that is too long for asks with a short
 * timeout must not cost those that can wait.
 *
 * @param hasBegun whether their sessions have got a value before
 * @param timeoutClass equal for timeouts within the same power of two
 */
public record Tier(int priority, boolean hasBegun, int timeoutClass) {
  public static Tier of(int priority, boolean hasBegun, long timeout) {
    return new Tier(priority, hasBegun, Long.numberOfLeadingZeros(timeout));
  }

  /** Returns whether the asks of the other tier give way to those of this one. */
  boolean precedes(Tier other) {
    return priority == other.priority
        ? timeoutClass == other.timeoutClass && hasBegun && !other.hasBegun
        : priority > other.priority;
  }
}
