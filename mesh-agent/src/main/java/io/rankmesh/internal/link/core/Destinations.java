package io.rankmesh.internal.link.core;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives each destination of a link a number, which frames carry instead of its name for the rest of
 * the epoch. The table has up to {@value #TABLE} slots, and reuses those of destinations without
 * messages in transit. The low bits of a number are the slot, and the high bits distinguish the
 * destinations that have used that slot.
 */
final class Destinations {
  static final int TABLE = 65_536;

  /** The table size from which a new destination replaces one that has no messages in transit. */
  static final int REUSED_FROM = 2048;

  private static final int PROBES = 8;

  private final Map<Target, Destination> byTarget = new HashMap<>();
  private final List<Destination> places = new ArrayList<>();
  private int hand;

  /** Returns the place of a number in the table. */
  static int place(int number) {
    return number & TABLE - 1;
  }

  /**
   * Returns the destination of a target, and adds it if necessary. Returns null if the table is
   * full.
   */
  @Nullable Destination find(Target target) {
    Destination known = byTarget.get(target);
    return known == null ? add(target) : known;
  }

  private @Nullable Destination add(Target target) {
    int size = places.size();
    for (int left = size < REUSED_FROM ? 0 : size < TABLE ? PROBES : TABLE; left > 0; left--) {
      hand = (hand + 1) % size;
      Destination old = places.get(hand);
      if (old.open == 0) {
        byTarget.remove(old.target);
        places.set(hand, new Destination(target, old.number + TABLE & Integer.MAX_VALUE));
        return register(hand);
      }
    }
    if (size == TABLE) {
      return null;
    }
    places.add(new Destination(target, size));
    return register(size);
  }

  private Destination register(int place) {
    Destination added = places.get(place);
    byTarget.put(added.target, added);
    return added;
  }

  /** Returns the destination with that number, or null if the number is no longer in use. */
  @Nullable Destination of(int number) {
    Destination destination = place(number) < places.size() ? places.get(place(number)) : null;
    return destination == null || destination.number != number ? null : destination;
  }

  void forEach(Consumer<Destination> action) {
    places.forEach(action);
  }

  /** A destination of a link in one epoch, as the sender sees it. */
  static final class Destination {
    final Target target;
    final int number;
    // The messages that the other node has accepted but not begun to handle, by number.
    final Map<Long, Outgoing> waiting = new LinkedHashMap<>(2);
    Lanes.@Nullable Transfer latest; // keeps a transfer from naming this destination twice
    boolean isNamed; // whether the other node was told what the number stands for
    int open; // posted messages without an outcome
    long settled; // messages that were delivered to its port, and have an outcome
    int sent; // sent and sentBytes count the messages that use credit
    long sentBytes;

    Destination(Target target, int number) {
      this.target = target;
      this.number = number;
    }

    Outgoing removeOldest() {
      return requireNonNull(waiting.remove(waiting.keySet().iterator().next()));
    }
  }
}
