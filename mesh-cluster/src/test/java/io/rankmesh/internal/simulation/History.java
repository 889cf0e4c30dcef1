package io.rankmesh.internal.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.protocol.StoredData.Bucket;
import io.rankmesh.internal.protocol.StoredData.StoreId;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.simulation.Machine.Disk;
import io.rankmesh.internal.store.core.Acceptor;
import io.rankmesh.internal.store.core.Restoration;
import io.rankmesh.protocol.Epoch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** A random sequence of faults and of an operator's actions, which may overlap. */
final class History {
  /**
   * The time after the last fault within which a mesh has recovered, while its control plane keeps
   * running and no silent hosts can extend a lease (docs/reference/guarantees.md).
   */
  static final Duration SHORT_RECOVERY = Node.SILENCE.multipliedBy(3);

  /** The time after any faults within which a mesh has recovered, if it has most of its stores. */
  static final Duration RECOVERY = Node.OUTAGE.multipliedBy(2).plus(Node.SILENCE.multipliedBy(8));

  private static final int BURSTS = 3;
  private static final int MOST_FAULTS = 6;
  private static final int MOST_HOSTS = 4;
  private static final List<Integer> SIZES = List.of(1, 1, 1, 3, 3, 3, 3, 5);

  /** Shorter and longer than a lease, and than the tolerated outage. */
  private static final List<Integer> SECONDS = List.of(2, 6, 14, 25, 100);

  final SimulatedMesh mesh;
  private final List<Machine> hosts = new ArrayList<>();
  private final List<Machine> vanished = new ArrayList<>();
  private final List<Disk> oldStores = new ArrayList<>();
  private List<Machine> nodes = new ArrayList<>();
  private List<Bucket> backup = List.of();

  History(long seed, boolean isEmbedded) {
    mesh = new SimulatedMesh(seed, isEmbedded);
  }

  void run() {
    addNodes(mesh.any(SIZES));
    for (int count = 1 + mesh.random.nextInt(MOST_HOSTS); count > 0; count--) {
      addHost();
    }
    await("all ranks run", mesh.second, RECOVERY, this::runsAllRanks);
    backup = mesh.any(intact()).disk.buckets();
    if (mesh.isEmbedded) {
      deploy();
      split();
    }
    for (int burst = 0; burst < BURSTS; burst++) {
      autoscale();
      scaleDown();
    }
    for (Runnable fault :
        mesh.shuffled(faults()).subList(0, 1 + mesh.random.nextInt(MOST_FAULTS))) {
      fault.run();
      mesh.run(mesh.any(SECONDS));
      if (mesh.oneIn(2)) {
        heal();
      }
    }
    recover();
  }

  /**
   * Half of the hosts are removed behind a partition. Then all but one of the others stop, and
   * restart on the removed side together with the control plane.
   */
  void runOnTheRemovedSide() {
    addNodes(3);
    addHost();
    awaitRest();
    for (int count = 0; count < 3; count++) {
      addHost();
    }
    awaitRest();
    Stream.of(nodes.get(2), hosts.get(2), hosts.get(3)).forEach(it -> it.isCutOff = true);
    mesh.run(25);
    hosts.get(1).process.orElseThrow().shutDown();
    hosts.get(1).isRetired = true;
    mesh.run(15);
    hosts.get(1).isRetired = false;
    for (Machine machine : List.of(nodes.get(0), nodes.get(1), hosts.get(1))) {
      stop(machine, "restart on the removed side", 2);
      machine.isCutOff = true;
    }
    mesh.run(Node.OUTAGE.toSeconds());
    recover();
  }

  private List<Runnable> faults() {
    List<Runnable> ofAnyMesh =
        List.of(
            () -> crash(mesh.any(nodes)),
            () -> anyHost().ifPresent(this::crash),
            () -> anyHost().ifPresent(this::vanish),
            () -> anyHost().ifPresent(this::retire),
            this::addShortLivedHost,
            this::reboot,
            this::reboot,
            this::partition,
            this::partition,
            this::cutPower,
            this::takeOverEverywhere);
    List<Runnable> ofCommands =
        List.of(this::replaceStore, this::returnReplacedStore, this::misconfigure, this::restore);
    List<Runnable> ofApplications = List.of(this::resize, this::resize);
    return Stream.concat(
            ofAnyMesh.stream(), (mesh.isEmbedded ? ofApplications : ofCommands).stream())
        .toList();
  }

  /** Changes the members of an application in order, which must keep its mesh. */
  private void deploy() {
    String before = mesh.current;
    for (int step = 0; step < 3; step++) {
      awaitRest();
      resize();
    }
    awaitRest();
    assertThat(mesh.current).as("the mesh after a deployment").isEqualTo(before);
  }

  /** Stops some control plane nodes of an application, and adds others at the same time. */
  private void resize() {
    for (Machine node : mesh.shuffled(nodes).subList(0, mesh.random.nextInt(nodes.size()))) {
      nodes.remove(node);
      retire(node);
    }
    addNodes(mesh.random.nextInt(3));
    mesh.log("resized", nodes.size());
  }

  /** The side that the resolver keeps must keep its ranks, however small it is. */
  private void split() {
    Map<Node, Set<String>> ranks = new HashMap<>();
    mesh.running().forEach(node -> ranks.put(node, Set.copyOf(node.ranks)));
    mesh.machines.forEach(it -> it.isCutOff = mesh.oneIn(2));
    Set<Node> interrupted = new HashSet<>();
    for (long second = 0; second < SHORT_RECOVERY.toSeconds(); second++) {
      mesh.run(1);
      ranks.keySet().stream()
          .filter(it -> !it.ranks.containsAll(ranks.get(it)))
          .forEach(interrupted::add);
    }
    if (ranks.keySet().stream().anyMatch(it -> it.isRunning && it.isControlPlane)) {
      assertThat(interrupted).as("hosts that have lost ranks").noneMatch(it -> it.isRunning);
    }
    heal();
  }

  /**
   * Adds, stops and loses hosts of a healthy mesh within seconds. Only hosts that can extend a
   * lease may then hold up the ranks, and nothing may hold up a new host. In an application, Akka's
   * resolver may down all nodes after several events, or if half of them or the oldest are lost.
   */
  private void autoscale() {
    awaitRest();
    List<Node> before = mesh.running();
    List<Runnable> actions =
        List.of(
            () -> anyHost().ifPresent(this::vanish),
            () -> anyHost().ifPresent(this::retire),
            this::addShortLivedHost,
            this::addHost);
    Set<Node> busy = new HashSet<>();
    int events = 1 + mesh.random.nextInt(3);
    for (int count = 0; count < events; count++) {
      mesh.any(actions).run();
      watch(mesh.random.nextInt(6), busy);
    }
    while (mesh.machines.stream().anyMatch(it -> it.vanishesAtSecond != Long.MAX_VALUE)) {
      watch(1, busy);
    }
    long lost = vanished.size();
    boolean hadRanks = busy.stream().anyMatch(it -> vanished.contains(it.machine));
    long remaining = before.stream().filter(it -> it.isRunning && it.takesRanks()).count();
    vanished.clear();
    boolean mayWait =
        mesh.isEmbedded
            ? lost > 0 && (events > 1 || mesh.keepsOldest || lost >= remaining)
            : hadRanks && lost > remaining;
    mesh.log(mayWait ? "most hosts lost" : "few hosts lost", lost + " against " + remaining);
    Duration soon =
        SHORT_RECOVERY
            .plus(mesh.removalMargin())
            .plus(before.get(0).leases.duration().minus(Node.SILENCE));
    awaitRecovery(mayWait && mesh.isEmbedded ? RECOVERY : soon, mayWait ? RECOVERY : soon);
  }

  /** Lets time pass, and collects the nodes that have ranks. */
  private void watch(int seconds, Set<Node> busy) {
    for (int left = seconds; left >= 0; left--) {
      mesh.running().stream().filter(it -> !it.ranks.isEmpty()).forEach(busy::add);
      mesh.run(Math.min(left, 1));
    }
  }

  /** Stops hosts one by one, because a few faults decide more in a small mesh. */
  private void scaleDown() {
    int wanted = 1 + mesh.random.nextInt(MOST_HOSTS);
    for (awaitRest(); hosts.size() > wanted; awaitRest()) {
      retire(mesh.any(hosts));
    }
  }

  private void awaitRest() {
    await("all nodes are up", mesh.second, RECOVERY, this::isSettled);
  }

  private boolean isSettled() {
    List<Node> all = mesh.running();
    return runsAllRanks()
        && (!mesh.isEmbedded || nodes.stream().noneMatch(it -> it.disk.buckets().isEmpty()))
        && all.size() == mesh.machines.size()
        && all.stream()
            .allMatch(it ->
                it.members.size() == all.size()
                    && all.stream().allMatch(other -> it.status(other) == Member.Status.UP));
  }

  private Optional<Machine> anyHost() {
    return mesh.shuffled(hosts).stream().findFirst();
  }

  private void vanish(Machine host) {
    vanish(host, 0);
  }

  private void vanish(Machine host, int seconds) {
    hosts.remove(host);
    vanished.add(host);
    host.vanishesAtSecond = mesh.second + seconds;
  }

  /** Stops a host in order, and for good. */
  private void retire(Machine host) {
    hosts.remove(host);
    host.process.ifPresent(Node::shutDown);
    host.vanishesAtSecond = mesh.second + (host.process.isPresent() ? Node.LEAVE_SECONDS + 1 : 0);
    host.isRetired = true;
  }

  /** The host vanishes before it joins, while it is joining or weakly up, or when it is up. */
  private void addShortLivedHost() {
    vanish(addHost(), 1 + mesh.random.nextInt(8));
  }

  /** Stops control plane nodes in order. While they are away, hosts may vanish or try to join. */
  private void reboot() {
    for (Machine node : mesh.oneIn(2) ? nodes : List.of(mesh.any(nodes))) {
      node.process.ifPresent(Node::shutDown);
      while (node.process.isPresent()) {
        mesh.run(1);
      }
      node.startsAtSecond = mesh.second + mesh.any(SECONDS) + 20;
    }
    mesh.run(6);
    anyHost().filter(any -> !mesh.oneIn(3)).ifPresent(this::vanish);
    if (mesh.oneIn(2)) {
      addHost();
    }
  }

  /** Ends the faults. Nodes stay off for good as long as a majority of intact stores remains. */
  private void recover() {
    mesh.run(10); // the last short-lived host vanishes
    heal();
    // Paxos makes progress only with a single leader.
    mesh.running().stream()
        .filter(it -> it.controlPlane.isPresent() && !it.isOldest())
        .forEach(it -> it.exit("rival stopped"));
    mesh.machines.forEach(it -> it.startsAtSecond = 0);
    for (Machine node : mesh.shuffled(nodes)) {
      if (mayLose(node) && mesh.oneIn(2)) {
        stop(node, "lost for good", Integer.MAX_VALUE);
        node.disk.isIntact = false;
      } else if (!mesh.isEmbedded && !node.disk.isOf(mesh.current)) {
        swapStore(node, "empty store", new Disk());
      }
    }
    if (intact().size() <= nodes.size() / 2) {
      // A restored mesh that has never served waits, and says so, while an old node is a member.
      mesh.machines.stream()
          .filter(it -> it.seeds != nodes)
          .forEach(it -> stop(it, "retired", Integer.MAX_VALUE));
    }
    awaitRecovery(RECOVERY, RECOVERY);
  }

  /** Starts a host. Checks that the mesh serves and admits it, and that all ranks run, in time. */
  private void awaitRecovery(Duration toServe, Duration toRunRanks) {
    long start = mesh.second;
    String former = mesh.current;
    int before = acknowledged(); // one write may have begun before now
    Machine host = addHost();
    await(
        "a write is acknowledged",
        start,
        toServe,
        () -> acknowledged() > (mesh.current.equals(former) ? before + 1 : 0));
    await(
        "a new host is admitted",
        start,
        toServe,
        () -> host.process.filter(this::isUsable).isPresent());
    await("all ranks run again", start, toRunRanks, this::runsAllRanks);
    mesh.log("recovered", mesh.second - start);
  }

  private boolean isUsable(Node host) {
    return host.servedMesh.equals(Optional.of(mesh.current))
        && host.downing.holdsLease(mesh.nowNs());
  }

  private void await(String what, long start, Duration limit, BooleanSupplier condition) {
    while (mesh.second < start + limit.toSeconds() && !condition.getAsBoolean()) {
      mesh.run(1);
    }
    assertThat(condition.getAsBoolean()).as("%s within %d s", what, limit.toSeconds()).isTrue();
  }

  private int acknowledged() {
    return mesh.acknowledged.getOrDefault(mesh.current, Set.of()).size();
  }

  private boolean runsAllRanks() {
    return mesh.running().stream()
            .filter(it -> it.servedMesh.filter(mesh.current::equals).isPresent())
            .mapToInt(it -> it.ranks.size())
            .sum()
        == ControlPlane.RANKS.size();
  }

  private void crash(Machine machine) {
    stop(machine, machine.isControlPlane ? "node crash" : "host crash", mesh.any(SECONDS));
    moveSometimes(machine);
  }

  private void partition() {
    mesh.machines.forEach(it -> it.isCutOff = mesh.oneIn(3));
    mesh.log(
        "partition",
        mesh.machines.stream().filter(it -> it.isCutOff).map(it -> it.address).toList());
    if (mesh.oneIn(3)) {
      takeOverEverywhere();
    }
  }

  private void heal() {
    mesh.log("healed", "all links");
    mesh.machines.forEach(it -> it.isCutOff = false);
  }

  /** The hosts may be on another circuit. */
  private void cutPower() {
    for (Machine machine : mesh.oneIn(2) ? nodes : mesh.machines) {
      stop(machine, "power cut", mesh.oneIn(4) ? 60 : 3);
      moveSometimes(machine);
    }
  }

  /** The store must be safe even if Akka runs the singleton on several nodes. */
  private void takeOverEverywhere() {
    mesh.log("rival takeovers", "all nodes that are up");
    mesh.running().stream()
        .filter(it -> it.isControlPlane && it.status(it) == Member.Status.UP)
        .forEach(Node::takeOver);
  }

  /** A node gets an empty store, or one of a mesh from before a restore. */
  private void replaceStore() {
    Machine node = mesh.any(nodes);
    if (mayLose(node) && oldStores.isEmpty()) {
      swapStore(node, "empty store", new Disk());
    } else if (mayLose(node)) {
      swapStore(node, "store of an old mesh", oldStores.remove(0));
      oldStores.clear(); // a majority of them would be the old mesh again
    }
  }

  /** A replaced store returns after a power cut, beside a store that has missed some changes. */
  private void returnReplacedStore() {
    List<Machine> order = mesh.shuffled(nodes);
    Machine node = order.get(0);
    if (mayLose(node)) {
      Disk replaced = node.disk;
      swapStore(node, "empty store", new Disk());
      mesh.run(20);
      stop(order.get(1), "node crash", 60);
      mesh.run(6);
      nodes.forEach(it -> stop(it, "power cut", order.indexOf(it) <= nodes.size() / 2 ? 3 : 60));
      hosts.stream().filter(it -> !mesh.oneIn(4)).forEach(it -> stop(it, "power cut", 3));
      swapStore(node, "replaced store returns", replaced);
      mesh.run(25);
    }
  }

  /** The operator tries to grow the mesh by a restart with more nodes, and later undoes that. */
  private void misconfigure() {
    int size = nodes.size();
    nodes.forEach(it -> stop(it, "wrong --nodes", 2));
    nodes.forEach(this::moveSometimes);
    addNodes(2);
    addHost();
    mesh.run(40);
    nodes.forEach(it -> stop(it, "right --nodes", 2));
    mesh.machines.removeAll(nodes.subList(size, nodes.size()));
    nodes.subList(size, nodes.size()).clear();
    addNodes(0);
  }

  /**
   * One old node of three or more may keep running. So do the old hosts, unless the source does not
   * know where the ranks run: the operator must stop those (docs/how-to/operate.md).
   */
  private void restore() {
    List<Bucket> source = mesh.oneIn(2) ? backup : mesh.any(intact()).disk.buckets();
    List<Machine> stopped = mesh.shuffled(nodes);
    if (stopped.size() >= 3 && mesh.oneIn(2)) {
      mesh.log("old node survives", stopped.remove(0).address);
    } else if (stopped.size() >= 3) {
      oldStores.add(stopped.get(0).disk);
    }
    stopped.forEach(it -> stop(it, "retired", 0));
    mesh.machines.removeAll(stopped);
    nodes = new ArrayList<>();
    addNodes(mesh.any(SIZES));
    for (int index = mesh.oneIn(2) ? 0 : nodes.size();
        index < Math.min(nodes.size(), stopped.size());
        index++) {
      nodes.get(index).address = stopped.get(index).address;
    }
    hosts.forEach(it -> it.seeds = nodes);
    addHost();

    mesh.current = "restored-" + mesh.nextNumber();
    mesh.log(
        "restore",
        mesh.current
            + (source == backup ? " from a backup" : " from a store")
            + " at "
            + nodes.stream().map(it -> it.address).toList());
    List<WorldRecord> records = source.stream().flatMap(it -> it.worlds().stream()).toList();
    mesh.machines.stream()
        .filter(it -> runsUnrecordedRank(it, records))
        .forEach(it -> stop(it, "old host stopped", 2));
    records.forEach(record -> mesh.onAcknowledged(mesh.current, record.world().name()));
    long newest = source.stream().mapToLong(it -> it.version().epoch().value()).max().orElseThrow();
    Epoch epoch = new Epoch(Math.max(newest + 1, mesh.second * 1000));
    StoreId store = new StoreId(mesh.nextNumber());
    Disk first = mesh.any(nodes).disk;
    Acceptor.firstStore(mesh.current, epoch, store, nodes.size(), records).forEach(first::write);
    first.isIntact = true;
  }

  private static boolean runsUnrecordedRank(Machine host, List<WorldRecord> records) {
    return host.process.stream()
        .anyMatch(node ->
            records.stream()
                .filter(record -> node.ranks.contains(record.world().name()))
                .anyMatch(record -> !Restoration.hosts(record).contains(node.id)));
  }

  private List<Machine> intact() {
    return nodes.stream().filter(it -> it.disk.isIntact).toList();
  }

  private boolean mayLose(Machine node) {
    return intact().stream().filter(other -> other != node).count() > nodes.size() / 2;
  }

  private void swapStore(Machine node, String how, Disk disk) {
    stop(node, how, 2);
    node.disk = disk;
    disk.isIntact = false;
  }

  private void stop(Machine machine, String why, long seconds) {
    machine.process.ifPresentOrElse(it -> it.exit(why), () -> mesh.log(why, machine.address));
    machine.startsAtSecond = mesh.second + seconds + mesh.random.nextInt(3);
    machine.isOff = mesh.oneIn(2);
  }

  private void moveSometimes(Machine machine) {
    if (mesh.oneIn(3)) {
      String old = machine.address;
      machine.address = address(machine.isControlPlane ? "node" : "host");
      mesh.log("new address", old + " is now " + machine.address);
    }
  }

  /** Adds empty nodes, and configures all nodes for their new number. */
  private void addNodes(int count) {
    for (int added = 0; added < count; added++) {
      nodes.add(new Machine(true, mesh.isEmbedded, address("node"), nodes, 0));
      mesh.machines.add(nodes.getLast());
    }
    nodes.forEach(it -> it.size = nodes.size());
  }

  private Machine addHost() {
    Machine host = new Machine(false, true, address("host"), nodes, 1);
    hosts.add(host);
    mesh.machines.add(host);
    return host;
  }

  /** The first letter varies, because the order of addresses decides who leads and who creates. */
  private String address(String role) {
    return "mesh@" + (char) ('a' + mesh.random.nextInt(26)) + "-" + role + mesh.nextNumber();
  }
}
