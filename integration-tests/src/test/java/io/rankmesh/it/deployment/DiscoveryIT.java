package io.rankmesh.it.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Mesh;
import io.rankmesh.cli.MainInThisJvm;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.listing.ListingProgram;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import io.rankmesh.testing.Prerequisites;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes on several loopback addresses find each other through a real DNS server. */
@Tag("ecosystem")
class DiscoveryIT {
  private static final List<String> SYSTEMS = List.of("127.0.0.41", "127.0.0.42", "127.0.0.43");
  private static final List<String> HOSTS = List.of("127.0.0.44", "127.0.0.45");
  private static final String NAME = "mesh.test";

  @TempDir private Path directory;
  private final int port = ReservedPorts.next();
  private final int managementPort = ReservedPorts.next();
  private final int dnsPort = ReservedPorts.next();
  private final Map<String, Program> nodes = new HashMap<>();
  private Program dns;
  private Path settings;
  private final String source = "dns:" + NAME + ":" + port;

  @BeforeEach
  void startNameServer() throws IOException {
    Path records = directory.resolve("records");
    Files.write(records, SYSTEMS.stream().map(address -> address + " " + NAME).toList());
    dns =
        Program.start(
            directory,
            Map.of(),
            List.of(
                Prerequisites.program("dnsmasq", "dnsmasq-base").toString(),
                "--keep-in-foreground",
                "--log-facility=-",
                "--conf-file=/dev/null",
                "--pid-file=",
                "--no-resolv",
                "--no-hosts",
                "--user=" + System.getProperty("user.name"),
                "--listen-address=127.0.0.1",
                "--bind-interfaces",
                "--port=" + dnsPort,
                "--local=/test/",
                "--addn-hosts=" + records,
                "--srv-host=_mesh._tcp." + NAME + ",system-0." + NAME + ",4711"));
    dns.stderr().awaitLine(": read ");
    settings =
        Files.writeString(
            directory.resolve("mesh.conf"),
            """
            akka.io.dns.async-dns { nameservers = ["127.0.0.1:%d"], search-domains = [] }
            mesh.discovery.management-port-offset = %d
            """
                .formatted(dnsPort, managementPort - port));
  }

  @AfterEach
  void stop() {
    nodes.values().forEach(Program::close);
    if (dns != null) {
      dns.close();
    }
  }

  private void start(String name, String address, String... more) {
    List<String> arguments =
        new ArrayList<>(List.of(name, "--bind", address, "--port", Integer.toString(port)));
    arguments.addAll(List.of("--config", settings.toString(), "--discover", source));
    arguments.addAll(List.of(more));
    nodes.put(address, Program.mesh(arguments.toArray(String[]::new)));
  }

  private void startSystem(String address) {
    start("system", address, "--store=" + directory.resolve(address), "--nodes=" + SYSTEMS.size());
  }

  private void awaitUp(String address) {
    String name = SYSTEMS.contains(address) ? "system" : "host";
    nodes.get(address).stdout().awaitLine(name + " is up at akka://mesh@" + address);
  }

  private MainInThisJvm.Ran run(String... command) {
    return MainInThisJvm.run(
        Stream.concat(
                Stream.of(command),
                Stream.of("--config", settings.toString(), "--discover", source))
            .toArray(String[]::new));
  }

  @Test
  @Tag("nightly")
  @DisplayName("SY-8: nodes that start at once form one mesh, in a shuffled order")
  void nodesThatStartInAnyOrderFormOneMesh() {
    List<String> order =
        Stream.concat(SYSTEMS.stream(), HOSTS.stream()).collect(Collectors.toList());
    Collections.shuffle(order, new Random(1));
    for (String address : order) {
      if (SYSTEMS.contains(address)) {
        startSystem(address);
      } else {
        start("host", address);
      }
    }
    order.forEach(this::awaitUp);

    run("world", "create", "w", "--shape=host=2,slot=1").succeeds();
    for (String address : SYSTEMS) {
      String seed = "akka://mesh@" + address + ":" + port;
      assertThat(RunningMesh.runAt(seed, "world", "show", "w").succeeds().stdout())
          .contains("world w is LIVE");
    }
    run("shutdown").succeeds();
    assertThat(nodes.values()).allSatisfy(node -> assertThat(node.awaitExit()).isZero());
  }

  @Test
  @Tag("nightly")
  @DisplayName("SY-8: a node reports for whom it waits, and a killed node returns to its cluster")
  void reportsForWhomItWaits() {
    startSystem(SYSTEMS.get(1));
    Program second = nodes.get(SYSTEMS.get(1));
    assertThat(second.stderr().awaitLine("system: waiting for "))
        .contains("all control plane nodes (3) to create one; " + source + " lists ")
        .contains("akka://mesh@127.0.0.41:" + port, "where nothing listens yet");
    start("host", HOSTS.get(0));
    assertThat(nodes.get(HOSTS.get(0)).stderr().awaitLine("host: waiting for "))
        .contains("host: waiting for the control plane; " + source + " lists ");

    startSystem(SYSTEMS.get(0));
    startSystem(SYSTEMS.get(2));
    nodes.keySet().forEach(this::awaitUp);
    run("world", "create", "w", "--shape=slot=1", "--recovery=respawn").succeeds();

    second.send(Signal.KILL);
    second.awaitExit();
    startSystem(SYSTEMS.get(1));
    awaitUp(SYSTEMS.get(1));
    Waiting.untilAsserted(() ->
        assertThat(
                RunningMesh.runAt(
                        "akka://mesh@" + SYSTEMS.get(1) + ":" + port, "world", "show", "w")
                    .stdout())
            .contains("world w is LIVE"));
  }

  @Test
  @DisplayName("SY-11: a driver finds a control plane that has returned at a new address")
  void aDriverLooksTheNameUpAgain() throws IOException {
    Path classes = directory.resolve("classes");
    ConsumerProject.copyPackage(ListingProgram.class, classes);
    startSoleSystem(SYSTEMS.get(0));
    run("world", "create", "w", "--shape=slot=1", "--no-wait").succeeds();

    try (Program driver =
        Program.mesh("run", "--config=" + settings, "--discover=" + source, classes.toString())) {
      driver.stdout().awaitLine("connected");
      nodes.get(SYSTEMS.get(0)).send(Signal.KILL);
      nodes.get(SYSTEMS.get(0)).awaitExit();
      startSoleSystem(SYSTEMS.get(1));
      driver.closeInput();

      assertThat(driver.awaitExit()).as(driver.stderr().text()).isZero();
      assertThat(driver.stdout().lines()).contains("worlds: 1");
    }
  }

  /** Starts a node with the one store, and makes it the only address of the name. */
  private void startSoleSystem(String address) throws IOException {
    Files.writeString(directory.resolve("records"), address + " " + NAME + "\n");
    dns.send(Signal.HUP);
    start("system", address, "--store=" + directory.resolve("store"), "--nodes=1");
    awaitUp(address);
  }

  @Test
  @DisplayName("SY-8: a list without addresses has a clear error")
  void reportsAMissingName() {
    String unknown = "dns:other.test";
    String[] command = {"ps", "--config", settings.toString(), "--discover", unknown};
    MainInThisJvm.run(command)
        .fails(
            "mesh ps: dns:other.test lists no addresses: the name is unknown, or has no A, AAAA or SRV"
                + " records");

    dns.close();
    assertThat(MainInThisJvm.run(command).stderr())
        .singleElement()
        .asString()
        .startsWith("mesh ps: dns:other.test can't be looked up: ");
  }

  @Test
  @DisplayName("SY-8: SRV records contain names and ports")
  void findsNamesAndPortsInSrvRecords() {
    ActorSystem<Void> client =
        ActorSystem.create(
            Behaviors.empty(),
            "client",
            NodeConfig.detached()
                .over(
                    ConfigFactory.parseFile(settings.toFile())
                        .withFallback(ConfigFactory.defaultApplication())));
    try {
      assertThat(Waiting.get(Mesh.discover(client, "dns:_mesh._tcp." + NAME)))
          .containsExactly("akka://mesh@system-0." + NAME + ":4711");
    } finally {
      client.terminate();
      Waiting.get(client.getWhenTerminated());
    }
  }
}
