package io.rankmesh.internal.link.core;

import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.CannotDeserialize;
import io.rankmesh.actor.UndeliverableReason.TooLarge;
import io.rankmesh.internal.link.core.InboundPort.Arrival;
import io.rankmesh.internal.link.core.Inbox.Inboxes;
import io.rankmesh.internal.link.core.LinkAck.Reject;
import io.rankmesh.internal.link.core.Parcel.Announcement;
import io.rankmesh.internal.link.core.Parcel.Blocked;
import io.rankmesh.internal.link.core.Parcel.Fragment;
import io.rankmesh.internal.link.core.Parcel.Head;
import io.rankmesh.internal.link.core.Parcel.PayloadType;
import io.rankmesh.internal.link.core.Parcel.Whole;
import io.rankmesh.internal.link.core.ReassemblyMemory.Reservation;
import io.rankmesh.protocol.routing.Payload;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The messages of an epoch that are accepted but not yet delivered to their ports. A message is
 * held while it is reassembled or read, while the lease is missing or its port is paused, and
 * behind such a message in its lane.
 */
final class ReceiveBuffer {
  private final Receiver.Node node;
  private final Inboxes inboxes;
  private final Rejects rejects;
  private final Runnable wake;
  private final PayloadType[] types = new PayloadType[TypeNumbers.TABLE];
  private final Map<Long, Incoming> partial = new LinkedHashMap<>(); // by number
  private final Map<String, Deque<Incoming>> lanes = new HashMap<>();
  private long messages;
  private boolean hasNewGrant;

  /** A message from its head to its delivery. */
  private static final class Incoming {
    private final long number;
    private final Head head;
    private final PayloadType type;
    private final Inbox inbox;
    private Payload whole; // of a small message

    // Of a large message.
    private long size;
    private Reservation memory;
    private Reassembly reassembly;
    private CompletableFuture<Arrival> reading;

    Incoming(long number, Head head, PayloadType type, Inbox inbox) {
      this.number = number;
      this.head = head;
      this.type = type;
      this.inbox = inbox;
    }

    Arrival read(Payload payload) {
      try {
        return inbox.port.read(payload);
      } catch (IllegalArgumentException e) {
        return Arrival.rejected(new CannotDeserialize(String.valueOf(e.getMessage())));
      } catch (Throwable e) { // a user's deserializer must not stop the link
        return Arrival.rejected(new CannotDeserialize(e.toString()));
      }
    }

    void release() {
      if (memory != null) {
        memory.release();
      }
    }
  }

  /**
   * Creates an empty buffer.
   *
   * @param wake called on any thread when {@link #deliver} or an ack has become possible
   */
  ReceiveBuffer(Receiver.Node node, Inboxes inboxes, Rejects rejects, Runnable wake) {
    this.node = node;
    this.inboxes = inboxes;
    this.rejects = rejects;
    this.wake = wake;
  }

  /** Returns the number of messages whose head has arrived. */
  long messages() {
    return messages;
  }

  boolean isEmpty() {
    return partial.isEmpty() && lanes.isEmpty();
  }

  /** Adds the next parcel, and delivers its message if that is possible now. */
  void add(Parcel parcel, long now) {
    if (parcel instanceof Whole whole) {
      Incoming message = open(whole.head());
      message.whole = message.type.payload(whole.bytes(), whole.attachments());
      enqueue(message, now);
    } else if (parcel instanceof Announcement announcement) {
      announce(announcement);
    } else if (parcel instanceof Blocked blocked) {
      inboxes.of(blocked.destination()).blocksSender = true;
    } else if (parcel instanceof Fragment fragment) {
      Incoming message = partial.get(fragment.message());
      if (message == null || !message.memory.isGranted()) {
        throw new IllegalArgumentException("message " + fragment.message() + " was not granted");
      }
      if (message.reassembly.add(fragment)) {
        partial.remove(message.number);
        startReading(message);
        enqueue(message, now);
      }
    }
  }

  private Incoming open(Head head) {
    head.newType().ifPresent(type -> types[head.type()] = type);
    head.newDestination()
        .ifPresent(target -> inboxes.put(head.destination(), target, node.ports().find(target)));
    Inbox inbox = inboxes.of(head.destination());
    if (inbox.blocksSender) {
      inbox.blocksSender = false;
    }
    return new Incoming(++messages, head, types[head.type()], inbox);
  }

  private void announce(Announcement announcement) {
    Incoming message = open(announcement.head());
    boolean fits = announcement.size() <= node.limits().largest();
    message.size = announcement.size();
    message.reassembly = new Reassembly(announcement, fits);
    message.memory = node.memory().reserve(fits ? message.size : 0, this::onGranted);
    partial.put(message.number, message);
  }

  private void onGranted() {
    hasNewGrant = true;
    wake.run();
  }

  private void startReading(Incoming message) {
    Optional<Payload> payload = message.reassembly.payload(message.type);
    message.reassembly = null;
    if (payload.isEmpty()) {
      TooLarge why = new TooLarge(message.size, 2 * node.limits().largest());
      message.reading = CompletableFuture.completedFuture(Arrival.rejected(why));
      return;
    }
    message.reading =
        CompletableFuture.supplyAsync(() -> message.read(payload.get()), node.readers());
    message.reading.thenRun(wake);
  }

  private void enqueue(Incoming message, long now) {
    String lane = message.inbox.target.lane();
    if (!lanes.containsKey(lane) && isReady(message, now)) {
      deliver(message);
    } else {
      lanes.computeIfAbsent(lane, name -> new ArrayDeque<>()).add(message);
    }
  }

  /** Delivers the held messages that have become ready. */
  void deliver(long now) {
    for (Deque<Incoming> lane : lanes.values()) {
      while (!lane.isEmpty() && isReady(lane.element(), now)) {
        deliver(lane.remove());
      }
    }
    lanes.values().removeIf(Deque::isEmpty);
  }

  private boolean isReady(Incoming message, long now) {
    return (message.reading == null || message.reading.isDone())
        && message.inbox.isLeased(now)
        && !message.inbox.port.isPaused()
        && !rejects.isFull();
  }

  private void deliver(Incoming message) {
    Arrival arrival =
        message.reading == null ? message.read(message.whole) : message.reading.join();
    message.release();
    Inbox inbox = message.inbox;
    if (message.head.awaited()) {
      inbox.awaitNext();
    }
    Optional<UndeliverableReason> why = arrival.deliver(inbox, message.head.headers());
    if (why.isPresent()) {
      rejects.add(new Reject(message.head.destination(), message.number, why.get()));
    } else {
      inboxes.taken(inbox);
    }
  }

  /** Returns true if a message was granted since the last call of {@link #grants}. */
  boolean hasNewGrant() {
    return hasNewGrant;
  }

  /** Returns the numbers of the messages whose fragments may be sent. */
  List<Long> grants() {
    hasNewGrant = false;
    return partial.isEmpty()
        ? List.of()
        : partial.values().stream()
            .filter(message -> message.memory.isGranted())
            .map(message -> message.number)
            .toList();
  }

  /** Drops the messages that are not complete, and frees their memory. */
  void dropPartial() {
    partial.values().forEach(Incoming::release);
    partial.clear();
  }

  /** Drops the messages that are not complete or need the lease, and frees their memory. */
  void dropLeased() {
    dropPartial();
    for (Deque<Incoming> lane : lanes.values()) {
      lane.stream()
          .filter(message -> !message.inbox.target.isForReplies())
          .forEach(Incoming::release);
      lane.removeIf(message -> !message.inbox.target.isForReplies());
    }
  }

  /** Drops all messages, and frees their memory. */
  void clear() {
    dropPartial();
    lanes.values().forEach(lane -> lane.forEach(Incoming::release));
    lanes.clear();
  }
}
