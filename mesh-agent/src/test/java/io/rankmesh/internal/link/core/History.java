package io.rankmesh.internal.link.core;

import io.rankmesh.internal.link.core.Channel.Weather;
import io.rankmesh.internal.link.core.Machine.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/** A random sequence of events on a sending and a receiving node. */
final class History {
  static final long MILLI = 1_000_000;

  private final Random random;
  private final LinkSettings limits;
  private final Timeline timeline = new Timeline();
  private final Ledger ledger;
  private final TwoNodes nodes;
  private int recoveries;

  History(long seed, LinkSettings limits, Map<String, Long> counts) {
    this.random = new Random(seed);
    this.limits = limits;
    this.ledger = new Ledger(timeline, counts);
    this.nodes = new TwoNodes(timeline, random, limits, ledger);
  }

  /** Runs quiet times, faults, and a final time without faults. */
  void run() {
    int steps = 10 + random.nextInt(60);
    for (int i = 0; i < steps; i++) {
      act();
      timeline.run(nodes.randomTime(random.nextInt(5) == 0 ? 2000 : 200));
    }
    heal();
    recover();
    settle();
  }

  /** Runs without faults of nodes, but with busy and ending actors and discarded links. */
  void runCalmly() {
    ledger.beCalm();
    int steps = 10 + random.nextInt(60);
    for (int i = 0; i < steps; i++) {
      switch (random.nextInt(8)) {
        case 7 -> loseABurst();
        case 0 -> nodes.receiving().forgetIdle();
        case 1 -> changeActor();
        case 2 -> randomPort().beBusy(random.nextInt(3) / 4.0);
        default -> postSome();
      }
      timeline.run(nodes.randomTime(random.nextInt(5) == 0 ? 4000 : 200));
    }
    heal();
    recover();
    settle();
  }

  /**
   * Runs a planned stop under traffic and losses: the actors refuse further messages, and then
   * their node exits. The sender is told of the exit only afterwards.
   */
  void runUntilExit() {
    ledger.bePlanned();
    for (int steps = random.nextInt(10); steps > 0; steps--) {
      randomPort().beBusy(random.nextInt(3) / 4.0);
      postFor(1, random.nextInt(5) == 0 ? 4000 : 200);
    }
    Weather weather = random.nextBoolean() ? Weather.CLEAN : Weather.LOSSY;
    nodes.change(weather, weather);
    nodes.receiving().ports().values().forEach(SimulatedPort::refuse);
    postFor(random.nextInt(4), 200);
    ReceivingNode exiting = nodes.receiving();
    exiting.exit();
    while (exiting.machine().isAlive()) {
      postFor(1, 50);
    }
    postFor(3, 50);
    nodes
        .sending()
        .tell(sender -> sender.onLost(exiting.uid(), ReceivingNode.EXIT, nodes.sending().now()));
    nodes.sending().tell(sender -> sender.onPeerExited(exiting.uid(), nodes.sending().now()));
    ledger.require(nodes.sending().isSettled(), () -> "not settled: " + nodes.sending().stats());
  }

  private void postFor(int steps, int mostMillis) {
    for (int i = 0; i < steps; i++) {
      postSome();
      timeline.run(nodes.randomTime(mostMillis));
    }
  }

  private void loseABurst() {
    postSome();
    timeline.run(nodes.randomTime(10));
    nodes.breakConnection();
    timeline.run(2000 * MILLI);
  }

  /** Returns the latest events. */
  String steps() {
    return ledger.steps();
  }

  private void act() {
    switch (random.nextInt(20)) {
      case 0, 1 -> changeWeather();
      case 2 -> nodes.breakConnection();
      case 3 -> nodes.haltSending();
      case 4 -> nodes.haltReceiving();
      case 5 -> nodes.endReceiving();
      case 6 -> nodes.startSending();
      case 7 -> nodes.receiving().forgetIdle();
      case 8 -> changeActor();
      case 9 -> randomPort().beBusy(random.nextInt(3) / 4.0);
      case 10 -> nodes.removeReceiving();
      case 11 -> nodes.exitReceiving();
      default -> postSome();
    }
  }

  private void changeWeather() {
    Weather[] all = Weather.values();
    Weather one = all[random.nextInt(all.length)];
    Weather other = random.nextBoolean() ? one : all[random.nextInt(all.length)];
    nodes.change(one, other);
  }

  private void postSome() {
    int count = random.nextInt(4) == 0 ? 150 : 1 + random.nextInt(20);
    SendingNode node = nodes.sending();
    boolean isSame = random.nextBoolean();
    boolean isCast = random.nextInt(4) == 0;
    List<Target> first = randomTargets(isCast);
    for (int i = 0; i < count; i++) {
      List<Target> targets = isSame ? first : randomTargets(isCast);
      int size = random.nextInt(random.nextInt(30) == 0 ? 6 * limits.frameBytes() : 40);
      node.machine().run(Kind.POST, () -> node.cast(targets, size));
    }
  }

  /** Returns one destination, or those of its lane, whose actors are differently busy. */
  private List<Target> randomTargets(boolean isCast) {
    Target one = TwoNodes.target(random.nextInt(TwoNodes.PORTS + 2));
    return IntStream.range(0, TwoNodes.PORTS + 2)
        .mapToObj(TwoNodes::target)
        .filter(other -> isCast ? other.lane().equals(one.lane()) : other.equals(one))
        .toList();
  }

  private void changeActor() {
    Target target = TwoNodes.target(random.nextInt(TwoNodes.PORTS));
    postTo(target); // may still be in the mailbox when the port closes
    timeline.run(nodes.randomTime(20));
    SimulatedPort port = nodes.receiving().ports().get(target);
    ledger.step(() -> target.port() + (port == null ? " starts" : " ends"));
    if (port != null) {
      port.close();
    }
    if (port == null || random.nextBoolean()) {
      nodes.receiving().open(target, random.nextInt(4) == 0);
    }
    postTo(target);
  }

  private void postTo(Target target) {
    SendingNode node = nodes.sending();
    for (int i = random.nextInt(8); i > 0; i--) {
      node.machine().run(Kind.POST, () -> node.post(target, 5));
    }
  }

  private SimulatedPort randomPort() {
    List<SimulatedPort> ports = new ArrayList<>(nodes.receiving().ports().values());
    return ports.get(random.nextInt(ports.size()));
  }

  /** Ends all faults. */
  private void heal() {
    ledger.step(() -> "heals");
    nodes.change(Weather.CLEAN, Weather.CLEAN);
    nodes.reviveReceiving();
    timeline.run(8000 * MILLI); // halts end
    nodes.receiving().ports().values().forEach(port -> port.beBusy(0));
    nodes
        .sending()
        .post(TwoNodes.target(0), 5); // this message may detect that the node was replaced
    timeline.run(limits.fence() + 4000 * MILLI);
    for (int i = 0; i < 30 && !nodes.sending().isSettled(); i++) {
      timeline.run(1000 * MILLI); // a backlog on a narrow link
    }
  }

  /** Posts messages that must all be delivered. */
  private void recover() {
    List<Ledger.Entry> posted = new ArrayList<>();
    for (int round = 0; round < 5; round++) {
      Target target = TwoNodes.target(100 + recoveries++);
      nodes.receiving().open(target, false);
      for (int i = 0;
          i < Math.min(limits.queued(), Math.min(limits.queueBytes() / 300, 100));
          i++) {
        posted.add(nodes.sending().post(target, 5));
      }
      timeline.run(1000 * MILLI);
      nodes.receiving().forgetIdle();
    }
    for (Ledger.Entry entry : posted) {
      ledger.require(
          entry.begun || entry.id % 13 == 5,
          () -> entry.id + " was not delivered: " + entry.returned);
    }
  }

  private void settle() {
    timeline.run(2 * limits.delivery() + 4000 * MILLI);
    ledger.require(
        nodes.sending().isSettled(), () -> "not all is settled: " + nodes.sending().stats());
    for (Ledger.Entry entry : ledger.entries()) {
      ledger.require(
          !entry.isOpen() || entry.sender != nodes.sending().uid(),
          () -> entry.id + " has no outcome");
    }
    nodes.sending().end();
    nodes.receiving().end();
  }
}
