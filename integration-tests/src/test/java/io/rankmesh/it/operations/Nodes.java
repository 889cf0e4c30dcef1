package io.rankmesh.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.program.Installation;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The control plane nodes and hosts of a mesh, as programs. Nodes that end are replaced. */
final class Nodes implements AutoCloseable {
  private static final int HOSTS = 3;

  private final Path run;
  private final List<String> seeds;
  private final Map<String, Program> systems = new HashMap<>();
  private final Map<String, Program> hosts = new LinkedHashMap<>();
  private final Set<String> draining = new HashSet<>();
  private final List<Program> all = new ArrayList<>();

  Nodes(int controlPlaneNodes, Path run) {
    this.run = run;
    this.seeds = Stream.generate(Nodes::newAddress).limit(controlPlaneNodes).toList();
  }

  private static String newAddress() {
    return "akka://mesh@127.0.0.1:" + ReservedPorts.next();
  }

  void start() {
    seeds.forEach(this::startSystem);
    awaitUp();
    replaceDrainedHosts();
    awaitUp();
  }

  private void startSystem(String node) {
    Path store = run.resolve("store-" + seeds.indexOf(node));
    systems.put(node, command("system", "--port", port(node), "--store", store.toString()));
  }

  private static String port(String node) {
    return node.substring(node.lastIndexOf(':') + 1);
  }

  /** Starts {@code mesh} with these arguments, for this mesh. */
  Program command(String... arguments) {
    List<String> line = new ArrayList<>(List.of(arguments));
    seeds.forEach(seed -> line.addAll(List.of("--seed", seed)));
    Program program =
        Installation.current()
            .with("mesh.log=INFO", "mesh.log.akka=WARN")
            .startWithTestTypes(line.toArray(String[]::new));
    all.add(program);
    return program;
  }

  void awaitUp() {
    systems.values().forEach(system -> RunningMesh.addressOf("system", system));
    hosts.values().forEach(host -> RunningMesh.addressOf("host", host));
  }

  String seed() {
    return seeds.get(0);
  }

  /** Returns the addresses of the hosts, oldest first. */
  List<String> hosts() {
    return List.copyOf(hosts.keySet());
  }

  /** Allows a host to exit. */
  void expectExit(String host) {
    draining.add(host);
  }

  /** Fails if a node has ended for another reason than a drain. */
  void replaceDrainedHosts() {
    assertThat(systems.values()).as("control plane nodes").allMatch(Program::isAlive);
    for (String node : hosts()) {
      if (!hosts.get(node).isAlive()) {
        assertThat(node).as("a host that has ended").isIn(draining);
        assertThat(hosts.remove(node).awaitExit()).as("exit code of %s", node).isZero();
      }
    }
    while (hosts.size() < HOSTS) {
      String node = newAddress();
      hosts.put(node, command("host", "--port", port(node)));
    }
  }

  /** Kills a host, and waits until its procs have ended with it. */
  void killHost(String node) {
    Program host = hosts.remove(node);
    host.send(Signal.KILL);
    host.awaitNoneLeft();
  }

  /** Kills the node on which the control plane of this epoch runs, and starts it again. */
  void killControlPlane(long epoch) {
    String started = "the control plane has started, epoch " + epoch;
    String node =
        Waiting.present(
            started,
            () -> seeds.stream().filter(it -> output(systems.get(it)).contains(started)).findAny());
    systems.get(node).send(Signal.KILL);
    systems.get(node).awaitExit();
    startSystem(node);
  }

  private static String output(Program program) {
    return program + "\n" + program.stdout().text() + "\n" + program.stderr().text();
  }

  @Override
  public void close() throws IOException {
    all.forEach(Program::close);
    for (Program program : all) {
      Files.writeString(run.resolve(program.pid() + ".log"), output(program));
    }
  }
}
