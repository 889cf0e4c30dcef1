package io.rankmesh.internal.link.core;

import io.rankmesh.internal.link.core.Channel.Weather;
import io.rankmesh.topology.PortId;
import java.util.Random;

/** A sending and a receiving node that can be replaced, and the channels between them. */
final class TwoNodes {
  static final int PORTS = 10; // two of them do not exist at first
  private static final long MILLI = 1_000_000;

  private final Random random;
  private final LinkSettings limits;
  private final Timeline timeline;
  private final Ledger ledger;
  private final Channel<Frame> there;
  private final Channel<Addressed> back;
  private long uids = 100;
  private SendingNode sending;
  private ReceivingNode receiving;
  private boolean isRemoved;

  /** An ack reaches only the process whose frames it answers. */
  private record Addressed(long to, LinkAck ack) {}

  TwoNodes(Timeline timeline, Random random, LinkSettings limits, Ledger ledger) {
    this.timeline = timeline;
    this.random = random;
    this.limits = limits;
    this.ledger = ledger;
    this.there = new Channel<>(timeline, random, this::arrives);
    this.back = new Channel<>(timeline, random, this::arrives);
    startSending();
    startReceiving();
  }

  SendingNode sending() {
    return sending;
  }

  ReceivingNode receiving() {
    return receiving;
  }

  static Target target(int index) {
    return new Target(
        PortId.parse("w[" + index % 4 + "].a[0][" + index + "]"),
        Target.ANY_INCARNATION,
        "lane " + index % 3);
  }

  long randomTime(int mostMillis) {
    return (long) (random.nextDouble() * mostMillis * MILLI);
  }

  void change(Weather one, Weather other) {
    ledger.step(() -> "weather " + one + " " + other);
    there.become(one);
    back.become(other);
  }

  void breakConnection() {
    ledger.step(() -> "connection breaks");
    there.breakConnection();
    back.breakConnection();
  }

  void haltSending() {
    halt(sending.machine());
  }

  void haltReceiving() {
    halt(receiving.machine());
  }

  private void halt(Machine machine) {
    if (!machine.isHalted()) {
      ledger.step(() -> "halts " + (machine == sending.machine() ? "sender" : "receiver"));
      machine.halt();
      timeline.in(
          randomTime(random.nextBoolean() ? 300 : 8000),
          () -> {
            ledger.step(() -> "a halt ends");
            machine.resume();
          });
    }
  }

  /** Removes the node from the cluster. Its process may run on for a while. */
  void removeReceiving() {
    long uid = receiving.uid();
    ledger.step(() -> "removes " + uid);
    isRemoved = true;
    sending.tell(sender -> sender.onRemoved(uid, sending.now()));
    timeline.in(randomTime(3000), () -> restart(uid));
  }

  /** Replaces the process after a while. Its peer may or may not be notified. */
  void endReceiving() {
    long uid = receiving.uid();
    ledger.step(() -> "ends " + uid);
    receiving.end();
    if (random.nextInt(3) == 0) {
      sending.tell(sender -> sender.onPeerExited(uid, sending.now()));
    }
    timeline.in(randomTime(random.nextBoolean() ? 100 : 4000), () -> restart(uid));
  }

  /** Lets the process exit in an orderly way, and replaces it after a while. */
  void exitReceiving() {
    long uid = receiving.uid();
    isRemoved = true;
    receiving.exit();
    timeline.in(randomTime(4000), () -> restart(uid));
  }

  /** Returns whether the peer can reach the receiving process. */
  void reviveReceiving() {
    if (isRemoved || !receiving.machine().isAlive()) {
      restart(receiving.uid());
    }
  }

  private void restart(long uid) {
    if (receiving.uid() == uid) {
      receiving.end();
      startReceiving();
      if (random.nextInt(3) == 0) {
        long known = receiving.uid();
        timeline.in(
            randomTime(300),
            () -> {
              if (receiving.uid() == known) {
                ledger.step(() -> "known " + known);
                sending.tell(sender -> sender.onKnown(known));
              }
            });
      }
    }
  }

  private void startReceiving() {
    long uid = ++uids;
    ledger.step(() -> "receiver " + uid + " starts");
    isRemoved = false;
    Machine machine = new Machine(timeline, random);
    receiving = new ReceivingNode(uid, machine, random, limits, ledger, this::sendAck);
    for (int i = 0; i < PORTS - 2; i++) {
      receiving.open(target(i), random.nextInt(4) == 0).beBusy(random.nextInt(4) / 8.0);
    }
  }

  /** Replaces the sending process. */
  void startSending() {
    if (sending != null) {
      sending.end();
    }
    long uid = ++uids;
    ledger.step(() -> "sender " + uid + " starts");
    Machine machine = new Machine(timeline, random);
    sending = new SendingNode(uid, machine, random, limits, ledger, there::send);
  }

  private void sendAck(long to, LinkAck ack) {
    back.send(new Addressed(to, ack));
  }

  private void arrives(Frame frame) {
    receiving.onFrame(frame);
  }

  private void arrives(Addressed ack) {
    if (ack.to() == sending.uid()) {
      sending.onAck(ack.ack());
    }
  }
}
