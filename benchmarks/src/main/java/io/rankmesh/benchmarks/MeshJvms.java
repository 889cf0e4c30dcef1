package io.rankmesh.benchmarks;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Member;
import akka.cluster.typed.Cluster;
import io.rankmesh.Mesh;
import io.rankmesh.MeshRoles;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.settings.Addresses;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * A mesh with a JVM for each control plane node and each host, and a client in this JVM. All nodes
 * use the loopback address.
 */
final class MeshJvms implements AutoCloseable {
  private static final long REQUEST_NS = TimeUnit.MILLISECONDS.toNanos(50);

  /** Replies to await after the old node has exited. The first may still be from that node. */
  private static final int REPLIES = 20;

  private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The log of all nodes. It is kept until the next run, so that a failure can be examined. */
  private static final Path LOG = Path.of("benchmarks", "target", "nodes.log");

  static final String CLASSES = "benchmarks/target/classes";

  /** The stores of the control plane nodes. */
  private final Path state = Files.createTempDirectory("mesh-benchmark");

  private final List<String> seeds = new ArrayList<>();
  private final List<SystemNode> systems = new ArrayList<>();
  private final List<Process> hosts = new ArrayList<>();
  private final ActorSystem<Void> client;
  private final Mesh mesh;

  /** A control plane node, which keeps its port when it is restarted. */
  private record SystemNode(int port, Process process) {}

  /** Starts the nodes, and waits until all are up. */
  MeshJvms(int systemCount, int hostCount) throws IOException {
    Files.deleteIfExists(LOG);
    List<Integer> ports = new ArrayList<>();
    for (int i = 0; i < systemCount; i++) {
      ports.add(freePort());
    }
    ports.forEach(port -> seeds.add("akka://" + Addresses.SYSTEM_NAME + "@127.0.0.1:" + port));
    for (int port : ports) {
      startSystem(port);
    }
    for (SystemNode node : systems) {
      awaitUp(node.process());
    }
    client =
        ActorSystem.create(
            Behaviors.empty(),
            Addresses.SYSTEM_NAME,
            NodeConfig.withRoles(MeshRoles.CLIENT)
                .withAddress("127.0.0.1", 0)
                .withSeeds(seeds)
                .load());
    mesh = Mesh.get(client);
    addHosts(hostCount);
  }

  Mesh mesh() {
    return mesh;
  }

  /** Starts additional hosts and waits until the control plane has registered them. */
  void addHosts(int count) throws IOException {
    int known = idleHosts();
    for (int i = 0; i < count; i++) {
      Process host = program("host", "--classpath", CLASSES);
      hosts.add(host);
      awaitUp(host);
    }
    while (idleHosts() < known + count) {
      LockSupport.parkNanos(POLL_NS);
    }
  }

  private Process startSystem(int port) throws IOException {
    Process process =
        program("system", "--port", String.valueOf(port), "--store", state + "/" + port);
    systems.add(new SystemNode(port, process));
    return process;
  }

  /**
   * Signals the oldest node, which runs the control plane, and measures the time until another node
   * replies. Then restarts the node, as the youngest one.
   *
   * @param signal name of the signal, such as KILL or TERM
   * @return time from the signal to the first reply of the next control plane
   */
  Duration forceTakeover(String signal) throws Exception {
    SystemNode oldest = oldestSystem();
    systems.remove(oldest);
    List<Long> replies = new CopyOnWriteArrayList<>(List.of(System.nanoTime()));
    new ProcessBuilder("kill", "-" + signal, String.valueOf(oldest.process().pid())).start();
    while (oldest.process().isAlive()) {
      request(replies);
    }
    int before = replies.size();
    while (replies.size() < before + REPLIES) {
      request(replies);
    }
    awaitUp(startSystem(oldest.port()));
    return Duration.ofNanos(endOfLongestGap(replies) - replies.get(0));
  }

  private SystemNode oldestSystem() {
    Member oldest =
        StreamSupport.stream(Cluster.get(client).state().getMembers().spliterator(), false)
            .filter(member -> member.hasRole(MeshRoles.SYSTEM))
            .min(Member.ageOrdering())
            .orElseThrow();
    int port = oldest.address().getPort().orElseThrow();
    return systems.stream().filter(node -> node.port() == port).findFirst().orElseThrow();
  }

  /**
   * Requests a snapshot, and records when the reply arrives. The client's own retries are too rare
   * to time a takeover.
   */
  private void request(List<Long> replies) {
    mesh.snapshot(SnapshotFilter.all()).thenAccept(reply -> replies.add(System.nanoTime()));
    LockSupport.parkNanos(REQUEST_NS);
  }

  /** Returns when the takeover has ended: after the longest gap between two replies. */
  private static long endOfLongestGap(List<Long> replies) {
    return IntStream.range(1, replies.size())
        .boxed()
        .max(Comparator.comparingLong(i -> replies.get(i) - replies.get(i - 1)))
        .map(replies::get)
        .orElseThrow();
  }

  int idleHosts() {
    return mesh.snapshot(SnapshotFilter.all()).join().idleHosts().size();
  }

  private Process program(String name, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("./mesh", name));
    command.addAll(List.of(arguments));
    seeds.forEach(seed -> command.addAll(List.of("--seed", seed)));
    return new ProcessBuilder(command).redirectError(Redirect.appendTo(LOG.toFile())).start();
  }

  /** Waits until the program prints that it is up. */
  private void awaitUp(Process process) throws IOException {
    var lines = process.inputReader();
    String line = lines.readLine();
    while (line != null && !line.contains(" is up at ")) {
      line = lines.readLine();
    }
    if (line == null) {
      throw new IOException("a node exited before it was up; see " + LOG);
    }
  }

  static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  @Override
  public void close() throws IOException {
    mesh.admin().shutdown().orTimeout(30, TimeUnit.SECONDS).exceptionally(e -> null).join();
    client.terminate();
    Stream.concat(systems.stream().map(SystemNode::process), hosts.stream())
        .filter(process -> !awaitExit(process))
        .forEach(Process::destroyForcibly);
    try (Stream<Path> files = Files.walk(state)) {
      files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
    }
  }

  private static boolean awaitExit(Process process) {
    try {
      return process.waitFor(10, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
