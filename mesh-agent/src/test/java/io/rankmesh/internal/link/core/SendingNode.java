package io.rankmesh.internal.link.core;

import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.admin.LinkStats;
import io.rankmesh.internal.link.core.Machine.Kind;
import io.rankmesh.protocol.routing.Payload;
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
  private final Sender sender;
  private long posted;
  private long returned;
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
    this.sender = new Sender("akka://peer", uid, limits, new SendMemory(limits), 1, machine.now());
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
    return posted == returned + sender.stats(0, 0).begun();
  }

  /** Posts a message to a destination. */
  Ledger.Entry post(Target target, int size) {
    Ledger.Entry entry = ledger.post(uid, target, machine.now());
    ledger.step(() -> uid + " posts " + entry.id + " to " + target.port());
    byte[] bytes = ByteBuffer.wrap(random(4 + size)).putInt(entry.id).array();
    List<byte[]> attachments = size < 40 ? List.of() : List.of(random(size / 2), random(size % 3));
    entry.payload = new Payload(1, manifest(entry.id), bytes, attachments);
    posted++;
    sender.post(new Outgoing(target, entry.payload, this::onReturned), machine.now());
    entry.isNew = false;
    LinkStats stats = sender.stats(0, 0);
    ledger.require(
        !entry.isOpen() || stats.queued() + stats.inFlight() <= limits.queued(),
        () -> "too many are kept: " + stats);
    send();
    return entry;
  }

  private byte[] random(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private void onReturned(Outgoing message, UndeliverableReason why) {
    returned++;
    ledger.returned(ByteBuffer.wrap(message.payload().bytes()).getInt(), why);
  }

  void onAck(LinkAck ack) {
    machine.run(
        Kind.LINK,
        () -> {
          ledger.step(() -> uid + " hears " + Texts.of(ack));
          ledger.count(ack.lease() == LinkAck.LeaseState.SEALED ? "sealed acks" : "acks", 1);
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
