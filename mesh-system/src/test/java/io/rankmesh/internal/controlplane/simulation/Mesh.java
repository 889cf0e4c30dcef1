package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.protocol.host.ClusterNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** All parts of one simulation. */
final class Mesh {
  /** The machine of the users, which has no faults. */
  static final String CLIENT = "client";

  final Instant start = Instant.parse("2026-11-21T12:00:00Z");
  final VirtualClock clock;
  final Network network;
  final Cluster cluster;
  final MajorityStore store;
  final Singleton singleton;
  final ProcBehaviors behaviors;
  final Checker checker;
  final Node client;
  final Map<Long, SimulatedHost> hosts = new TreeMap<>();
  final Map<String, SimulatedProc> procs = new HashMap<>();
  private final Map<String, Long> skews = new HashMap<>();
  private final List<Node> nodes = new ArrayList<>();
  private long nextUid = 1;

  /** The only faults are crashing processes and moves of the control plane. */
  final boolean isCalm;

  /** The kinds of events that have occurred. */
  final Set<String> seen = new TreeSet<>();

  private boolean isShuttingDown;

  Mesh(long seed, int controlPlaneNodes) {
    this.clock = new VirtualClock(seed);
    this.network = new Network(clock);
    this.cluster = new Cluster(clock, network, controlPlaneNodes);
    this.checker = new Checker(this);
    this.store = new MajorityStore(this);
    this.singleton = new Singleton(clock, cluster, this::newPlane);
    this.isCalm = clock.chance(0.15);
    this.behaviors = new ProcBehaviors(clock, isCalm ? 0.15 : 0.02);
    this.client = newNode(CLIENT, Node.Role.PROC, CLIENT);
    clock.every(Times.TICK, this::tick);
  }

  private void tick() {
    cluster.tick();
    singleton.tick();
    checker.tick();
  }

  Node newNode(String address, Node.Role role, String place) {
    return new Node(clock, new ClusterNode(address, nextUid++), role, place);
  }

  /** Starts or restarts a control-plane node or a host. */
  void startNode(String name, Node.Role role) {
    Node node = newNode(name, role, name);
    nodes.removeIf(old -> old.id.address().equals(name));
    nodes.add(node);
    if (role == Node.Role.HOST) {
      hosts.put(node.id.uid(), new SimulatedHost(this, node));
    } else {
      store.starts(node);
    }
    clock.say("%s starts", node);
    cluster.join(node);
  }

  /** Returns the newest incarnation of each control-plane node and host. */
  List<Node> nodes() {
    return nodes;
  }

  List<SimulatedProc> runningProcs() {
    return checker.processes.alive();
  }

  /** Returns whether a shutdown has started, after which no node is restarted. */
  boolean isShuttingDown() {
    return isShuttingDown;
  }

  /** The process of the node has ended on request. */
  void leavesForGood(Node node) {
    cluster.remove(node);
    node.end();
  }

  /** A control plane downs a node whose process has ended before the cluster detects it. */
  void down(Node by, ClusterNode down) {
    if (cluster.isInMajority(by)) {
      cluster.members().stream()
          .map(member -> member.node)
          .filter(node -> node.id.equals(down))
          .forEach(cluster::remove);
    }
  }

  /** The control plane has ended. Its node leaves, and the next one starts and ends likewise. */
  void systemEnds(Plane plane) {
    clock.say("%s: everything is stopped", plane);
    isShuttingDown = true;
    checker.worlds.systemHasEnded();
    singleton.leaves(plane.node);
    leavesForGood(plane.node);
  }

  private Plane newPlane(Node node) {
    long skew =
        skews.computeIfAbsent(
            node.id.address(),
            a -> clock.between(-Times.CLOCK_SKEW_MOST / 2, Times.CLOCK_SKEW_MOST / 2));
    return new Plane(this, node, skew);
  }
}
