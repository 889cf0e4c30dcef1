package io.rankmesh.internal.link.core;

import io.rankmesh.internal.link.core.LinkAck.Reject;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The receiver's reports of the messages of an epoch that it can't deliver. Every ack repeats a
 * report until the sender has confirmed an ack that contains it.
 */
final class Rejects {
  /** No further message is delivered while this many rejects are unconfirmed. */
  private static final int MAX = 1000;

  private final Deque<Reported> reported = new ArrayDeque<>();
  private final List<Reject> fresh = new ArrayList<>();

  /** A reject, and the number of the first ack that reported it. */
  private record Reported(Reject reject, long ackNumber) {}

  void add(Reject reject) {
    fresh.add(reject);
  }

  boolean isEmpty() {
    return reported.isEmpty() && fresh.isEmpty();
  }

  boolean isFull() {
    return reported.size() + fresh.size() >= MAX;
  }

  boolean hasNew() {
    return !fresh.isEmpty();
  }

  /** Returns the rejects for an ack. */
  List<Reject> report(long ackNumber) {
    fresh.forEach(reject -> reported.add(new Reported(reject, ackNumber)));
    fresh.clear();
    return reported.isEmpty() ? List.of() : reported.stream().map(Reported::reject).toList();
  }

  /** Records that the sender has received the ack with this number. */
  void confirmed(long ackNumber) {
    while (!reported.isEmpty() && reported.element().ackNumber() <= ackNumber) {
      reported.remove();
    }
  }
}
