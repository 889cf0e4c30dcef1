package io.rankmesh.internal.link.core;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.NoSuchName;
import io.rankmesh.internal.link.core.InboundPort.Finder;
import io.rankmesh.internal.link.core.LinkAck.EchoState;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.PortId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;

/** Both ends of a link with a common clock. The test decides what arrives. */
final class TestLink implements Finder {
  static final long MILLI = 1_000_000;
  static final long SENDER = 1;
  static final long RECEIVER = 2;
  static final int FRAME = 1000;
  static final int WINDOW = 256_000;
  static final int LARGEST = 5_000_000;
  static final ActorId FROM = ActorId.parse("w[0].sender[0]");
  static final LinkSettings LIMITS = limits(10, 1_000_000);

  long now = 100 * MILLI;
  final List<Returned> returned = new ArrayList<>();
  final Map<Target, Box> boxes = new HashMap<>();
  final LinkSettings limits;
  final SendMemory sendMemory;
  final Sender sender;
  ReassemblyMemory memory;
  Executor readers = Runnable::run;
  Receiver receiver;
  int wakes;

  /** A returned message, identified by its first byte. */
  record Returned(int message, FailureCause why) {}

  /** A mailbox. */
  static class Box implements InboundPort {
    static final NoSuchName CLOSED = new NoSuchName(MeshName.parse("closed"));

    final List<Integer> messages = new ArrayList<>();
    final List<MessageEnvelope> envelopes = new ArrayList<>();
    final List<DeliveryCounter> inboxes = new ArrayList<>();
    final List<Long> numbers = new ArrayList<>();
    boolean closed;
    boolean mayBlock;
    Optional<FailureCause> rejects = Optional.empty();

    @Override
    public MessageBody read(Payload payload) {
      return body(payload);
    }

    @Override
    public Optional<FailureCause> receive(
        MessageEnvelope envelope, DeliveryCounter inbox, long number) {
      if (rejects.isEmpty()) {
        messages.add(numberOf(envelope));
        envelopes.add(envelope);
        inboxes.add(inbox);
        numbers.add(number);
      }
      return rejects;
    }

    @Override
    public boolean mayBlockInRead() {
      return mayBlock;
    }

    @Override
    public boolean isClosed() {
      return closed;
    }

    @Override
    public Optional<FailureCause> whyClosed() {
      return closed ? Optional.of(CLOSED) : Optional.empty();
    }
  }

  TestLink(LinkSettings limits) {
    this(limits, new SendMemory(limits));
  }

  TestLink(LinkSettings limits, SendMemory sendMemory) {
    this.limits = limits;
    this.sendMemory = sendMemory;
    sender = new Sender("there", SENDER, limits, 1, now);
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

  static LinkSettings limits(int queued, int bytes) {
    return limits(queued, bytes, bytes);
  }

  static LinkSettings limits(int queued, int bytes, int credit) {
    return new LinkSettings(
        10_000 * MILLI,
        1000 * MILLI,
        queued,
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

  /** Returns a message whose outcome is ignored. */
  static Outgoing outgoing(Payload payload) {
    return new Outgoing(
        MessageEnvelope.of(FROM, target(1).port(), body(payload)), target(1), back -> {});
  }

  static MessageBody body(Payload payload) {
    return MessageBody.serialized(Payload.class, payload, same -> same);
  }

  static Payload payloadOf(MessageEnvelope envelope) {
    return envelope.body().payload().orElseThrow();
  }

  private static int numberOf(MessageEnvelope envelope) {
    return payloadOf(envelope).bytes()[0];
  }

  /** Returns an ack that accepts frames and reports nothing else. */
  static LinkAck ack(
      long from, long epoch, long number, long time, long accepted, EchoState echoState) {
    return new LinkAck(
        from,
        epoch,
        number,
        time,
        accepted,
        0,
        echoState,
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
    return box != null ? box : new InboundPort.Missing(new NoSuchName(target.port().owner()));
  }

  void post(int number, int target) {
    post(number, target(target), 1);
  }

  void post(int number, Target target, int size) {
    post(target, payload(number, size));
  }

  void post(Target target, Payload payload) {
    post(MessageEnvelope.of(FROM, target.port(), body(payload)), List.of(target));
  }

  /** Posts a copy of the envelope for each target, as a cast does. */
  void post(MessageEnvelope envelope, List<Target> targets) {
    Outgoing first =
        new Outgoing(
            envelope,
            targets.get(0),
            back -> returned.add(new Returned(numberOf(back.envelope()), back.cause())));
    for (Target target : targets) {
      Outgoing message = first.copyFor(target);
      sendMemory
          .admit(message, target)
          .ifPresentOrElse(message::returned, () -> sender.post(message, now));
    }
  }

  void cast(int number, List<Target> targets, int size) {
    post(MessageEnvelope.of(FROM, targets.get(0).port(), body(payload(number, size))), targets);
  }

  void pass(long millis) {
    now += millis * MILLI;
  }

  List<Frame> frames() {
    List<Frame> frames = new ArrayList<>();
    for (Frame f = sender.frame(now); f != null; f = sender.frame(now)) {
      frames.add(f);
      if (frames.size() > 1000) {
        throw new AssertionError("the sender sends frames without end");
      }
    }
    return frames;
  }

  /** Has the first target handle a message. Afterwards both ends are idle, and the echo is new. */
  void open() {
    Box box = box(1);
    post(0, 1);
    roundTrip();
    roundTrip();
    box.inboxes.remove(0).begin(now);
    box.messages.clear();
    pass(20);
    LinkAck ack = receiver.poll(now);
    sender.onAck(ack, now);
    receiver.onFrame(
        new Frame(SENDER, RECEIVER, 1, now, 0, ack.number(), 2, 1, true, List.of()), now);
    hear();
    wakes = 0;
  }

  /** Delivers the frames that are due, without polling the receiver. */
  void transmit() {
    frames().forEach(frame -> receiver.onFrame(frame, now));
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
