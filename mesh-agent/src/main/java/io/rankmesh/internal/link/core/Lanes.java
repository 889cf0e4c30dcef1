package io.rankmesh.internal.link.core;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.link.core.Chunk.Announcement;
import io.rankmesh.internal.link.core.Chunk.Fragment;
import io.rankmesh.internal.link.core.Chunk.Head;
import io.rankmesh.internal.link.core.Chunk.Name;
import io.rankmesh.internal.link.core.Chunk.PayloadType;
import io.rankmesh.internal.link.core.Chunk.Whole;
import io.rankmesh.internal.link.core.Destinations.Destination;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.MessageEnvelope.Headers;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The messages of an epoch that are not completely sent. Packs them into frames, round-robin by
 * lane, and fragments those that exceed a frame. Envelopes that share a payload travel together,
 * unless some have to wait for credit.
 */
final class Lanes {
  /** Bytes of a name besides its characters, for its length and the number assigned to it. */
  private static final int NAME_BYTES = 12;

  /** Upper bound of the number of a destination, in bytes. */
  private static final int NUMBER_BYTES = 5;

  private final LinkSettings limits;
  private final Credit credit;
  private final TypeNumbers types = new TypeNumbers();
  private final Map<String, Lane> byName = new HashMap<>();
  private final Deque<Lane> turns = new ArrayDeque<>(); // the lanes with queued messages
  private int queued;
  private long lastNumber;
  private @Nullable ActorId lastSender;
  private @Nullable Headers lastHeaders;

  /** Envelopes that share a payload, and are sent together under one message header. */
  static final class Transfer {
    private final List<Outgoing> envelopes = new ArrayList<>(1);
    private int named; // index of the first envelope whose destination may lack a name
    long number; // 0 until the head is sent
    int charged; // envelopes that hold credit

    private void add(Outgoing message) {
      envelopes.add(message);
      message.transfer = this;
      message.destination().latest = this;
    }

    private Outgoing first() {
      return envelopes.get(0);
    }

    /** Returns a destination whose name the other node needs, or null. */
    private @Nullable Destination unnamed() {
      while (named < envelopes.size() && envelopes.get(named).destination().isNamed) {
        named++;
      }
      return named < envelopes.size() ? envelopes.get(named).destination() : null;
    }
  }

  /** The messages of one lane that the other node has not accepted. */
  static final class Lane {
    private final String name;
    private final Deque<Outgoing> queue = new ArrayDeque<>();
    private int unaccepted;

    /** The messages to procs that lack credit. All are older than those in the queue. */
    private final Map<ProcId, Deque<Outgoing>> parked = new LinkedHashMap<>();

    // The transfer that is being sent, or null.
    private @Nullable Transfer transfer;
    private boolean isGranted;
    private int array;
    private int offset;

    private Lane(String name) {
      this.name = name;
    }

    private Transfer transfer() {
      return requireNonNull(transfer);
    }

    private boolean awaitsGrant() {
      return transfer != null && transfer.number != 0 && !isGranted;
    }

    private boolean isEmpty() {
      return transfer == null && queue.isEmpty() && parked.isEmpty();
    }

    private Stream<Outgoing> messages() {
      Stream<Outgoing> waiting = parked.values().stream().flatMap(Deque::stream);
      Stream<Outgoing> begun = transfer == null ? Stream.of() : transfer.envelopes.stream();
      return Stream.of(begun, waiting, queue.stream()).flatMap(Function.identity());
    }
  }

  /**
   * Creates lanes without messages.
   *
   * @param credit charged for each message when its transfer begins
   */
  Lanes(LinkSettings limits, Credit credit) {
    this.limits = limits;
    this.credit = credit;
  }

  int queued() {
    return queued;
  }

  Stream<Outgoing> messages() {
    return turns.stream().flatMap(Lane::messages);
  }

  void add(Outgoing message) {
    Lane lane = byName.get(message.target().lane());
    if (lane == null) {
      lane = new Lane(message.target().lane());
      byName.put(lane.name, lane);
    }
    if (lane.isEmpty()) {
      turns.add(lane);
    }
    lane.queue.add(message);
    lane.unaccepted++;
    queued++;
    message.lane = lane;
  }

  /** Records that the other node has accepted a frame. */
  void onAccepted(FrameContent batch) {
    for (Outgoing message : batch.completed) {
      Lane lane = requireNonNull(message.lane);
      message.lane = null;
      if (--lane.unaccepted == 0) {
        byName.remove(lane.name);
      }
    }
  }

  /**
   * Applies the grants of an ack. Waiting for a grant counts as progress, because the receiver's
   * memory is in use by transfers that either make progress or fail.
   *
   * @return true if a message was waiting for its grant
   */
  boolean onGrants(List<Long> grants) {
    boolean wasWaiting = false;
    for (Lane lane : turns) {
      if (lane.awaitsGrant()) {
        lane.isGranted = grants.contains(lane.transfer().number);
        wasWaiting = true;
      }
    }
    return wasWaiting;
  }

  /**
   * Returns the content of the next frame; empty if all lanes are waiting.
   *
   * @param room size of the frame, which only its first chunk may exceed
   */
  FrameContent pack(long room) {
    FrameContent batch = new FrameContent();
    for (int left = turns.size(); left > 0; left--) {
      Lane lane = turns.element();
      int before = batch.chunks.size();
      boolean isFull = fill(batch, lane, room);
      if (isFull && batch.chunks.size() == before) {
        break; // this lane keeps its turn
      }
      turns.remove();
      if (!lane.isEmpty()) {
        turns.add(lane);
      }
    }
    return batch;
  }

  /** Adds chunks of a lane. Returns true if the next one does not fit. */
  private boolean fill(FrameContent batch, Lane lane, long room) {
    while (!lane.awaitsGrant()) {
      long free = room - batch.wireBytes;
      if (lane.isGranted) {
        if (free <= Outgoing.OVERHEAD && !batch.isEmpty()) {
          return true;
        }
        addFragment(batch, lane, Math.max(1, free - Outgoing.OVERHEAD));
        continue;
      }
      if (lane.transfer == null && !beginTransfer(lane)) {
        return false;
      }
      Destination unnamed = lane.transfer().unnamed();
      long bytes = unnamed == null ? headBytes(lane.transfer()) : nameBytes(unnamed.target);
      if (bytes > free && !batch.isEmpty()) {
        return true;
      }
      if (unnamed == null) {
        addHead(batch, lane, bytes);
      } else {
        unnamed.isNamed = true;
        batch.add(new Name(unnamed.number, unnamed.target), 0, bytes);
      }
    }
    return false;
  }

  /**
   * Starts sending the oldest message that the {@link Credit} admits, with the admitted envelopes
   * of the same cast. Returns false if there is none. Messages without credit are parked per proc,
   * so that those to other procs can pass, but a request to stop an actor can't overtake its
   * messages.
   */
  private boolean beginTransfer(Lane lane) {
    Outgoing first = oldestWithCredit(lane);
    if (first == null) {
      return false;
    }
    Transfer transfer = new Transfer();
    List<Outgoing> envelopes = transfer.envelopes;
    int max = limits.frameBytes() / (2 * NUMBER_BYTES);
    if (!lane.parked.isEmpty()) {
      for (Deque<Outgoing> parked : lane.parked.values()) {
        Outgoing next = parked.element();
        if (next.content == first.content
            && credit.admitsWithOthers(next)
            && envelopes.size() < max) {
          transfer.add(parked.remove());
        }
      }
      lane.parked.values().removeIf(Deque::isEmpty);
    }
    while (envelopes.size() < max
        && !lane.queue.isEmpty()
        && lane.queue.element().content == first.content
        && lane.queue.element().destination().latest != transfer) {
      if (!parkIfBlocked(lane, credit.admitsWithOthers(lane.queue.element()))) {
        transfer.add(lane.queue.remove());
      }
    }
    envelopes.forEach(credit::charge);
    lane.transfer = transfer;
    return true;
  }

  private @Nullable Outgoing oldestWithCredit(Lane lane) {
    Outgoing oldest = null;
    for (Deque<Outgoing> parked : lane.parked.values()) {
      Outgoing next = parked.element();
      if (credit.admits(next) && (oldest == null || next.position < oldest.position)) {
        oldest = next;
      }
    }
    while (oldest == null && !lane.queue.isEmpty()) {
      Outgoing next = lane.queue.element();
      oldest = parkIfBlocked(lane, credit.admits(next)) ? null : next;
    }
    return oldest;
  }

  /** Parks the first message of the queue, unless it may be sent. Returns true if it was parked. */
  private boolean parkIfBlocked(Lane lane, boolean hasCredit) {
    ProcId proc = lane.queue.element().target().port().owner().owner();
    if (hasCredit && (lane.parked.isEmpty() || !lane.parked.containsKey(proc))) {
      return false;
    }
    return lane.parked.computeIfAbsent(proc, none -> new ArrayDeque<>()).add(lane.queue.remove());
  }

  private long headBytes(Transfer transfer) {
    Outgoing message = transfer.first();
    ActorId sender = message.envelope().sender();
    return (message.isLarge(limits)
            ? message.headerBytes() + Outgoing.OVERHEAD
            : message.wireSize())
        + (long) NUMBER_BYTES * (transfer.envelopes.size() - 1)
        + (sender.equals(lastSender) ? 0 : sender.toString().length());
  }

  private void addHead(FrameContent batch, Lane lane, long bytes) {
    Outgoing message = lane.transfer().first();
    lane.transfer().number = ++lastNumber;
    Head head = head(lane.transfer());
    long wireBytes =
        bytes + head.newType().map(type -> type.manifest().length() + NAME_BYTES).orElse(0);
    if (message.isLarge(limits)) {
      batch.add(new Announcement(head, message.size(), message.arrays()), 0, wireBytes);
      batch.ackRequested = true;
    } else {
      Payload payload = message.payload();
      batch.add(new Whole(head, payload.bytes(), payload.attachments()), message.size(), wireBytes);
      complete(batch, lane);
    }
  }

  private Head head(Transfer transfer) {
    Outgoing message = transfer.first();
    MessageEnvelope envelope = message.envelope();
    List<Integer> destinations = new ArrayList<>(transfer.envelopes.size());
    transfer.envelopes.forEach(each -> destinations.add(each.destination().number));
    PayloadType type = PayloadType.of(message.payload());
    boolean isNewType = types.add(type);
    Head head =
        new Head(
            destinations,
            types.numberOf(type),
            isNewType ? Optional.of(type) : Optional.empty(),
            unlessEqual(envelope.sender(), lastSender),
            unlessEqual(envelope.headers(), lastHeaders),
            // Request a prompt ack for a large message too, to free its credit sooner.
            message.isLarge(limits) || message.isAwaited());
    lastSender = envelope.sender();
    lastHeaders = envelope.headers();
    return head;
  }

  private static <T> Optional<T> unlessEqual(T value, @Nullable T last) {
    return Objects.equals(value, last) ? Optional.empty() : Optional.of(value);
  }

  private static int nameBytes(Target target) {
    return target.port().toString().length() + target.lane().length() + NAME_BYTES;
  }

  private void addFragment(FrameContent batch, Lane lane, long maxLength) {
    Outgoing message = lane.transfer().first();
    byte[] array = message.array(lane.array);
    int length = (int) Math.min(maxLength, array.length - lane.offset);
    ByteBuffer bytes = ByteBuffer.wrap(array, lane.offset, length);
    batch.add(
        new Fragment(lane.transfer().number, array.length, bytes),
        length,
        length + Outgoing.OVERHEAD);
    lane.offset += length;
    if (lane.offset == array.length) {
      lane.offset = 0;
      lane.array++;
    }
    if (lane.array == message.arrays()) {
      lane.array = 0;
      lane.isGranted = false;
      complete(batch, lane);
    }
  }

  private void complete(FrameContent batch, Lane lane) {
    List<Outgoing> envelopes = lane.transfer().envelopes;
    queued -= envelopes.size();
    envelopes.forEach(message -> message.sent = true);
    batch.completed.addAll(envelopes);
    // Otherwise, an envelope that waits for a slow receiver would keep the others in memory.
    envelopes.clear();
    lane.transfer = null;
  }
}
