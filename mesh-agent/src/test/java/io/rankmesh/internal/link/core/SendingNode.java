package io.rankmesh.internal.link.core;

import io.rankmesh.internal.diagnostics.LinkStats;
import io.rankmesh.internal.link.core.Machine.Kind;
import io.rankmesh.internal.protocol.ReturnedMessage;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.MessageEnvelope.Headers;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.Labels;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/** A process with the sending end of a link, driven as by its actor. */
final class SendingNode {
  private static final long MILLI = 1_000_000;
  private static final long SLACK = 350 * MILLI; // three ticks

  private final long uid;
  private final Machine machine;
  private final Random random;
  private final LinkSettings limits;
  private final Ledger ledger;
  private final Consumer<Frame> out;
  private final SendMemory memory;
  private final Sender sender;
  private long posted;
  private long outcomes;
  private boolean ticks;
  private int firstOpen;
  private long heardAt; // when the last ack of the current epoch arrived

  SendingNode(
      long uid,
      Machine machine,
      Random random,
      LinkSettings limits,
      Ledger ledger,
      Consumer<Frame> out) {
    this.uid = uid;
    this.machine = machine;
    this.random = random;
    this.limits = limits;
    this.ledger = ledger;
    this.out = out;
    this.memory = new SendMemory(limits);
    this.sender = new Sender("akka://peer", uid, limits, 1, machine.now());
  }

  /** There are more types than type numbers, so that numbers are reused. */
  static String manifest(int id) {
    return "type " + (id % 7 == 0 ? id % 2000 : id % 4);
  }

  long uid() {
    return uid;
  }

  Machine machine() {
    return machine;
  }

  LinkStats stats() {
    return sender.stats(0, 0);
  }

  boolean isSettled() {
    return posted == outcomes;
  }

  /** Posts a message to a destination. */
  Ledger.Entry post(Target target, int size) {
    return cast(List.of(target), size).get(0);
  }

  /** Posts an envelope for each destination. They share a payload. */
  List<Ledger.Entry> cast(List<Target> targets, int size) {
    List<Ledger.Entry> entries =
        targets.stream().map(target -> ledger.post(uid, target, machine.now())).toList();
    MessageEnvelope envelope = envelope(entries.get(0), size);
    Outgoing first = new Outgoing(envelope, targets.get(0), new Outcome(entries));
    for (Ledger.Entry entry : entries) {
      ledger.step(() -> uid + " posts " + entry.id + " to " + entry.target.port());
      Outgoing message = first.copyFor(entry.target);
      entry.envelope = message.envelope();
      posted++;
      memory
          .admit(message, entry.target)
          .ifPresentOrElse(message::returned, () -> sender.post(message, machine.now()));
      entry.isNew = false;
    }
    send();
    return entries;
  }

  private MessageEnvelope envelope(Ledger.Entry entry, int size) {
    byte[] bytes = ByteBuffer.wrap(random(4 + size)).putInt(entry.id).array();
    List<byte[]> attachments = size < 40 ? List.of() : List.of(random(size / 2), random(size % 3));
    return new MessageEnvelope(
        TwoNodes.target(random.nextInt(2)).port().owner(),
        entry.target.port(),
        TestLink.body(new Payload(1, manifest(entry.id), bytes, attachments)),
        random.nextInt(4) == 0 ? Headers.of(Labels.of("n", "" + size % 2)) : Headers.NONE);
  }

  private byte[] random(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  /** Receives the outcomes of the envelopes of a cast. */
  private final class Outcome implements Outgoing.Listener {
    private final List<Ledger.Entry> entries;
    private int reported;
    private int reportedBegun;

    Outcome(List<Ledger.Entry> entries) {
      this.entries = entries;
    }

    @Override
    public void onBegun() {
      count();
      ledger.require(
          ++reportedBegun <= entries.stream().filter(entry -> entry.begun).count(),
          () -> entries.get(0).id + " is reported before it has begun");
    }

    @Override
    public void onReturned(ReturnedMessage message) {
      count();
      ledger.returned(ledger.idOf(message.envelope()), message.cause());
    }

    private void count() {
      outcomes++;
      ledger.require(++reported <= entries.size(), () -> entries.get(0).id + " is reported twice");
      ledger.require(
          outcomes < posted || memory.bytes() == 0, () -> memory.bytes() + " bytes have leaked");
    }
  }

  void onAck(LinkAck ack) {
    machine.run(
        Kind.LINK,
        () -> {
          ledger.step(() -> uid + " hears " + Texts.of(ack));
          ledger.count(ack.echoState() == LinkAck.EchoState.SEALED ? "sealed acks" : "acks", 1);
          heardAt = ack.epoch() == sender.epoch() ? machine.now() : heardAt;
          sender.onAck(ack, machine.now());
          send();
        });
  }

  void tell(Consumer<Sender> news) {
    machine.run(
        Kind.LINK,
        () -> {
          news.accept(sender);
          send();
        });
  }

  long now() {
    return machine.now();
  }

  private void send() {
    for (Frame f = sender.frame(machine.now()); f != null; f = sender.frame(machine.now())) {
      Frame frame = f;
      ledger.step(() -> uid + " sends " + Texts.of(frame));
      if (Chunk.envelopes(frame.chunks()) > frame.chunks().size()) {
        ledger.count("shared payloads", 1);
      }
      out.accept(frame);
    }
    if (!ticks && sender.isBusy(machine.now())) {
      ticks = true;
      machine.in((20 + random.nextInt(80)) * MILLI, Kind.TIMER, this::tick);
    }
  }

  private void tick() {
    ticks = false;
    sender.tick(machine.now());
    checkDeadlines();
    send();
  }

  /** A message has no time limit as long as the other node responds. */
  private void checkDeadlines() {
    while (firstOpen < ledger.entries().size() && !isMineAndOpen(ledger.entry(firstOpen))) {
      firstOpen++;
    }
    for (int id = firstOpen; id < ledger.entries().size(); id++) {
      Ledger.Entry entry = ledger.entry(id);
      long deadline =
          Math.max(
                  Math.max(entry.postedAt, heardAt) + limits.delivery(),
                  machine.resumedAt() + limits.fence())
              + SLACK;
      ledger.require(
          !isMineAndOpen(entry) || machine.now() < deadline,
          () -> entry.id + " has no outcome in time; " + sender.stats(0, 0));
    }
  }

  private boolean isMineAndOpen(Ledger.Entry entry) {
    return entry.sender == uid && entry.isOpen();
  }

  void end() {
    ledger.count("resent", sender.stats(0, 0).resent());
    ledger.count("epochs", sender.stats(0, 0).epoch());
    machine.kill();
  }
}
