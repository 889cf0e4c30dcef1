package io.rankmesh.internal.link.core;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.link.core.Chunk.PayloadType;
import java.util.HashMap;
import java.util.Map;

/**
 * Assigns numbers to payload types. There are usually few types; otherwise numbers are reused
 * round-robin.
 */
final class TypeNumbers {
  static final int TABLE = 256;

  private final Map<PayloadType, Integer> numbers = new HashMap<>();
  private final PayloadType[] types = new PayloadType[TABLE];
  private int next;

  /** Assigns a number to the type, unless it has one. Returns true if the number is new. */
  boolean add(PayloadType type) {
    if (numbers.containsKey(type)) {
      return false;
    }
    numbers.remove(types[next]);
    types[next] = type;
    numbers.put(type, next);
    next = (next + 1) % TABLE;
    return true;
  }

  /** Returns the number that {@link #add} has assigned to a type. */
  int numberOf(PayloadType type) {
    return requireNonNull(numbers.get(type));
  }
}
