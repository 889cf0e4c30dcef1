package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.topology.ProcAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/** All parts of one simulation. */
final class Mesh {
  /** The machine of the users, which has no faults. */
  static final String CLIENT = "client";

  /** Stands for a mesh in an application's cluster, with any number of control-plane nodes. */
  static final int EMBEDDED = 0;

  final boolean isEmbedded;

  final Instant start = Instant.parse("2026-11-21T12:00:00Z");
  final VirtualClock clock;
  final Network network;
  final Cluster cluster;
  final Store store;
  final Singleton singleton;
  final Steps steps = new Steps();
  final Application application = new Application(this);
  final FaultLevel faultLevel;
  final int hostCount;
  final Checker checker;
  final Node client;
  final Map<Long, SimulatedHost> hosts = new TreeMap<>();
  final Map<ProcAddress, SimulatedProc> procs = new HashMap<>();
  private final Map<String, Long> skews = new HashMap<>();
  private final List<Node> nodes = new ArrayList<>();
  private long nextUid = 1;

  private final List<SimulatedHost> liveHosts = new ArrayList<>();
  private long disturbedAt = Long.MIN_VALUE / 2;

  /** The kinds of events that have occurred. */
  final Set<String> seen = new TreeSet<>();

  private boolean isShuttingDown;

  /**
   * @param controlPlaneNodes the number of these in a standalone mesh, or {@link #EMBEDDED}
   */
  Mesh(long seed, int controlPlaneNodes) {
    this.clock = new VirtualClock(seed);
    this.network = new Network(clock);
    this.checker = new Checker(this);
    this.isEmbedded = controlPlaneNodes == EMBEDDED;
    if (isEmbedded) {
      this.cluster = new EmbeddedCluster(this);
      this.store = new EmbeddedStore(this);
    } else {
      StandaloneCluster standalone = new StandaloneCluster(clock, network, controlPlaneNodes);
      this.cluster = standalone;
      this.store = new MajorityStore(this, standalone);
    }
    this.singleton = new Singleton(clock, cluster, store, this::newPlane);
    this.faultLevel = FaultLevel.any(clock);
    this.hostCount = (int) clock.between(3, 6);
    this.client = newNode(CLIENT, Node.Role.PROC, CLIENT);
    clock.every(Times.TICK, this::tick);
  }

  private void tick() {
    cluster.tick();
    liveHosts.removeIf(host -> host.node.wasRemoved() && !host.node.isAlive());
    liveHosts.forEach(SimulatedHost::tick);
    singleton.tick();
    if (isDisturbed() && (!network.isWhole() || store.isFull() || hasPausedOrLostNode())) {
      disturbed();
    }
    checker.tick();
  }

  private boolean hasPausedOrLostNode() {
    for (Member member : cluster.members()) {
      if (member.node.isPaused() || !member.node.isAlive() && !member.isVoter()) {
        return true;
      }
    }
    return false;
  }

  /** Notes a fault after which a control plane may consider any proc lost. A takeover is none. */
  void disturbed() {
    disturbedAt = clock.now();
  }

  long disturbedAt() {
    return disturbedAt;
  }

  /** Returns whether there has ever been such a fault. */
  boolean isDisturbed() {
    return disturbedAt >= 0;
  }

  /** Returns whether the worlds of this history are services. It then has no other worlds. */
  boolean hasServices() {
    return !application.services.isEmpty();
  }

  /** Sends the request of a user to the newest control plane. */
  void request(Consumer<Plane> request) {
    singleton
        .current()
        .ifPresent(plane ->
            network.send(
                client, plane.node, () -> plane.receiveRequest(() -> request.accept(plane))));
  }

  /** Sends a reply or an event to a user. */
  void reply(Plane plane, Runnable reply) {
    network.send(plane.node, client, reply);
  }

  static String address(String place) {
    return "akka://m@" + place + ":1";
  }

  Node newNode(String address, Node.Role role, String place) {
    return new Node(clock, new ClusterNode(address, nextUid++), role, place);
  }

  /** Starts or restarts a control-plane node or a host. */
  void startNode(String name, Node.Role role) {
    Node node = newNode(address(name), role, name);
    node.isExitVisible = clock.chance(0.3);
    nodes.removeIf(old -> old.place.equals(name));
    nodes.add(node);
    if (role.isHost()) {
      SimulatedHost host = new SimulatedHost(this, node);
      hosts.put(node.id.uid(), host);
      liveHosts.add(host);
    }
    if (role.isControlPlane()) {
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

  /** The node leaves the cluster in order, hands over any control plane, and exits. */
  void leavesForGood(Node node) {
    cluster.leave(
        node,
        () -> {
          singleton.leaves(node);
          node.isExitVisible = true;
          cluster.remove(node);
          node.end();
        });
  }

  /** The control plane has ended. Its node leaves, and the next one starts and ends likewise. */
  void systemEnds(Plane plane) {
    clock.say("%s: everything is stopped", plane);
    isShuttingDown = true;
    checker.worlds.systemHasEnded();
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
