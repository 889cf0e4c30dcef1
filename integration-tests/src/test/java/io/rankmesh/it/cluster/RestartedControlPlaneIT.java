package io.rankmesh.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.cli.MainInThisJvm.Ran;
import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.program.Installation;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The only control plane node ends, and is started again. */
@Tag("faults")
class RestartedControlPlaneIT {
  private final int port = ReservedPorts.next();
  private final int hostPort = ReservedPorts.next();
  private final String seed = "akka://mesh@127.0.0.1:" + port;
  private final List<Program> programs = new ArrayList<>();
  private Installation installation = Installation.current();
  private List<String> search = List.of();

  @TempDir private Path directory;

  @AfterEach
  void killAll() {
    programs.forEach(Program::close);
  }

  @Test
  @DisplayName(
      "SY-8: a restarted control plane finds its procs, and one without its store gives way unless told to replace the mesh")
  void findsItsProcs() {
    assertFindsItsProcs();
  }

  @Test
  @Tag("nightly")
  @DisplayName("SY-8: so does a node that uses discovery, although its host is no contact point")
  void findsItsProcsWithDiscovery() throws IOException {
    String settings =
        """
        akka.discovery.config.services.sole.endpoints = [{ host = 127.0.0.1 }]
        mesh.discovery.management-port-offset = %d
        """
            .formatted(ReservedPorts.next() - port);
    Path file = Files.writeString(directory.resolve("discovery.conf"), settings);
    search = List.of("--config=" + file, "--discover=config:sole:" + port, "--nodes=1");

    assertFindsItsProcs();
  }

  /**
   * Kills the node, and starts it with its store. Then does so with an empty one, and the right one
   * again.
   */
  private void assertFindsItsProcs() {
    Program system = startSystem("store");
    Program host = startHost();
    RunningMesh.addressOf("host", host);
    run("world", "create", "train", "--shape=slot=2", "--procs=jvm").succeeds();
    List<String> procs = procs();
    assertThat(procs).hasSize(2);

    kill(system);
    host.stderr().awaitLine("is waiting for the control plane");
    system = startSystem("store");

    Waiting.until("the same procs as before", () -> procs().equals(procs));
    Waiting.untilAsserted(
        () -> assertThat(run("world", "show", "train").stdout()).contains("world train is LIVE"));

    kill(system);
    system = startSystem("empty");

    assertThat(system.awaitExit()).isOne();
    assertThat(system.stderr().text()).contains(store("empty").toString(), "--replace-mesh");
    system = startSystem("store");
    Waiting.until("the same procs as before", () -> procs().equals(procs));

    kill(system);
    startSystem("empty", "--replace-mesh");

    assertThat(host.awaitExit()).isOne();
    assertThat(host.stderr().text()).contains("new or restored mesh");
    assertThat(run("world", "list").succeeds().stdout()).containsExactly("there are no worlds");
  }

  @Test
  @Tag("nightly")
  @DisplayName(
      "SA-19, SY-8: without surviving members, a node creates a cluster. It has its worlds after"
          + " kill -9, and none after a shutdown")
  void createsAClusterWhenNobodyIsLeft() {
    Program system = startSystem("store");
    Program host = startHost();
    createLeasedWorld(host);
    kill(host, system);

    host = startHostFirst();
    system = startSystem("store");
    RunningMesh.addressOf("host", host);
    assertThat(run("world", "list").succeeds().stdout()).anyMatch(line -> line.startsWith("w "));
    shutDown(system, host);

    host = startHostFirst();
    system = startSystem("store");
    RunningMesh.addressOf("host", host);
    assertThat(system.stdout().lines()).noneMatch(line -> line.contains("joins"));
    assertThat(run("world", "list").succeeds().stdout()).containsExactly("there are no worlds");
    kill(system, host);

    installation =
        installation.with(
            "mesh.tolerated-silence=3s",
            "akka.cluster.failure-detector.acceptable-heartbeat-pause=1s"); // shortens its wait for
    // calls
    String otherPort = "--port=" + ReservedPorts.next();
    RunningMesh.addressOf("system", start("system", otherPort, "--store=" + store("store")));
  }

  @Test
  @DisplayName("SY-8: a new cluster waits for a host with a lease until its exit is certain")
  void waitsForLeases() throws IOException {
    Program system = startSystem("store");
    Program host = startHost();
    createLeasedWorld(host);
    kill(host, system);
    Files.deleteIfExists(store("store").resolve("members"));

    // Like a port behind a firewall, this one is in use and refuses connections.
    try (SocketChannel refusing = SocketChannel.open()) {
      refusing
          .setOption(StandardSocketOptions.SO_REUSEADDR, true)
          .bind(new InetSocketAddress("127.0.0.1", hostPort))
          .setOption(StandardSocketOptions.SO_REUSEADDR, false);
      system = startSystem("store");
      assertThat(system.stderr().awaitLine("may still be running"))
          .contains("127.0.0.1:" + hostPort, "mesh down");
    }
    RunningMesh.addressOf("host", start("host", "--seed", seed));
    Waiting.untilAsserted(
        () -> assertThat(run("world", "show", "w").stdout()).contains("world w is LIVE"));
  }

  @Test
  @DisplayName("SA-26: after a shutdown, a name stays taken while a silent host may run its ranks")
  void remembersAHostThatHasMissedTheShutdown() {
    installation =
        installation.with(
            "mesh.system.advanced.stop-margin=1s", "mesh.tolerated-outage=1000s", "mesh.log=INFO");
    Program system = startSystem("store");
    Program host = startHost();
    createLeasedWorld(host);
    host.send(Signal.STOP);
    run("shutdown");
    system.awaitExit();

    system = startSystem("store");
    assertThat(system.stderr().awaitLine("for the lease of the host")).containsPattern("1\\d{3} s");
    assertThat(run("world", "create", "w", "--shape=slot=1", "--no-wait").stderr().toString())
        .contains("have not confirmed its stop");

    kill(host);
    Waiting.untilAsserted(
        () -> run("world", "create", "w", "--shape=slot=1", "--no-wait").succeeds());
  }

  private Program startSystem(String store, String... options) {
    Stream<String> own =
        Stream.concat(
            Stream.of("system", "--port=" + port, "--store=" + store(store)), Stream.of(options));
    return start(Stream.concat(own, search.stream()).toArray(String[]::new));
  }

  private Program startHost() {
    return start("host", "--port=" + hostPort, "--seed", seed);
  }

  private Program startHostFirst() {
    Program host = startHost();
    host.stdout().awaitLine("host is listening at");
    return host;
  }

  private Program start(String... arguments) {
    Program program = installation.start(arguments);
    programs.add(program);
    return program;
  }

  private Path store(String name) {
    return directory.resolve(name);
  }

  private void createLeasedWorld(Program host) {
    RunningMesh.addressOf("host", host);
    run("world", "create", "w", "--shape=slot=1", "--recovery=respawn", "--grace=1s").succeeds();
  }

  /** Kills nodes, none of which sees the exit of another. */
  private static void kill(Program... nodes) {
    Stream.of(nodes).forEach(node -> node.send(Signal.STOP));
    Stream.of(nodes).forEach(node -> node.send(Signal.KILL));
    Stream.of(nodes).forEach(Program::awaitExit);
  }

  private void shutDown(Program system, Program host) {
    run("shutdown").succeeds();
    assertThat(host.awaitExit()).isZero();
    assertThat(system.awaitExit()).isZero();
  }

  private Ran run(String... command) {
    return RunningMesh.runAt(seed, command);
  }

  /** Returns the pid of each proc, as the control plane knows it. */
  private List<String> procs() {
    return run("world", "show", "train").stdout().stream()
        .takeWhile(line -> !line.contains("MEMORY")) // the table of usage
        .filter(line -> line.startsWith("train["))
        .map(line -> line.split(" +")[0] + " " + line.split(" +")[2])
        .toList();
  }
}
