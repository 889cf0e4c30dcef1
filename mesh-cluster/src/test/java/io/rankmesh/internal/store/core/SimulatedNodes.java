package io.rankmesh.internal.store.core;

import io.rankmesh.internal.protocol.StoreMessage;
import io.rankmesh.internal.protocol.StoredData;
import io.rankmesh.internal.protocol.StoredData.Bucket;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.Epoch.RecordVersion;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Real acceptors, whose network, disks and membership move only when a test says so. */
final class SimulatedNodes {
  private static final int TERM = -1;
  private static final int ID = -2;

  final List<Node> all;
  final List<Packet> network = new ArrayList<>();

  int configured;
  private long lastNumber;

  /** A message for whichever incarnation runs at an address. */
  record Packet(String to, StoreMessage message) {}

  /** An address and its disk. */
  final class Node implements Acceptor.Context {
    final String address;

    /** The files, by the index of their bucket. */
    final Map<Integer, StoredData> disk = new TreeMap<>();

    final Set<ClusterNode> members = new LinkedHashSet<>();

    private final Map<Integer, StoredData> unwritten = new TreeMap<>();
    private final List<Packet> replies = new ArrayList<>();
    ClusterNode id;
    Acceptor acceptor;
    String refusal = "";
    final List<String> log = new ArrayList<>();
    boolean isRunning;
    boolean isCaughtUp;
    boolean isRefused;
    boolean hasMeshStopped;
    boolean isUnopposed;

    private Node(String address) {
      this.address = address;
    }

    /** As in Akka Cluster, all nodes remove the previous incarnation first. */
    void start() {
      all.forEach(node -> node.members.remove(id));
      id = new ClusterNode(address, ++lastNumber);
      members.clear();
      members.add(id);
      if (configured == Voters.NONE) {
        disk.clear();
      }
      acceptor = new Acceptor(id, List.copyOf(disk.values()), configured, this);
      isRunning = true;
      isCaughtUp = false;
      isRefused = false;
      hasMeshStopped = false;
      isUnopposed = false;
    }

    void crash() {
      crash(() -> false);
    }

    /** Any of the files that were being written may be on the disk: see StoreDirectoryTest. */
    void crash(BooleanSupplier isWritten) {
      unwritten.values().removeIf(file -> !isWritten.getAsBoolean());
      replies.clear();
      flush();
      isRunning = false;
    }

    void flush() {
      disk.putAll(unwritten);
      unwritten.clear();
      network.addAll(replies);
      replies.clear();
    }

    Leader lead() {
      return lead(Instant.EPOCH);
    }

    Leader lead(Instant now) {
      String mesh = "mesh-" + ++lastNumber;
      return acceptor.lead(mesh, now);
    }

    Stream<Bucket> buckets() {
      return disk.values().stream().filter(Bucket.class::isInstance).map(Bucket.class::cast);
    }

    List<String> worldsOnDisk() {
      return names(buckets().flatMap(bucket -> bucket.worlds().stream()).toList());
    }

    @Override
    public List<ClusterNode> controlPlaneNodes() {
      return List.copyOf(members);
    }

    @Override
    public void send(ClusterNode to, StoreMessage request) {
      network.add(new Packet(to.address(), request));
    }

    @Override
    public void store(StoredData data) {
      unwritten.put(fileOf(data), data);
    }

    @Override
    public void reply(ClusterNode to, StoreMessage.Status status) {
      replies.add(new Packet(to.address(), status));
    }

    @Override
    public void log(String text) {
      log.add(text);
    }

    @Override
    public void onUnopposed(Optional<String> mesh) {
      isUnopposed = true;
    }

    @Override
    public void onCaughtUp() {
      isCaughtUp = true;
    }

    @Override
    public void onMeshStopped() {
      hasMeshStopped = true;
    }

    @Override
    public void onRefused(String reason) {
      refusal = reason;
      isRefused = true;
    }
  }

  /** Creates the nodes {@code node-0}, {@code node-1} and so on, and starts them. */
  SimulatedNodes(int count) {
    this(count, count);
  }

  /**
   * Starts {@code count} nodes of a mesh with {@code size} voters. Without voters, a restart
   * empties a node.
   */
  SimulatedNodes(int count, int size) {
    all = IntStream.range(0, count).mapToObj(i -> new Node("node-" + i)).toList();
    configured = size;
    all.forEach(Node::start);
  }

  private static int fileOf(StoredData data) {
    if (data instanceof Bucket bucket) {
      return bucket.index();
    }
    return data instanceof StoredData.Term ? TERM : ID;
  }

  /** Returns the files that a restore at this time writes for the first node of a new mesh. */
  Map<Integer, StoredData> restored(String mesh, Instant now, List<WorldRecord> worlds) {
    StoredData.StoreId store = new StoredData.StoreId(++lastNumber);
    return Acceptor.firstStore(mesh, new Epoch(now.toEpochMilli() + 2), store, configured, worlds)
        .stream()
        .collect(Collectors.toMap(SimulatedNodes::fileOf, data -> data));
  }

  Map<Integer, StoredData> otherMesh(String id, Instant created) {
    return restored(id, created, List.of(world("of-" + id)));
  }

  static WorldRecord world(String name) {
    return world(name, 0);
  }

  static WorldRecord world(String name, long revision) {
    RecordVersion version = new RecordVersion(new Epoch(1), revision);
    return new WorldRecord.Ended(
        version, new WorldId(name), WorldUid.NONE, 0, Instant.EPOCH, List.of(), Optional.empty());
  }

  static List<String> names(List<WorldRecord> records) {
    return records.stream().map(record -> record.world().name()).toList();
  }

  List<Node> running() {
    return all.stream().filter(node -> node.isRunning).toList();
  }

  void deliver(Packet packet) {
    running().stream()
        .filter(node -> node.address.equals(packet.to()))
        .forEach(node -> node.acceptor.onMessage(packet.message()));
  }

  /** Lets the running nodes find each other, and work without faults. */
  void settle() {
    settle(running());
  }

  /** Lets these nodes work without faults, while they are cut off from all others. */
  void settle(List<Node> side) {
    settle(side, side);
  }

  void settle(List<Node> side, List<Node> members) {
    for (Node node : side) {
      node.members.clear();
      members.forEach(member -> node.members.add(member.id));
    }
    for (int tick = 0; tick < 20; tick++) {
      side.forEach(node -> node.acceptor.onTick());
      deliverAll(side);
    }
  }

  /** Delivers the messages for these nodes, and drops all others. No time passes. */
  void deliverAll(List<Node> side) {
    side.forEach(Node::flush);
    for (int hop = 0; !network.isEmpty(); hop++) {
      if (hop == 100 || network.size() > 10_000) {
        throw new AssertionError("the nodes send messages without end: " + network);
      }
      List<Packet> packets = List.copyOf(network);
      network.clear();
      packets.stream()
          .filter(packet -> side.stream().anyMatch(node -> node.address.equals(packet.to())))
          .forEach(this::deliver);
      side.forEach(Node::flush);
    }
  }
}
