package io.rankmesh.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The only control plane node is killed, and started again. */
@Tag("faults")
class RestartedControlPlaneIT {
  private static final String[] WORLD = {
    "world", "create", "train", "--shape=slot=2", "--procs-per-host=2", "--procs=jvm"
  };

  @TempDir private Path directory;

  @ParameterizedTest(name = "with the store {0}")
  @DisplayName("SY-8: hosts and procs continue without a control plane, which finds them again")
  @ValueSource(strings = {"first", "empty"})
  void findsItsWorlds(String nextStore) throws IOException {
    // A control plane with an empty store restarts to join the host, and drops open requests.
    Path polling =
        Files.writeString(
            directory.resolve("polling.conf"),
            "mesh.client { attach-timeout = 3s, control-plane-timeout = 3s }");
    try (Program first =
        Program.mesh(
            "system", "--port=" + ReservedPorts.next(), "--store=" + directory.resolve("first"))) {
      String seed = RunningMesh.addressOf("system", first);
      try (Program host = Program.mesh("host", "--port=" + ReservedPorts.next(), "--seed", seed)) {
        RunningMesh.addressOf("host", host);
        RunningMesh.runAt(seed, WORLD).succeeds();
        List<String> procs = procs(seed);
        assertThat(procs).hasSize(2);

        first.send(Signal.KILL);
        first.awaitExit();
        host.stderr().awaitLine("is waiting for the control plane");

        String store = directory.resolve(nextStore).toString();
        try (Program next = Program.mesh("system", "--port", port(seed), "--store", store)) {
          Waiting.until(
              "the same procs as before", () -> procs(seed, "--config=" + polling).equals(procs));
          Waiting.untilAsserted(
              () ->
                  assertThat(RunningMesh.runAt(seed, "world", "show", "train").stdout())
                      .contains("world train is LIVE"));
          RunningMesh.runAt(seed, "shutdown").succeeds();
          assertThat(host.awaitExit()).isZero();
          assertThat(next.awaitExit()).isZero();
        }
      }
    }
  }

  @Test
  @DisplayName("SY-8: without surviving members, a control plane creates a new cluster")
  void createsAClusterWhenNobodyIsLeft() {
    String store = "--store=" + directory;
    try (Program first = Program.mesh("system", "--port=" + ReservedPorts.next(), store)) {
      String seed = RunningMesh.addressOf("system", first);
      try (Program host = Program.mesh("host", "--port=" + ReservedPorts.next(), "--seed", seed)) {
        RunningMesh.addressOf("host", host);
        first.send(Signal.KILL);
        first.awaitExit();
        host.stderr().awaitLine("is waiting for the control plane");
      }
      try (Program next = Program.mesh("system", "--port=" + ReservedPorts.next(), store)) {
        RunningMesh.addressOf("system", next);
      }
    }
  }

  @Test
  @DisplayName("SY-8: after a shutdown, a control plane does not wait for hosts that wait for it")
  void createsAClusterAfterAShutdown() {
    String store = "--store=" + directory;
    String seed;
    String host;
    try (Program system = Program.mesh("system", "--port=" + ReservedPorts.next(), store)) {
      seed = RunningMesh.addressOf("system", system);
      try (Program first = Program.mesh("host", "--port=" + ReservedPorts.next(), "--seed", seed)) {
        host = port(RunningMesh.addressOf("host", first));
        RunningMesh.runAt(seed, "shutdown").succeeds();
        assertThat(first.awaitExit()).isZero();
        assertThat(system.awaitExit()).isZero();
      }
    }
    assertThat(startHostFirst(host, seed, store)).noneMatch(line -> line.contains("joins"));
  }

  @Test
  @DisplayName("SY-8: a control plane and hosts that were all killed form a new cluster at once")
  void createsAClusterWhenAllNodesWereKilled() {
    String store = "--store=" + directory;
    String seed;
    String host;
    try (Program system = Program.mesh("system", "--port=" + ReservedPorts.next(), store)) {
      seed = RunningMesh.addressOf("system", system);
      try (Program first = Program.mesh("host", "--port=" + ReservedPorts.next(), "--seed", seed)) {
        host = port(RunningMesh.addressOf("host", first));
        first.send(Signal.KILL);
        system.send(Signal.KILL);
        first.awaitExit();
        system.awaitExit();
      }
    }
    startHostFirst(host, seed, store);
  }

  /** Waits until both are up again, and returns the output of the control plane. */
  private static List<String> startHostFirst(String hostPort, String seed, String store) {
    try (Program host = Program.mesh("host", "--port", hostPort, "--seed", seed)) {
      host.stdout().awaitLine("host is listening at");
      try (Program system = Program.mesh("system", "--port", port(seed), store)) {
        RunningMesh.addressOf("system", system);
        RunningMesh.addressOf("host", host);
        return system.stdout().lines();
      }
    }
  }

  private static String port(String address) {
    return Integer.toString(URI.create(address).getPort());
  }

  /** Returns the pid of each proc, as the control plane knows it. */
  private static List<String> procs(String seed, String... options) {
    Stream<String> show = Stream.concat(Stream.of("world", "show", "train"), Stream.of(options));
    return RunningMesh.runAt(seed, show.toArray(String[]::new)).stdout().stream()
        .takeWhile(line -> !line.contains("MEMORY")) // the table of usage
        .filter(line -> line.startsWith("train["))
        .map(line -> line.split(" +")[0] + " " + line.split(" +")[2])
        .toList();
  }
}
