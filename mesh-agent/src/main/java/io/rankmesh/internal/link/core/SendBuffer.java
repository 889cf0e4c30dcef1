package io.rankmesh.internal.link.core;

import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.NoSuchName;
import io.rankmesh.actor.UndeliverableReason.Overflow;
import io.rankmesh.actor.UndeliverableReason.StaleIncarnation;
import io.rankmesh.internal.link.core.Destinations.Destination;
import io.rankmesh.internal.link.core.Frame.Parcel;
import io.rankmesh.internal.link.core.Frame.PayloadType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** All messages of an epoch whose handling has not begun, as far as the sender knows. */
final class SendBuffer {
  private final LinkSettings limits;
  private final Destinations destinations = new Destinations();
  private final TypeNumbers types = new TypeNumbers();
  private final Deque<Outgoing> queued = new ArrayDeque<>();
  private final Deque<Outgoing> inFlight = new ArrayDeque<>(); // sent, but not accepted yet
  private long accepted;
  private int waiting;
  private long bytes;

  SendBuffer(LinkSettings limits) {
    this.limits = limits;
  }

  int queued() {
    return queued.size();
  }

  int inFlight() {
    return inFlight.size();
  }

  /** Returns the number of the last message that the other node has accepted. */
  long accepted() {
    return accepted;
  }

  /** Returns the number of the message to send next. */
  long next() {
    return accepted + inFlight.size() + 1;
  }

  /** Returns the first message that the other node has not accepted, or null if none is left. */
  Outgoing oldest() {
    return inFlight.isEmpty() ? queued.peek() : inFlight.peek();
  }

  /** Returns the number of messages that the other node has accepted but not begun to handle. */
  int waiting() {
    return waiting;
  }

  boolean isEmpty() {
    return waiting == 0 && oldest() == null;
  }

  /** Adds a message, or returns the limit that it would exceed. */
  Optional<Overflow> add(Outgoing message) {
    if (queued.size() + inFlight.size() >= limits.queued()) {
      return overflow(
          limits.queued() + " messages are queued, the limit of mesh.link.advanced.queue");
    }
    if (bytes + message.size() > limits.bytes()) {
      return overflow(
          limits.bytes() + " bytes are queued, the limit of mesh.link.advanced.queue-bytes");
    }
    Destination destination = destinations.find(message.target());
    if (destination == null) {
      return overflow(
          "messages to "
              + Destinations.TABLE
              + " destinations on the node are queued, which is the limit");
    }
    if (message.target().isOfNode() && destination.waiting.size() >= limits.queued()) {
      return overflow(
          limits.queued()
              + " casts are queued for members of the mesh, the limit of mesh.link.advanced.queue");
    }
    if (!message.target().isOfNode() && destination.open() >= limits.perDestination()) {
      return overflow(
          limits.perDestination()
              + " messages to the actor are queued, the limit of mesh.link.advanced.destination-queue");
    }
    put(message, destination);
    return Optional.empty();
  }

  /** Adds a message of an earlier epoch. The limits were already checked when it was posted. */
  void requeue(Outgoing message) {
    put(message, destinations.find(message.target()));
  }

  private void put(Outgoing message, Destination destination) {
    message.destination = destination;
    message.namesDestination = destination.post();
    types.number(message);
    bytes += message.size();
    message.number = next() + queued.size();
    queued.add(message);
  }

  /**
   * Returns the messages of the next frame. The list is empty while too many messages are in
   * flight.
   */
  List<Parcel> send(Outcomes counts) {
    List<Parcel> batch = new ArrayList<>();
    int size = 0;
    for (Outgoing message = queued.peek();
        message != null
            && inFlight.size() < limits.inFlight()
            && (batch.isEmpty() || size + message.wireSize() <= limits.frameBytes());
        message = queued.peek()) {
      batch.add(message.parcel());
      size += message.wireSize();
      counts.bytes += message.size();
      counts.resent += message.sent ? 1 : 0;
      message.sent = true;
      inFlight.add(queued.remove());
    }
    return batch;
  }

  /** Schedules all messages in flight for retransmission. */
  void goBack() {
    while (!inFlight.isEmpty()) {
      queued.addFirst(inFlight.removeLast());
    }
  }

  /** Applies an ack of this epoch. */
  void settle(LinkAck ack, Outcomes outcomes) {
    Map<Long, UndeliverableReason> rejects = new HashMap<>();
    ack.rejects().forEach(reject -> rejects.put(reject.number(), reject.reason()));
    while (accepted < ack.accepted()) {
      accepted++;
      Outgoing message = (inFlight.isEmpty() ? queued : inFlight).remove();
      UndeliverableReason why = rejects.isEmpty() ? null : rejects.get(accepted);
      if (why == null) {
        message.destination.accepted(message);
        waiting++;
      } else {
        message.destination.closed();
        bytes -= message.size();
        if (why instanceof NoSuchName || why instanceof StaleIncarnation) {
          message.destination.retire();
        }
        outcomes.returnToSender(message, why);
      }
    }
    ack.progress().forEach(progress -> settleBegun(progress, outcomes));
  }

  private void settleBegun(LinkAck.Progress progress, Outcomes outcomes) {
    Destination destination = destinations.of(progress.destination());
    if (destination == null) {
      return;
    }
    for (long left = destination.begun(progress.begun()); left > 0; left--) {
      Outgoing message = take(destination);
      if (message != null) {
        message.begun();
      }
      outcomes.begun++;
    }
    if (progress.ended()) {
      destination.retire();
      NoSuchName why = new NoSuchName(destination.target.port().owner());
      for (Outgoing m = take(destination); m != null; m = take(destination)) {
        outcomes.returnToSender(m, why);
      }
    }
  }

  /**
   * Removes and returns the message that has waited longest at a destination, or null if none is
   * waiting.
   */
  private Outgoing take(Destination destination) {
    Outgoing message = destination.nextWaiting();
    if (message != null) {
      waiting--;
      bytes -= message.size();
    }
    return message;
  }

  /** Returns all messages in the order in which they were posted. */
  List<Outgoing> all() {
    List<Outgoing> all = new ArrayList<>();
    destinations.forEach(destination -> all.addAll(destination.waiting));
    all.sort(Comparator.comparingLong(message -> message.number));
    all.addAll(inFlight);
    all.addAll(queued);
    return all;
  }

  private static Optional<Overflow> overflow(String what) {
    return Optional.of(new Overflow(what));
  }

  /**
   * Assigns numbers to payload types. There are usually few types; otherwise numbers are reused
   * round-robin.
   */
  static final class TypeNumbers {
    static final int TABLE = 256;

    private final Map<PayloadType, Integer> numbers = new HashMap<>();
    private final PayloadType[] types = new PayloadType[TABLE];
    private int next;

    /** Sets the type number of a message. */
    void number(Outgoing message) {
      PayloadType type = PayloadType.of(message.payload());
      Integer known = numbers.get(type);
      message.namesType = known == null;
      message.type = known == null ? add(type) : known;
    }

    private int add(PayloadType type) {
      int number = next;
      next = (next + 1) % TABLE;
      numbers.remove(types[number]);
      types[number] = type;
      numbers.put(type, number);
      return number;
    }
  }
}
