package io.rankmesh.internal.link.core;

import io.rankmesh.actor.FailureCause.NoSuchName;
import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.actor.FailureCause.StaleIncarnation;
import io.rankmesh.internal.link.core.InboundPort.Finder;
import io.rankmesh.internal.link.core.Machine.Kind;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcId;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.function.BiConsumer;

/** A process with the receiving ends of links, one for each process that sends, and its ports. */
final class ReceivingNode implements Finder {
  static final int STALE = 9; // the port whose second incarnation has begun
  static final ProcLost EXIT = new ProcLost(ProcId.parse("w[0]"), "was stopped");
  private static final long MILLI = 1_000_000;

  private final long uid;
  private final Machine machine;
  private final Random random;
  private final LinkSettings limits;
  private final Receiver.Node node;
  private final Ledger ledger;
  private final BiConsumer<Long, LinkAck> out;
  private final Map<Long, Link> links = new HashMap<>();
  private final Map<Target, SimulatedPort> ports = new HashMap<>();
  private boolean isExiting;

  private final class Link {
    final Receiver receiver = new Receiver(node, () -> {}, machine.now());
    long usedAt = machine.now();
    boolean ticks;

    Link() {
      if (isExiting) {
        receiver.exit(EXIT, machine.now());
      }
    }
  }

  ReceivingNode(
      long uid,
      Machine machine,
      Random random,
      LinkSettings limits,
      Ledger ledger,
      BiConsumer<Long, LinkAck> out) {
    this.uid = uid;
    this.machine = machine;
    this.random = random;
    this.limits = limits;
    this.ledger = ledger;
    this.out = out;
    ReassemblyMemory memory = new ReassemblyMemory(8L * limits.frameBytes());
    this.node = new Receiver.Node(uid, limits, this, memory, this::readLater);
  }

  private void readLater(Runnable read) {
    machine.in(random.nextInt(random.nextInt(20) == 0 ? 1500 : 10) * MILLI, Kind.MAILBOX, read);
  }

  long uid() {
    return uid;
  }

  Machine machine() {
    return machine;
  }

  Map<Target, SimulatedPort> ports() {
    return ports;
  }

  /** Starts an actor in place of an ended one of the same name. */
  SimulatedPort open(Target target, boolean atOnce) {
    SimulatedPort port = new SimulatedPort(machine, random, ledger, atOnce);
    ports.put(target, port);
    return port;
  }

  @Override
  public InboundPort find(Target target) {
    SimulatedPort port = ports.get(target);
    if (port != null && !port.isClosed()) {
      return port;
    }
    return new InboundPort.Missing(
        target.port().index() == STALE
            ? new StaleIncarnation(new Incarnation(1, uid))
            : new NoSuchName(target.port().owner()));
  }

  void onFrame(Frame frame) {
    machine.run(Kind.LINK, () -> handle(frame));
  }

  private void handle(Frame frame) {
    ledger.step(() -> uid + " gets " + Texts.of(frame));
    if (frame.isFin()) {
      if (frame.to() == uid && links.remove(frame.from()) != null) {
        ledger.count("fins", 1);
        endIfConfirmed();
      }
      return;
    }
    if (frame.to() != 0 && frame.to() != uid) {
      out.accept(frame.from(), LinkAck.notMe(uid, frame, machine.now()));
      return;
    }
    Link link = links.computeIfAbsent(frame.from(), from -> new Link());
    link.usedAt = machine.now();
    link.receiver.onFrame(frame, machine.now());
    poll(frame.from(), link);
    tickLater(frame.from(), link);
  }

  private void poll(long sender, Link link) {
    LinkAck ack = link.receiver.poll(machine.now());
    if (ack != null) {
      link.usedAt = machine.now();
      if (ack.progress().stream().map(LinkAck.Progress::destination).distinct().count()
          < ack.progress().size()) {
        ledger.count("acks for a closed port and its successor", 1);
      }
      out.accept(sender, ack);
    }
  }

  private void tickLater(long sender, Link link) {
    if (!link.ticks && link.receiver.needsPolling(machine.now())) {
      link.ticks = true;
      machine.in((10 + random.nextInt(10)) * MILLI, Kind.TIMER, () -> tick(sender, link));
    }
  }

  private void tick(long sender, Link link) {
    link.ticks = false;
    if (links.get(sender) == link) {
      poll(sender, link);
      tickLater(sender, link);
    }
  }

  /** Discards links that were idle for twice the TTL of an echo. */
  void forgetIdle() {
    links
        .entrySet()
        .removeIf(entry -> {
          Link link = entry.getValue();
          boolean idle =
              !link.receiver.isBusy() && machine.now() - link.usedAt > 2 * limits.echoTtl();
          if (idle) {
            ledger.step(() -> uid + " forgets " + entry.getKey());
            ledger.count("forgotten", 1);
            count(link.receiver);
          }
          return idle;
        });
  }

  /** Sends the final acks, and ends when they are confirmed or after a while. */
  void exit() {
    machine.run(
        Kind.LINK,
        () -> {
          ledger.step(() -> uid + " exits");
          isExiting = true;
          links.forEach((sender, link) -> {
            link.receiver.exit(EXIT, machine.now());
            poll(sender, link);
            tickLater(sender, link);
          });
          machine.in(limits.linger(), Kind.TIMER, this::end);
          endIfConfirmed();
        });
  }

  private void endIfConfirmed() {
    if (links.values().stream().noneMatch(link -> link.receiver.awaitsFin())) {
      end();
    }
  }

  void end() {
    machine.kill();
    links.values().forEach(link -> count(link.receiver));
  }

  private void count(Receiver receiver) {
    ledger.count("received", receiver.received());
    ledger.count("duplicates", receiver.duplicates());
  }
}
