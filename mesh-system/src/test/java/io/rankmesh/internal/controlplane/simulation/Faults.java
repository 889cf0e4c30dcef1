package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Causes random faults, and repairs all of them at the end. */
final class Faults {
  private static final long RESTART_MOST = 20_000;
  private static final long LONG_OUTAGE_MOST = 200_000;

  private final Mesh mesh;
  private final VirtualClock clock;
  private final Set<Node> restarting = new HashSet<>();
  private boolean isOver;
  private long outageEnd;

  Faults(Mesh mesh) {
    this.mesh = mesh;
    this.clock = mesh.clock;
    clock.every(1_000, this::restartWhatHasEnded);
  }

  /** Causes another random fault. */
  void happen() {
    if (isOver) {
      return;
    }
    if (mesh.faultLevel != FaultLevel.ALL) {
      move();
      return;
    }
    int dice = (int) clock.between(0, 99);
    if (dice < 22) {
      killAProc();
    } else if (dice < 32) {
      killAHost();
    } else if (dice < 46) {
      anyOf(Node.Role::isControlPlane).forEach(this::kill);
    } else if (dice < 54) {
      move();
    } else if (dice < 60) {
      mesh.singleton.current().ifPresent(plane -> pause(plane.node));
    } else if (dice < 72) {
      pauseAny();
    } else if (dice < 84) {
      isolate();
    } else if (dice < 89) {
      oneWay();
    } else if (dice < 95) {
      fillDisks();
    } else {
      rollingRestart();
    }
  }

  /** Causes a fault within the next few steps of the control plane. */
  void happenSoon() {
    if (isOver) {
      return;
    }
    mesh.steps.after(
        clock.between(0, clock.chance(0.5) ? 5 : 30),
        clock.chance(0.6) ? this::move : this::happen);
  }

  /** The control plane often moves just when it has learned of the loss. */
  private void killAHost() {
    anyOf(Node.Role::isHost).forEach(this::kill);
    if (clock.chance(0.4)) {
      happenSoon();
    }
  }

  private void move() {
    if (mesh.cluster.hasSoleVoter() && clock.chance(0.15)) {
      longOutage();
    } else if (clock.chance(0.2)) {
      rollingRestart();
    } else if (clock.chance(0.6)) {
      mesh.singleton.current().ifPresent(plane -> leave(plane.node));
    } else {
      mesh.singleton.current().ifPresent(plane -> kill(plane.node));
    }
  }

  /** Lets all writes wait, while a client keeps asking. */
  private void fillDisks() {
    long millis = clock.between(3_000, 90_000);
    clock.say("FAULT: the disks are full for %s ms", millis);
    mesh.store.isFullFor(millis);
    disturbed();
    clock.in(millis, this::disturbed);
    new QueryChecker(mesh).ask();
  }

  /** Takes the sole control-plane node away for longer than any timeout of the control plane. */
  private void longOutage() {
    Node node = anyOf(Node.Role::isControlPlane).get(0);
    if (node.isAlive() && restarting.add(node)) {
      mesh.seen.add("long outage");
      kill(node);
      long millis = clock.between(Times.EVICTION, LONG_OUTAGE_MOST);
      outageEnd = clock.now() + millis;
      clock.in(millis, () -> mesh.startNode(node.place, node.role));
    }
  }

  /** Returns when the last long outage ends. */
  long outageEnd() {
    return outageEnd;
  }

  /** Stops causing faults and repairs the existing ones. */
  void end() {
    clock.say("all is healed");
    isOver = true;
    mesh.steps.cancel();
    mesh.store.isFullFor(0);
    heal();
    mesh.nodes().stream().filter(Node::isPaused).toList().forEach(Node::wake);
    mesh.runningProcs().stream().map(p -> p.node).filter(Node::isPaused).forEach(Node::wake);
  }

  private void restartWhatHasEnded() {
    if (mesh.isShuttingDown()) {
      return;
    }
    for (Node node : mesh.nodes()) {
      if (!node.isAlive() && restarting.add(node)) {
        clock.in(
            clock.chance(mesh.faultLevel == FaultLevel.ALL ? 0.3 : 0.9)
                ? clock.between(100, 2_000)
                : clock.between(2_000, RESTART_MOST),
            () -> {
              if (!mesh.isShuttingDown()) {
                mesh.startNode(node.place, node.role);
              }
            });
      }
    }
  }

  /** Keeps a node from starting again after its end. Returns false if it is retired already. */
  boolean retire(Node node) {
    node.atEnd(() -> clock.in(0, () -> mesh.nodes().remove(node)));
    return restarting.add(node);
  }

  private void killAProc() {
    List<SimulatedProc> procs = mesh.runningProcs();
    if (!procs.isEmpty()) {
      SimulatedProc proc = clock.any(procs);
      clock.say("FAULT: %s is killed", proc);
      if (clock.chance(0.3)) {
        proc.exit(0);
      } else {
        proc.kill();
      }
    }
  }

  void kill(Node node) {
    if (node.isAlive()) {
      clock.say("FAULT: %s is killed", node);
      node.end();
    }
  }

  private void pauseAny() {
    List<Node> nodes = new ArrayList<>(mesh.nodes());
    mesh.runningProcs().stream().map(proc -> proc.node).distinct().forEach(nodes::add);
    pause(clock.any(nodes));
  }

  void pause(Node node) {
    if (!node.isRunning()) {
      return;
    }
    long millis = clock.chance(0.5) ? clock.between(2_000, 10_000) : clock.between(2_000, 60_000);
    clock.say("FAULT: %s is paused for %s ms", node, millis);
    node.pause();
    mesh.disturbed();
    clock.in(
        millis,
        () -> {
          if (node.isPaused()) {
            clock.say("%s wakes", node);
            node.wake();
          }
        });
  }

  /** Disconnects some machines from the others. */
  private void isolate() {
    List<String> places = places();
    Set<String> some = new HashSet<>();
    long count = clock.between(1, Math.max(1, places.size() / 2));
    for (int i = 0; i < count; i++) {
      some.add(clock.any(places));
    }
    isolate(some);
  }

  /** Disconnects or kills hosts that run procs of the world. */
  void hitHostsOf(WorldId world) {
    List<Node> hosts =
        mesh.runningProcs().stream()
            .filter(proc -> proc.id().world().equals(world))
            .map(proc -> proc.host.node)
            .distinct()
            .toList();
    if (isOver || hosts.isEmpty() || mesh.faultLevel != FaultLevel.ALL) {
      return;
    }
    if (clock.chance(0.3)) {
      kill(clock.any(hosts));
    } else {
      isolate(
          new TreeSet<>(
              hosts.stream().limit(clock.between(1, 3)).map(host -> host.place).toList()));
    }
  }

  private void isolate(Set<String> some) {
    clock.say("FAULT: %s are cut off", some);
    for (String place : places()) {
      if (!some.contains(place)) {
        some.forEach(other -> cut(place, other));
        some.forEach(other -> cut(other, place));
      }
    }
    healLater();
  }

  private void oneWay() {
    String from = clock.any(places());
    String to = clock.any(places());
    if (!from.equals(to)) {
      clock.say("FAULT: nothing gets from %s to %s", from, to);
      cut(from, to);
      healLater();
    }
  }

  private void cut(String from, String to) {
    mesh.network.cut(from, to);
  }

  private void healLater() {
    disturbed();
    clock.in(clock.between(1_000, 40_000), this::heal);
  }

  private void heal() {
    if (!mesh.network.isWhole()) {
      clock.say("the network is whole again");
      disturbed();
      mesh.network.heal();
    }
  }

  /** Marks all nodes as disturbed, because each of them may be on one side of a cut. */
  private void disturbed() {
    mesh.disturbed();
    mesh.nodes().forEach(Node::disturbed);
    mesh.runningProcs().forEach(proc -> proc.node.disturbed());
  }

  private List<String> places() {
    return mesh.nodes().stream().map(node -> node.place).toList();
  }

  private List<Node> anyOf(Predicate<Node.Role> hasRole) {
    List<Node> all = mesh.nodes().stream().filter(node -> hasRole.test(node.role)).toList();
    return all.isEmpty() ? all : List.of(clock.any(all));
  }

  /** Makes each control-plane node leave and return, one after another. */
  private void rollingRestart() {
    clock.say("FAULT: rolling restart");
    long at = 0;
    for (Node node : mesh.nodes()) {
      if (node.role.isControlPlane()) {
        clock.in(at, () -> leave(node));
        at += clock.between(3_000, 15_000);
      }
    }
  }

  private void leave(Node node) {
    if (node.isRunning() && mesh.cluster.isOnKeptSide(node) && !isOver) {
      clock.say("%s leaves", node);
      if (node.role.isHost()) {
        mesh.hosts.get(node.id.uid()).services.leave();
      } else {
        mesh.leavesForGood(node);
      }
    }
  }
}
