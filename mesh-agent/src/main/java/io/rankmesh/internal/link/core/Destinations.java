package io.rankmesh.internal.link.core;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The destinations of one epoch and their numbers. At most {@value #TABLE} exist at a time. A new
 * destination replaces one without messages in transit.
 */
final class Destinations {
  static final int TABLE = 4096;

  private final Map<Target, Destination> byTarget = new HashMap<>();
  private final Destination[] places = new Destination[TABLE];
  private int next;

  Destinations() {
    this(0);
  }

  /** Creates a table whose first number is {@code first}, a multiple of {@value #TABLE}. */
  Destinations(int first) {
    next = first;
  }

  /**
   * Returns the destination of a target, and adds it if necessary. Returns null if the table is
   * full.
   */
  Destination find(Target target) {
    Destination known = byTarget.get(target);
    if (known != null && !known.isRetired()) {
      return known;
    }
    for (int tried = 0; tried < TABLE; tried++) {
      int number = next;
      next = next + 1 & Integer.MAX_VALUE;
      Destination old = place(number);
      if (old == null || old.open() == 0) {
        return add(old, new Destination(target, number));
      }
    }
    return null;
  }

  /** Returns the destination with that number, or null if the number is no longer in use. */
  Destination of(int number) {
    Destination destination = place(number);
    return destination == null || destination.number != number ? null : destination;
  }

  void forEach(Consumer<Destination> action) {
    Arrays.stream(places).filter(Objects::nonNull).forEach(action);
  }

  private Destination place(int number) {
    return places[number & TABLE - 1];
  }

  private Destination add(Destination old, Destination added) {
    if (old != null) {
      byTarget.remove(old.target, old);
    }
    places[added.number & TABLE - 1] = added;
    byTarget.put(added.target, added);
    return added;
  }

  /** A destination of a link in one epoch, as the sender sees it. */
  static final class Destination {
    final Target target;
    final int number;
    final Deque<Outgoing> waiting = new ArrayDeque<>(2); // accepted, in the order of their numbers
    long sentBytes; // charged to the credit
    long smallBytes; // this and the next are charged to the send memory
    long largeBytes;
    private boolean named;
    private boolean retired;
    private long begun;
    private int open;

    Destination(Target target, int number) {
      this.target = target;
      this.number = number;
    }

    /** Returns the number of posted messages without an outcome. */
    int open() {
      return open;
    }

    /** Counts a posted message. */
    void post() {
      open++;
    }

    /** Returns true on the first call, for the message that must carry the destination's name. */
    boolean name() {
      boolean first = !named;
      named = true;
      return first;
    }

    /** Counts the outcome of a message. */
    void closed() {
      open--;
    }

    /** Records the total number of messages that have begun. Returns how many of them are new. */
    long begun(long total) {
      long added = total - begun;
      begun = Math.max(begun, total);
      return added;
    }

    /** Removes and returns a waiting message, or returns null if it is not waiting. */
    Outgoing removeWaiting(long messageNumber) {
      for (Iterator<Outgoing> newest = waiting.descendingIterator(); newest.hasNext(); ) {
        Outgoing message = newest.next();
        if (message.number == messageNumber) {
          newest.remove();
          return message;
        }
        if (message.number < messageNumber) {
          break;
        }
      }
      return null;
    }

    /**
     * Marks the destination as unknown to the other node. The next message looks up the name again.
     */
    void retire() {
      retired = true;
    }

    boolean isRetired() {
      return retired;
    }
  }
}
