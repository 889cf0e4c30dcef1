package io.rankmesh.internal.link.core;

import static java.util.Objects.requireNonNull;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.CannotDeserialize;
import io.rankmesh.actor.FailureCause.TooLarge;
import io.rankmesh.internal.link.core.Chunk.Announcement;
import io.rankmesh.internal.link.core.Chunk.Fragment;
import io.rankmesh.internal.link.core.Chunk.Head;
import io.rankmesh.internal.link.core.Chunk.Name;
import io.rankmesh.internal.link.core.Chunk.PayloadType;
import io.rankmesh.internal.link.core.Chunk.Whole;
import io.rankmesh.internal.link.core.DeliveryCounter.DeliveryCounters;
import io.rankmesh.internal.link.core.LinkAck.Reject;
import io.rankmesh.internal.link.core.ReassemblyMemory.Reservation;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.MessageEnvelope.Headers;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ActorId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The messages of an epoch that are accepted but not yet delivered to their ports. A message is
 * held while it is reassembled or read, while no echo is valid, and behind such a message in its
 * lane.
 */
final class ReceiveBuffer {
  private final Receiver.Node node;
  private final DeliveryCounters inboxes;
  private final Rejects rejects;
  private final Runnable wake;
  private final PayloadType[] types = new PayloadType[TypeNumbers.TABLE];
  private final Map<Long, Incoming> partial = new LinkedHashMap<>(); // by number
  private final Map<String, Deque<Incoming>> lanes = new HashMap<>();
  private long messages;
  private long envelopes;
  private @Nullable ActorId sender; // a head omits sender and headers if they equal these
  private @Nullable Headers headers;
  private boolean hasNewGrant;

  /** A received message, from the arrival of its header to the delivery of its last envelope. */
  private final class Incoming {
    private final long number = ++messages;
    private final Head head;
    private final PayloadType type;
    private final @Nullable ActorId from = sender;
    private final @Nullable Headers itsHeaders = headers;
    private final DeliveryCounter first;
    private int delivered; // the number of envelopes passed to their ports
    private @Nullable Payload payload; // null after deserialization
    private @Nullable CompletableFuture<Read> reading;

    // Used only if the message arrives in fragments.
    private long size;
    private @Nullable Reservation memory;
    private @Nullable Reassembly reassembly;

    Incoming(Head head) {
      this.head = head;
      this.type = types[head.type()];
      this.first = inboxes.of(head.destinations().get(0));
    }

    boolean isGranted() {
      return memory != null && memory.isGranted();
    }

    void release() {
      if (memory != null) {
        memory.release();
      }
    }
  }

  /** The result of reading a payload. The body is null after a failure. */
  private record Read(@Nullable MessageBody body, Optional<FailureCause> failure) {
    static Read of(InboundPort port, Payload payload) {
      try {
        return new Read(port.read(payload), Optional.empty());
      } catch (IllegalArgumentException e) {
        return failed(new CannotDeserialize(String.valueOf(e.getMessage())));
      } catch (Throwable e) { // a user's deserializer must not stop the link
        return failed(new CannotDeserialize(e.toString()));
      }
    }

    static Read failed(FailureCause why) {
      return new Read(null, Optional.of(why));
    }
  }

  /**
   * Creates an empty buffer.
   *
   * @param wake called on any thread when {@link #deliver} or an ack has become possible
   */
  ReceiveBuffer(Receiver.Node node, DeliveryCounters inboxes, Rejects rejects, Runnable wake) {
    this.node = node;
    this.inboxes = inboxes;
    this.rejects = rejects;
    this.wake = wake;
  }

  /** Returns the number of envelopes whose message header has arrived. */
  long envelopes() {
    return envelopes;
  }

  boolean isEmpty() {
    return partial.isEmpty() && lanes.isEmpty();
  }

  /** Adds the next chunk, and delivers its message if that is possible now. */
  void add(Chunk chunk, long now) {
    switch (chunk) {
      case Whole whole -> {
        Incoming message = open(whole.head());
        message.payload = message.type.payload(whole.bytes(), whole.attachments());
        enqueue(message, now);
      }
      case Announcement announcement -> announce(announcement);
      case Name name ->
          inboxes.put(name.destination(), name.target(), node.ports().find(name.target()));
      case Fragment fragment -> {
        Incoming message = partial.get(fragment.message());
        if (message == null || !message.isGranted()) {
          throw new IllegalArgumentException("message " + fragment.message() + " was not granted");
        }
        if (requireNonNull(message.reassembly).add(fragment)) {
          partial.remove(message.number);
          assemble(message);
          enqueue(message, now);
        }
      }
    }
  }

  private Incoming open(Head head) {
    head.newType().ifPresent(type -> types[head.type()] = type);
    sender = head.newSender().orElse(sender);
    headers = head.newHeaders().orElse(headers);
    envelopes += head.destinations().size();
    return new Incoming(head);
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

  private void assemble(Incoming message) {
    Optional<Payload> payload = requireNonNull(message.reassembly).payload(message.type);
    message.reassembly = null;
    if (payload.isEmpty()) {
      TooLarge why = new TooLarge(message.size, 2 * node.limits().largest());
      message.reading = CompletableFuture.completedFuture(Read.failed(why));
    }
    message.payload = payload.orElse(null);
  }

  private void enqueue(Incoming message, long now) {
    String lane = message.first.target.lane();
    if (lanes.containsKey(lane) || !deliver(message, now)) {
      lanes.computeIfAbsent(lane, name -> new ArrayDeque<>()).add(message);
      if (message.memory == null && message.first.port.mayBlockInRead()) {
        isRead(message, message.first.port); // ahead of its turn, to keep the readers busy
      }
    }
  }

  /** Delivers the held messages that have become ready. */
  void deliver(long now) {
    for (Deque<Incoming> lane : lanes.values()) {
      while (!lane.isEmpty() && deliver(lane.element(), now)) {
        lane.remove();
      }
    }
    lanes.values().removeIf(Deque::isEmpty);
  }

  /** Delivers the envelopes of a message as far as possible. Returns true if none is left. */
  private boolean deliver(Incoming message, long now) {
    List<Integer> destinations = message.head.destinations();
    for (; message.delivered < destinations.size(); message.delivered++) {
      if (!message.first.mayBegin(now) || rejects.isFull()) {
        return false;
      }
      int destination = destinations.get(message.delivered);
      DeliveryCounter inbox = current(inboxes.of(destination));
      Optional<FailureCause> why = inbox.port.whyClosed();
      if (why.isEmpty() && !isRead(message, inbox.port)) {
        return false;
      }
      why.or(() -> hand(message, inbox))
          .ifPresentOrElse(
              reason -> rejects.add(new Reject(destination, message.number, reason)),
              () -> inboxes.taken(inbox));
    }
    message.release();
    return true;
  }

  /**
   * Returns the inbox, or a replacement if its port has closed and the name now resolves to
   * another.
   */
  @SuppressWarnings("ReferenceEquality") // asks whether the lookup has found another port
  private DeliveryCounter current(DeliveryCounter inbox) {
    InboundPort port = inbox.port.isClosed() ? node.ports().find(inbox.target) : inbox.port;
    return port == inbox.port ? inbox : inboxes.replace(inbox, port);
  }

  /** Reads a payload at once if that is quick, and otherwise starts to on another thread. */
  private boolean isRead(Incoming message, InboundPort port) {
    if (message.reading == null) {
      Payload payload = requireNonNull(message.payload);
      message.payload = null;
      if (message.memory == null && !port.mayBlockInRead()) {
        message.reading = CompletableFuture.completedFuture(Read.of(port, payload));
      } else {
        message.reading =
            CompletableFuture.supplyAsync(() -> Read.of(port, payload), node.readers());
        message.reading.thenRun(wake);
      }
    }
    return message.reading.isDone();
  }

  private Optional<FailureCause> hand(Incoming message, DeliveryCounter inbox) {
    Read read = requireNonNull(message.reading).join();
    if (read.failure().isPresent()) {
      return read.failure();
    }
    if (message.head.awaited()) {
      inbox.awaitNext();
    }
    return inbox.port.receive(
        new MessageEnvelope(
            requireNonNull(message.from),
            inbox.target.port(),
            requireNonNull(read.body()),
            requireNonNull(message.itsHeaders)),
        inbox,
        message.number);
  }

  /**
   * Returns true if memory was granted to a large message since the last call of {@link #grants}.
   */
  boolean hasNewGrant() {
    return hasNewGrant;
  }

  /** Returns the numbers of the messages whose fragments may be sent. */
  List<Long> grants() {
    hasNewGrant = false;
    return partial.isEmpty()
        ? List.of()
        : partial.values().stream()
            .filter(message -> message.isGranted())
            .map(message -> message.number)
            .toList();
  }

  /** Drops the messages that are not complete, and frees their memory. */
  void dropPartial() {
    partial.values().forEach(Incoming::release);
    partial.clear();
  }

  /** Drops the messages that are not complete or need an echo, and frees their memory. */
  void dropThoseNeedingEcho() {
    dropPartial();
    for (Deque<Incoming> lane : lanes.values()) {
      lane.stream()
          .filter(message -> !message.first.target.isForReplies())
          .forEach(Incoming::release);
      lane.removeIf(message -> !message.first.target.isForReplies());
    }
  }

  /** Drops all messages, and frees their memory. */
  void clear() {
    dropPartial();
    lanes.values().forEach(lane -> lane.forEach(Incoming::release));
    lanes.clear();
  }
}
