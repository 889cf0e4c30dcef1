package io.rankmesh.internal.link.core;

import io.rankmesh.internal.link.core.Destinations.Destination;
import io.rankmesh.internal.link.core.Parcel.Announcement;
import io.rankmesh.internal.link.core.Parcel.Blocked;
import io.rankmesh.internal.link.core.Parcel.Fragment;
import io.rankmesh.internal.link.core.Parcel.Head;
import io.rankmesh.internal.link.core.Parcel.PayloadType;
import io.rankmesh.internal.link.core.Parcel.Whole;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ActorId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The messages of an epoch that are not completely sent. Packs them into frames, round-robin by
 * lane, and fragments those that exceed a frame.
 */
final class Lanes {
  /** Bytes of a name besides its characters, for its length and the number assigned to it. */
  private static final int NAME_BYTES = 12;

  private final LinkSettings limits;
  private final Credit credit;
  private final TypeNumbers types = new TypeNumbers();
  private final Map<String, Lane> byName = new HashMap<>();
  private final Deque<Lane> turns = new ArrayDeque<>(); // the lanes with queued messages
  private int queued;
  private long lastNumber;

  /** The messages of one lane that the other node has not accepted. */
  static final class Lane {
    private final String name;
    private final Deque<Outgoing> queue = new ArrayDeque<>();
    private int unaccepted;

    /** Messages to single actors that wait for credit. All are older than those in the queue. */
    private final Map<ActorId, Deque<Outgoing>> parked = new LinkedHashMap<>();

    private Outgoing reportedAsBlocked;

    // The large message that is being transferred, or null. It is older than all others.
    private Outgoing announced;
    private boolean isGranted;
    private int array;
    private int offset;

    private Lane(String name) {
      this.name = name;
    }

    private boolean awaitsGrant() {
      return announced != null && !isGranted;
    }

    private boolean isEmpty() {
      return announced == null && queue.isEmpty() && parked.isEmpty();
    }

    private Stream<Outgoing> messages() {
      Stream<Outgoing> waiting = parked.values().stream().flatMap(Deque::stream);
      return Stream.of(Stream.ofNullable(announced), waiting, queue.stream())
          .flatMap(Function.identity());
    }
  }

  /**
   * Creates lanes without messages.
   *
   * @param credit charged for each message when its head is sent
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
    message.enter(lane);
  }

  /** Records that the other node has accepted a frame. */
  void onAccepted(Batch batch) {
    for (Outgoing message : batch.completed) {
      Lane lane = message.lane();
      message.leaveLane();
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
        lane.isGranted = grants.contains(lane.announced.number);
        wasWaiting = true;
      }
    }
    return wasWaiting;
  }

  /**
   * Returns the content of the next frame; empty if all lanes are waiting.
   *
   * @param room size of the frame, which only its first parcel may exceed
   */
  Batch pack(long room) {
    Batch batch = new Batch();
    for (int left = turns.size(); left > 0; left--) {
      Lane lane = turns.element();
      int before = batch.parcels.size();
      boolean isFull = fill(batch, lane, room);
      if (isFull && batch.parcels.size() == before) {
        break; // this lane keeps its turn
      }
      turns.remove();
      if (!lane.isEmpty()) {
        turns.add(lane);
      }
    }
    return batch;
  }

  /** Adds parcels of a lane. Returns true if the next one does not fit. */
  private boolean fill(Batch batch, Lane lane, long room) {
    while (!lane.awaitsGrant()) {
      long free = room - batch.wireBytes;
      if (lane.isGranted) {
        if (free <= Outgoing.OVERHEAD && !batch.isEmpty()) {
          return true;
        }
        addFragment(batch, lane, Math.max(1, free - Outgoing.OVERHEAD));
        continue;
      }
      Deque<Outgoing> source = nextSource(lane);
      if (source == null) {
        reportBlocked(batch, lane);
        return false;
      }
      if (firstParcelBytes(source.element()) > free && !batch.isEmpty()) {
        return true;
      }
      Outgoing message = source.remove();
      if (source.isEmpty() && source != lane.queue) {
        lane.parked.remove(message.target().port().owner());
      }
      addHead(batch, lane, message);
    }
    return false;
  }

  /**
   * Returns the queue whose first message may be sent now, or null. Messages to one actor that lack
   * credit are parked, so that those to the other actors of the lane can pass. A message for
   * several recipients passes none, and none passes it.
   */
  private Deque<Outgoing> nextSource(Lane lane) {
    for (Deque<Outgoing> parked : lane.parked.values()) {
      if (credit.admits(parked.element())) {
        return parked;
      }
    }
    for (Outgoing first = lane.queue.peek(); first != null; first = lane.queue.peek()) {
      if (first.target().isOfNode()) {
        return lane.parked.isEmpty() && credit.admits(first) ? lane.queue : null;
      }
      ActorId actor = first.target().port().owner();
      if (credit.admits(first) && (lane.parked.isEmpty() || !lane.parked.containsKey(actor))) {
        return lane.queue;
      }
      lane.parked.computeIfAbsent(actor, none -> new ArrayDeque<>()).add(lane.queue.remove());
    }
    return null;
  }

  private void reportBlocked(Batch batch, Lane lane) {
    Outgoing first = lane.queue.peek();
    if (first != null && first != lane.reportedAsBlocked && !credit.admits(first)) {
      lane.reportedAsBlocked = first;
      batch.add(new Blocked(first.destination.number), 0, Outgoing.OVERHEAD);
    }
  }

  private long firstParcelBytes(Outgoing message) {
    return message.isLarge(limits) ? message.headerBytes() + Outgoing.OVERHEAD : message.wireSize();
  }

  private void addHead(Batch batch, Lane lane, Outgoing message) {
    lane.reportedAsBlocked = null;
    message.number = ++lastNumber;
    credit.charge(message);
    Head head = head(message);
    long bytes = firstParcelBytes(message) + nameBytes(head);
    if (message.isLarge(limits)) {
      batch.add(new Announcement(head, message.size(), message.arrays()), 0, bytes);
      batch.ackRequested = true;
      lane.announced = message;
    } else {
      Payload payload = message.payload();
      batch.add(new Whole(head, payload.bytes(), payload.attachments()), message.size(), bytes);
      complete(batch, message);
    }
  }

  private Head head(Outgoing message) {
    Destination destination = message.destination;
    PayloadType type = PayloadType.of(message.payload());
    boolean isNewType = types.add(type);
    return new Head(
        destination.number,
        destination.name() ? Optional.of(destination.target) : Optional.empty(),
        types.numberOf(type),
        isNewType ? Optional.of(type) : Optional.empty(),
        message.headers(),
        message.isLarge(limits) || message.listener().isAwaited()); // a large one holds much credit
  }

  private static int nameBytes(Head head) {
    int bytes = 0;
    if (head.newDestination().isPresent()) {
      Target target = head.newDestination().get();
      bytes += target.port().toString().length() + target.lane().length() + NAME_BYTES;
      bytes +=
          target
              .channel()
              .map(id -> id.owner().length() + id.name().length() + NAME_BYTES)
              .orElse(0);
    }
    if (head.newType().isPresent()) {
      bytes += head.newType().get().manifest().length() + NAME_BYTES;
    }
    return bytes;
  }

  private void addFragment(Batch batch, Lane lane, long maxLength) {
    Outgoing message = lane.announced;
    byte[] array = message.array(lane.array);
    int length = (int) Math.min(maxLength, array.length - lane.offset);
    ByteBuffer bytes = ByteBuffer.wrap(array, lane.offset, length);
    batch.add(
        new Fragment(message.number, array.length, bytes), length, length + Outgoing.OVERHEAD);
    lane.offset += length;
    if (lane.offset == array.length) {
      lane.offset = 0;
      lane.array++;
    }
    if (lane.array == message.arrays()) {
      lane.array = 0;
      lane.isGranted = false;
      lane.announced = null;
      complete(batch, message);
    }
  }

  private void complete(Batch batch, Outgoing message) {
    queued--;
    message.sent = true;
    batch.completed.add(message);
  }
}
