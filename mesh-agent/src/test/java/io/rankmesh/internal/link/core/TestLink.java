package io.rankmesh.internal.link.core;

import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.NoSuchName;
import io.rankmesh.internal.link.core.InboundPort.Directory;
import io.rankmesh.internal.link.core.LinkAck.LeaseState;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.PortId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;

/** Both ends of a link with a common clock. The test decides what arrives. */
final class TestLink implements Directory {
  static final long MILLI = 1_000_000;
  static final long SENDER = 1;
  static final long RECEIVER = 2;
  static final int FRAME = 1000;
  static final int WINDOW = 256_000;
  static final int LARGEST = 5_000_000;
  static final LinkSettings LIMITS = limits(10, 1_000_000, 8);

  long now = 100 * MILLI;
  final List<Returned> returned = new ArrayList<>();
  final Map<Target, Box> boxes = new HashMap<>();
  final LinkSettings limits;
  final Sender sender;
  ReassemblyMemory memory;
  Executor readers = Runnable::run;
  Receiver receiver;
  int wakes;

  /** A returned message, identified by its first byte. */
  record Returned(int message, UndeliverableReason why) {}

  /** A mailbox. */
  static final class Box implements InboundPort {
    final List<Integer> messages = new ArrayList<>();
    final List<Payload> payloads = new ArrayList<>();
    final List<Inbox> inboxes = new ArrayList<>();
    boolean closed;
    Optional<UndeliverableReason> rejects = Optional.empty();

    @Override
    public Arrival read(Payload payload) {
      return (inbox, headers) -> {
        if (rejects.isEmpty()) {
          messages.add((int) payload.bytes()[0]);
          payloads.add(payload);
          inboxes.add(inbox);
        }
        return rejects;
      };
    }

    @Override
    public boolean isClosed() {
      return closed;
    }
  }

  TestLink(LinkSettings limits) {
    this(limits, new SendMemory(limits));
  }

  TestLink(LinkSettings limits, SendMemory sendMemory) {
    this.limits = limits;
    sender = new Sender("there", SENDER, limits, sendMemory, 1, now);
    memory = new ReassemblyMemory(limits.queueBytes());
    replaceReceiver(RECEIVER);
  }

  TestLink() {
    this(LIMITS);
  }

  void replaceReceiver(long uid) {
    Receiver.Node node =
        new Receiver.Node(uid, limits, this, memory, task -> readers.execute(task));
    receiver = new Receiver(node, () -> wakes++, now);
  }

  static LinkSettings limits(int queued, int bytes, int perDestination) {
    return limits(queued, bytes, perDestination, bytes);
  }

  static LinkSettings limits(int queued, int bytes, int perDestination, int credit) {
    return new LinkSettings(
        10_000 * MILLI,
        1000 * MILLI,
        queued,
        perDestination,
        bytes,
        credit,
        WINDOW,
        FRAME,
        LARGEST,
        4,
        20 * MILLI,
        200 * MILLI);
  }

  /** Returns a target in the lane that all targets of this method share. */
  static Target target(int index) {
    return new Target(PortId.parse("w[1].a[0][" + index + "]"), Target.ANY_INCARNATION);
  }

  static Target inOwnLane(int index) {
    return new Target(target(index).port(), Target.ANY_INCARNATION, "lane " + index);
  }

  static Payload payload(int number, int size) {
    byte[] bytes = new byte[size];
    bytes[0] = (byte) number;
    return new Payload(1, "text", bytes);
  }

  /** Returns an ack that accepts frames and reports nothing else. */
  static LinkAck ack(
      long from, long epoch, long number, long time, long accepted, LeaseState lease) {
    return new LinkAck(
        from,
        epoch,
        number,
        time,
        accepted,
        0,
        lease,
        1000,
        List.of(),
        List.of(),
        List.of(),
        Optional.empty());
  }

  Box box(int target) {
    return box(target(target));
  }

  Box box(Target target) {
    return boxes.computeIfAbsent(target, t -> new Box());
  }

  @Override
  public InboundPort find(Target target) {
    Box box = boxes.get(target);
    return box != null ? box : InboundPort.missing(new NoSuchName(target.port().owner()));
  }

  void post(int number, int target) {
    post(number, target(target), 1);
  }

  Outgoing post(int number, Target target, int size) {
    return post(target, payload(number, size));
  }

  Outgoing post(Target target, Payload payload) {
    Outgoing message =
        new Outgoing(
            target, payload, (m, why) -> returned.add(new Returned(m.payload().bytes()[0], why)));
    sender.post(message, now);
    return message;
  }

  void pass(long millis) {
    now += millis * MILLI;
  }

  List<Frame> frames() {
    List<Frame> frames = new ArrayList<>();
    for (Frame f = sender.frame(now); f != null; f = sender.frame(now)) {
      frames.add(f);
    }
    return frames;
  }

  /** Delivers all frames and acks immediately, for ten round trips. */
  void exchange() {
    for (int round = 0; round < 10; round++) {
      roundTrip();
    }
  }

  void roundTrip() {
    frames().forEach(this::arrive);
    pass(20);
    hear();
    sender.tick(now);
  }

  /** Waits until the receiver knows that its last report was received. */
  void exchangeUntilQuiet() {
    for (int i = 0; i < 5; i++) {
      exchange();
    }
  }

  /** Delivers a frame, and the ack that it causes. */
  void arrive(Frame frame) {
    receiver.onFrame(frame, now);
    hear();
  }

  void hear() {
    LinkAck ack = receiver.poll(now);
    if (ack != null) {
      sender.onAck(ack, now);
    }
  }

  /** Advances the time without frames or acks. */
  void silence(long millis) {
    for (long passed = 0; passed < millis; passed += 50) {
      pass(50);
      sender.tick(now);
      frames();
    }
  }
}
